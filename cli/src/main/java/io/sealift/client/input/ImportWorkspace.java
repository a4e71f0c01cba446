package io.sealift.client.input;

import io.sealift.client.disk.DiskFile;
import io.sealift.client.download.ExpectedChecksum;
import io.sealift.client.format.DiskFileRange;
import io.sealift.client.format.ImageRefusedException;
import io.sealift.client.format.InspectedImage;
import io.sealift.client.format.QemuImg;
import io.sealift.client.report.ProgressDisplay;
import io.sealift.client.report.QuantityFormat;
import io.sealift.client.report.UserMessages;
import io.sealift.protocol.message.TextSanitizer;
import io.sealift.runtime.file.TemporaryFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.commons.io.function.IOSupplier;

/**
 * Creates and owns the temporary files into which one import unpacks and converts its disks. The
 * files are sparse, and on Linux they are unlinked, so a crash leaves nothing behind. Used by one
 * thread.
 */
public final class ImportWorkspace implements AutoCloseable {
  public static final long DEFAULT_MAX_UNPACKED_BYTES = 100L << 30;

  /** The minimum file size for which progress is shown. */
  private static final int MIN_PROGRESS_BYTES = 8 << 20;

  private static final int CHUNK_BYTES = 64 << 10;
  private static final byte[] ZEROS = new byte[CHUNK_BYTES];

  private final Path directory;
  private final long maxUnpackedBytes;
  private final ProgressDisplay display;
  private final UserMessages messages;
  private final Map<Path, TemporaryFile> files = new HashMap<>();
  private final QemuImg converter;
  private long unpackedBytes;

  /**
   * Prepares a workspace, which creates its files on demand.
   *
   * @param maxUnpackedBytes the limit for the total decompressed size of all files, including zeros
   * @param messages receives messages for the user
   */
  public ImportWorkspace(
      Path directory,
      long maxUnpackedBytes,
      QemuImg converter,
      ProgressDisplay display,
      UserMessages messages) {
    this.converter = converter;
    this.directory = directory;
    this.maxUnpackedBytes = maxUnpackedBytes;
    this.display = display;
    this.messages = messages;
  }

  /**
   * Reads bytes into an array, and returns the number of bytes read, or 0 at the end of the input.
   */
  @FunctionalInterface
  interface ChunkReader {
    int next(byte[] buffer) throws IOException, ImageRefusedException;
  }

  void info(String line) {
    display.printAbove(() -> messages.accept(TextSanitizer.of(line)));
  }

  void warn(String text) {
    display.printAbove(() -> messages.warn(TextSanitizer.of(text)));
  }

  /**
   * Opens the file ranges as one stream. Reading it reports progress, labelled with {@code name}
   * and {@code state}.
   */
  InputStream read(List<DiskFileRange> parts, String name, String state) {
    long total = ConcatenatedInputStream.sizeBytes(parts);
    return new ConcatenatedInputStream(
        parts, bytesRead -> displayFor(total).report(name, state, bytesRead, total));
  }

  private ProgressDisplay displayFor(long bytes) {
    return bytes < MIN_PROGRESS_BYTES ? ProgressDisplay.SILENT : display;
  }

  DiskFileRange concatenate(List<DiskFileRange> parts, String name)
      throws IOException, ImageRefusedException {
    try (InputStream stream = read(parts, name, "unpacking")) {
      return save(stream, Optional.empty());
    }
  }

  /** Writes a stream to a sparse temporary file, and passes the same bytes to the checksum. */
  DiskFileRange save(InputStream stream, Optional<ExpectedChecksum> checksum)
      throws IOException, ImageRefusedException {
    return save(buffer -> {
      int length = stream.readNBytes(buffer, 0, buffer.length);
      checksum.ifPresent(expected -> expected.update(buffer, length));
      return length;
    });
  }

  /**
   * Concatenates the file ranges, and decompresses them into one temporary file.
   *
   * @param name labels the work in the progress display
   */
  DiskFileRange unpack(List<DiskFileRange> parts, String name, Compression compression)
      throws IOException, ImageRefusedException {
    try (InputStream compressed = read(parts, name, "unpacking");
        InputStream decompressed =
            runDecoder(
                compression,
                () -> compression.unpack(compressed, text -> warn(name + ": " + text)))) {
      return save(buffer ->
          countUnpacked(
              runDecoder(compression, () -> decompressed.readNBytes(buffer, 0, buffer.length))));
    }
  }

  @SuppressWarnings(
      "checkstyle:IllegalCatch") // Decompressors throw unchecked exceptions on corrupt input.
  private static <T> T runDecoder(Compression compression, IOSupplier<T> step)
      throws IOException, ImageRefusedException {
    try {
      return step.get();
    } catch (ClosedByInterruptException e) {
      throw e;
    } catch (IOException | RuntimeException e) {
      if (Compression.isMemoryLimit(e)) {
        throw new ImageRefusedException(
            "its %s data needs more memory than Sealift uses on this machine; unpack it with %1$s first"
                .formatted(compression.label()));
      }
      throw new ImageRefusedException(
          "its %s data is cut off or damaged (%s); get the file again, or unpack it yourself if %1$s accepts it"
              .formatted(
                  compression.label(),
                  Objects.requireNonNullElse(e.getMessage(), "it ends too early")));
    }
  }

  private int countUnpacked(int bytes) throws ImageRefusedException {
    unpackedBytes += bytes;
    if (unpackedBytes > maxUnpackedBytes) {
      throw new ImageRefusedException(
          "it unpacks to more than %s; --max-unpacked raises the limit"
              .formatted(QuantityFormat.bytes(maxUnpackedBytes)));
    }
    return bytes;
  }

  /** Writes all of the reader's bytes to a sparse temporary file. */
  DiskFileRange save(ChunkReader reader) throws IOException, ImageRefusedException {
    Path path = newFile();
    byte[] chunk = new byte[CHUNK_BYTES];
    long size = 0;
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      for (int length = reader.next(chunk); length > 0; length = reader.next(chunk)) {
        if (Thread.currentThread().isInterrupted()) {
          throw new ClosedByInterruptException();
        }
        if (!Arrays.equals(chunk, 0, length, ZEROS, 0, length)) {
          TemporaryFile.requireSpace(path);
          file.seek(size);
          file.write(chunk, 0, length);
        }
        size += length;
      }
      file.setLength(size);
    }
    return new DiskFileRange(path, 0, size);
  }

  /**
   * Converts the image to a raw file and returns its path. Returns the original file if no
   * conversion or padding is needed.
   *
   * @param sizeBytes the size to pad the disk to with zeros; at least the disk's own size
   */
  Path toRaw(InspectedImage image, String name, long sizeBytes)
      throws IOException, InterruptedException, ImageRefusedException {
    DiskFileRange source = image.source();
    if (image.isVerbatim() && source.offset() == 0 && image.sizeBytes() == sizeBytes) {
      return source.path();
    }
    Path rawFile;
    if (image.isVerbatim()) {
      rawFile =
          concatenate(
                  List.of(new DiskFileRange(source.path(), source.offset(), image.sizeBytes())),
                  name)
              .path();
    } else {
      rawFile = newFile();
      ProgressDisplay display = displayFor(source.sizeBytes());
      AtomicLong written = new AtomicLong();
      converter.convert(
          image,
          rawFile,
          () -> {
            written.set(endOfData(rawFile, written.get(), image.sizeBytes()));
            display.report(name, "converting", written.get(), image.sizeBytes());
          });
      display.report(name, "converting", image.sizeBytes(), image.sizeBytes());
    }
    if (source.offset() == 0) {
      release(source.path());
    }
    return resize(rawFile, sizeBytes);
  }

  /**
   * Estimates qemu-img's progress as the end of the last data in its sparse output, which it writes
   * sequentially. The search starts at the offset {@code searchStart}.
   */
  private static long endOfData(Path rawFile, long searchStart, long sizeBytes) throws IOException {
    if (Files.size(rawFile) < sizeBytes) {
      return searchStart;
    }
    long end = searchStart;
    try (DiskFile file = DiskFile.open(rawFile, sizeBytes)) {
      for (long dataStart = file.nextData(end);
          dataStart < sizeBytes;
          dataStart = file.nextData(end)) {
        end = Math.min(sizeBytes, file.endOfData(dataStart));
      }
    }
    return end;
  }

  Path createBlankDisk(long sizeBytes) throws IOException, ImageRefusedException {
    return resize(newFile(), sizeBytes);
  }

  private static Path resize(Path path, long sizeBytes) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      file.setLength(sizeBytes);
    }
    return path;
  }

  /** Frees the space of a file that is no longer needed, if it is a temporary one. */
  void release(Path path) throws IOException {
    TemporaryFile file = files.remove(path);
    if (file != null) {
      file.close();
    }
  }

  private Path newFile() throws IOException, ImageRefusedException {
    if (!Files.isDirectory(directory) || !Files.isWritable(directory)) {
      throw new ImageRefusedException("--temp-dir: cannot write in " + directory);
    }
    TemporaryFile file = TemporaryFile.create(directory);
    files.put(file.path(), file);
    return file.path();
  }

  /**
   * Returns the exception's message for the user. If the temporary directory is full, appends its
   * free space and a hint to use {@code --temp-dir}.
   */
  String explain(IOException exception) {
    String reason = String.valueOf(exception.getMessage());
    return reason.contains("No space left") || reason.contains("File too large")
        ? "%s; %s has %s free, --temp-dir names another directory"
            .formatted(reason, directory, QuantityFormat.bytes(directory.toFile().getUsableSpace()))
        : reason;
  }

  @Override
  public void close() throws IOException {
    for (Path path : List.copyOf(files.keySet())) {
      release(path);
    }
  }
}
