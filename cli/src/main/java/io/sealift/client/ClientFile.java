package io.sealift.client;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.model.release.NewerReleaseException;
import io.sealift.runtime.file.AtomicFile;
import io.sealift.runtime.privilege.OpenedFile;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A private JSON file of the command line. A newer release may have written it: before a downgrade,
 * or while an older server still runs.
 *
 * @param <T> the record of its content
 */
public record ClientFile<T extends Record>(Path path, Class<T> type) {
  /** Throws {@link UpgradeNeededException} if only a newer release can use the file. */
  public T read() throws IOException {
    try {
      return ApiJson.decode(OpenedFile.readAllBytes(path), type);
    } catch (NewerReleaseException e) {
      throw UpgradeNeededException.toRead(path, e);
    }
  }

  /** A damaged file counts as none, but a newer one does not. */
  public Optional<T> find() throws UpgradeNeededException {
    try {
      return Optional.of(read());
    } catch (UpgradeNeededException e) {
      throw e;
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /**
   * Keeps unknown fields of the top level, and never replaces a file that needs a newer release. It
   * does not use {@code UnknownFields}, because Jackson's binding would slow down the command.
   */
  public void write(T content) throws IOException {
    ObjectNode unknown = JsonNodeFactory.instance.objectNode();
    find().ifPresent(old -> unknown.setAll((ObjectNode) ApiJson.tree(old)));
    unknown.remove(Stream.of(type.getRecordComponents()).map(RecordComponent::getName).toList());
    AtomicFile.writePrivate(path, ApiJson.pretty(ApiJson.merged(content, unknown)));
  }
}
