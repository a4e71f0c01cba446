package io.sealift.operations.backup;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.sealift.model.release.NewerReleaseException;
import io.sealift.protocol.message.PeerJson;
import io.sealift.protocol.message.StrictJson;
import io.sealift.protocol.message.UnknownFields;
import io.sealift.runtime.file.AtomicFile;
import io.sealift.runtime.file.DataFormat;
import io.sealift.runtime.file.Directories;
import java.io.CharConversionException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;
import java.util.UUID;

/** A small private file with one value, which the processes of one role may share. */
public final class JsonFile {
  private JsonFile() {}

  /**
   * Empty if the file does not exist.
   *
   * @throws IOException if it is damaged, or needs a newer release. The message quotes nothing,
   *     because it may have a secret
   */
  public static <T> Optional<T> read(Path file, Class<T> type) throws IOException {
    try {
      return Optional.of(PeerJson.read(Files.readAllBytes(file), type));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    } catch (NewerReleaseException e) {
      throw new DataFormat.OtherFormatException(file.toString(), e);
    } catch (JsonProcessingException e) {
      throw new IOException(file + " is damaged");
    }
  }

  /**
   * Like {@link #write}, but keeps {@link UnknownFields}, and refuses a file that needs a newer
   * release.
   */
  public static void update(Path file, Record value) throws IOException {
    byte[] json;
    try {
      json = UnknownFields.keep(Files.readAllBytes(file), value);
    } catch (NewerReleaseException e) {
      throw new DataFormat.OtherFormatException(file.toString(), e);
    } catch (NoSuchFileException | JsonProcessingException | CharConversionException e) {
      json = StrictJson.bytes(value);
    }
    replace(file, json);
  }

  /** Replaces the file durably. Of several writers at once, the last one wins. */
  public static void write(Path file, Object value) throws IOException {
    replace(file, StrictJson.bytes(value));
  }

  private static void replace(Path file, byte[] json) throws IOException {
    Directories.createMissingPrivate(Directories.of(file));
    Path own = file.resolveSibling("." + UUID.randomUUID());
    try {
      AtomicFile.writePrivate(own, json);
      Files.move(own, file, StandardCopyOption.ATOMIC_MOVE);
      Directories.sync(Directories.of(file));
    } finally {
      Files.deleteIfExists(own);
    }
  }
}
