package io.sealift.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.model.release.NewerReleaseException;
import io.sealift.runtime.file.StateFile;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * The JSON of the command line's {@link StateFile}s. It uses {@link ApiJson}, because Jackson's
 * data binding would slow down each command's start. It writes one field per line: people edit
 * these files, and the package's {@code postrm} script reads them with sed.
 *
 * @param <T> the record in the file
 */
public record ClientStateFileCodec<T extends Record>(Class<T> type) implements StateFile.Codec<T> {
  /**
   * Returns a state file that uses this codec. Reading it throws {@link UpgradeNeededException} if
   * its content needs a newer release.
   */
  public static <T extends Record> StateFile<T> file(Path path, Class<T> type) {
    return StateFile.of(path, new ClientStateFileCodec<>(type));
  }

  @Override
  public T decode(byte[] json) throws IOException {
    return ApiJson.decode(json, type);
  }

  @Override
  public byte[] encode(T value) {
    return ApiJson.pretty(value).getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public byte[] merge(byte[] existingJson, T value) throws IOException {
    ObjectNode unknownFields = ApiJson.tree(decode(existingJson)).deepCopy();
    unknownFields.remove(
        Stream.of(type.getRecordComponents()).map(RecordComponent::getName).toList());
    return ApiJson.pretty(ApiJson.merged(value, unknownFields)).getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public IOException needsNewerRelease(Path file, NewerReleaseException cause) {
    return UpgradeNeededException.toRead(file, cause);
  }
}
