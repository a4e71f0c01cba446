package io.sealift.runtime.file;

import io.sealift.model.release.NewerReleaseException;
import io.sealift.runtime.json.ForwardCompatibleJson;
import io.sealift.runtime.json.StrictJson;
import io.sealift.runtime.json.UnknownFieldPreserver;
import io.sealift.runtime.privilege.SymlinkSafeFile;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A small JSON file with one value, which only its owner may read. A write is atomic and durable.
 * The file may come from a newer release, for example after a downgrade. Thread-safe, but only a
 * {@link #shared} file may have several writers at once.
 *
 * <p>The caller decides what a damaged file means, by its choice of {@link #read}, {@link
 * #readUnlessDamaged} or {@link #readOrEmpty}.
 *
 * @param <T> the type of the value
 */
public final class StateFile<T> {
  private final Path path;
  private final Codec<T> codec;
  private final boolean isShared;

  /** Converts between the value and its JSON. */
  public interface Codec<T> {
    /**
     * Reads the value, and ignores unknown fields.
     *
     * @throws NewerReleaseException if only a newer release can use the JSON
     * @throws IOException if the JSON is damaged
     */
    T decode(byte[] json) throws IOException;

    byte[] encode(T value);

    /**
     * Encodes the value, and preserves the fields of the file's previous JSON that this release
     * does not know. Throws if that JSON is damaged or needs a newer release.
     */
    byte[] merge(byte[] previousJson, T value) throws IOException;

    /**
     * Creates the exception for a file that only a newer Sealift release can read. The exception
     * must have {@code cause} as its cause.
     */
    IOException needsNewerRelease(Path file, NewerReleaseException cause);
  }

  /** The file's content is invalid. The message quotes none of it, because it may be secret. */
  public static final class DamagedException extends IOException {
    private DamagedException(Path file) {
      super(file + " is damaged");
    }
  }

  private StateFile(Path path, Codec<T> codec, boolean isShared) {
    this.path = path;
    this.codec = codec;
    this.isShared = isShared;
  }

  /** Returns a file that has one writer at a time. Its directory must exist before a write. */
  public static <T> StateFile<T> of(Path path, Class<T> type) {
    return of(path, new PeerCodec<>(type));
  }

  /** Returns a state file with a custom JSON codec, for one writer at a time. */
  public static <T> StateFile<T> of(Path path, Codec<T> codec) {
    return new StateFile<>(path, codec, false);
  }

  /**
   * Returns a file that several processes may write at once. The first writer creates its
   * directory, and the last writer's value stays.
   */
  public static <T> StateFile<T> shared(Path path, Class<T> type) {
    return new StateFile<>(path, new PeerCodec<>(type), true);
  }

  /** Returns this file for several writers at once, as {@link #shared} describes. */
  public StateFile<T> asShared() {
    return new StateFile<>(path, codec, true);
  }

  public Path path() {
    return path;
  }

  /**
   * Returns the value, or empty if the file does not exist.
   *
   * @throws DamagedException if the content is invalid
   * @throws IOException if the file is unreadable, or {@linkplain Codec#needsNewerRelease needs a
   *     newer release}
   */
  public Optional<T> read() throws IOException {
    byte[] json;
    try {
      json = SymlinkSafeFile.readAllBytes(path);
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
    try {
      return Optional.of(codec.decode(json));
    } catch (NewerReleaseException e) {
      throw codec.needsNewerRelease(path, e);
    } catch (IOException e) {
      throw new DamagedException(path);
    }
  }

  /**
   * Returns the value, or empty if the file is missing, unreadable or damaged.
   *
   * @throws IOException only if the file needs a newer release
   */
  public Optional<T> readUnlessDamaged() throws IOException {
    try {
      return read();
    } catch (IOException e) {
      if (e.getCause() instanceof NewerReleaseException) {
        throw e;
      }
      return Optional.empty();
    }
  }

  /** Returns the value, or empty after any failure. Use it only if losing the value is harmless. */
  public Optional<T> readOrEmpty() {
    try {
      return read();
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /**
   * Replaces the file, even if a newer release wrote it. If writing fails, the old content stays.
   */
  public void write(T value) throws IOException {
    replace(codec.encode(value));
  }

  /**
   * Writes the value atomically, and keeps the fields that a newer release has added. A damaged
   * file is replaced. So is an unreadable file, unless processes share it.
   *
   * @throws IOException also if the file needs a newer release; it is then unchanged
   */
  public void update(T value) throws IOException {
    byte[] previousJson;
    try {
      previousJson = SymlinkSafeFile.readAllBytes(path);
    } catch (IOException e) {
      if (isShared && !(e instanceof NoSuchFileException)) {
        throw e;
      }
      write(value);
      return;
    }
    replace(merged(previousJson, value));
  }

  private byte[] merged(byte[] previousJson, T value) throws IOException {
    try {
      return codec.merge(previousJson, value);
    } catch (NewerReleaseException e) {
      throw codec.needsNewerRelease(path, e);
    } catch (IOException e) {
      return codec.encode(value);
    }
  }

  private void replace(byte[] json) throws IOException {
    if (!isShared) {
      AtomicFile.writePrivate(path, json);
      return;
    }
    Directories.createMissingPrivate(Directories.parentOf(path));
    AtomicFile.writeShared(path, json);
  }

  private record PeerCodec<T>(Class<T> type) implements Codec<T> {
    @Override
    public T decode(byte[] json) throws IOException {
      return ForwardCompatibleJson.read(json, type);
    }

    @Override
    public byte[] encode(T value) {
      return StrictJson.bytes(value);
    }

    @Override
    public byte[] merge(byte[] previousJson, T value) throws IOException {
      return value instanceof Record recordValue
          ? UnknownFieldPreserver.merge(previousJson, recordValue)
          : encode(value);
    }

    @Override
    public IOException needsNewerRelease(Path file, NewerReleaseException cause) {
      return new DataFormat.OtherFormatException(file.toString(), cause);
    }
  }
}
