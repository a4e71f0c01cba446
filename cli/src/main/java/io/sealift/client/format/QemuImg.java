package io.sealift.client.format;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.protocol.message.TextSanitizer;
import io.sealift.runtime.file.TemporaryFile;
import io.sealift.runtime.json.StrictJson;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Converts disk images to raw disks with {@code qemu-img}. The program reads only the file that
 * {@link ImageInspector} accepted, in the inspected format, and no files that the image names. It
 * runs without a shell, confined, and with limits on time, memory and output. The conversion fails
 * unless the new disk is as large as the inspected one. Safe for use by many threads.
 */
public final class QemuImg {
  private static final String PROGRAM = "qemu-img";
  private static final String INSTALL_ADVICE =
      "install the package qemu-utils (Debian, Ubuntu) or qemu-img";

  private static final long MAX_MEMORY_BYTES = 4L << 30;

  private static final Duration TIMEOUT = Duration.ofHours(12);
  private static final int MAX_REASON_BYTES = 500;
  private static final int SIGINT_EXIT_CODE = 128 + 2;
  private static final long POLL_INTERVAL_MILLIS = 100;
  private static final long METADATA_ALLOWANCE = 1L << 30;
  private static final int SECTOR_BYTES = 512;

  private final boolean usesSandbox;

  /** Creates a converter. Only the user may decide that it uses no sandbox. */
  public QemuImg(boolean usesSandbox) {
    this.usesSandbox = usesSandbox;
  }

  public static boolean isAvailable() {
    return Sandbox.find(PROGRAM).isPresent();
  }

  /** Called while a conversion runs. It ends the conversion by throwing an exception. */
  public interface Watchdog<E extends Exception> {
    /** Called ten times a second while {@code qemu-img} runs; throws to abort it. */
    void check() throws E;
  }

  /**
   * Converts an image. The target must be new or empty. It is sparse where the disk holds zeros. If
   * the conversion fails, a target that it created is deleted.
   *
   * @throws ConversionException if {@code qemu-img} rejects the image, or writes a disk of another
   *     size
   * @throws ImageRefusedException if no sandbox works on this machine
   */
  public <E extends Exception> void convert(InspectedImage image, Path target, Watchdog<E> watchdog)
      throws IOException, InterruptedException, ImageRefusedException, E {
    Path input = image.source().path();
    Path program = program();
    boolean createsTarget = !Files.exists(target);
    if (createsTarget) {
      Files.createFile(target);
    }
    boolean converted = false;
    try (Sandbox sandbox =
        usesSandbox ? Sandbox.of(program, input) : Sandbox.withoutSandbox(input)) {
      TemporaryFile.requireSpace(target);
      List<String> command = command(program, sourceOptions(image, inputOptions(sandbox, input)));
      long outputBytes = image.sizeBytes() + METADATA_ALLOWANCE;
      run(sandbox.start(command, target, MAX_MEMORY_BYTES, outputBytes), target, TIMEOUT, watchdog);
      requireSize(target, image.sizeBytes());
      converted = true;
    } finally {
      if (createsTarget && !converted) {
        Files.deleteIfExists(target);
      }
    }
  }

  static Path program() throws IOException {
    return Sandbox.find(PROGRAM)
        .orElseThrow(() ->
            new IOException(Sandbox.whyUnusable(PROGRAM, INSTALL_ADVICE).orElse(INSTALL_ADVICE)));
  }

  private static List<String> command(Path program, ObjectNode source) {
    return List.of(
        program.toString(), "convert", "-O", "raw", "--", "json:" + source, Sandbox.OUTPUT);
  }

  private static ObjectNode inputOptions(Sandbox sandbox, Path input) throws IOException {
    ObjectNode node = StrictJson.mapper().createObjectNode();
    if (!sandbox.inputIsSocket()) {
      return node.put("driver", DiskFileRange.isBlockDevice(input) ? "host_device" : "file")
          .put("filename", sandbox.input());
    }
    node.putObject("server").put("type", "unix").put("path", sandbox.input());
    return node.put("driver", "nbd");
  }

  /**
   * Builds the JSON source options with an explicit format, so that {@code qemu-img} does no format
   * probing and opens no other file.
   */
  private static ObjectNode sourceOptions(InspectedImage image, ObjectNode file) {
    ObjectNode content = StrictJson.mapper().createObjectNode();
    if (image.isVerbatim()) {
      return putRawRange(content, image.source().offset(), image.sizeBytes()).set("file", file);
    }
    content.put("driver", image.format().driver()).putNull("backing");
    if (image.format() == ImageFormat.VHD) {
      // Use the VHD's stated size. By default, qemu-img derives it from the CHS geometry, which
      // most writers round down.
      content.put("force_size_calc", "current_size");
    }
    if (image.source().offset() == 0) {
      return content.set("file", file);
    }
    ObjectNode range = StrictJson.mapper().createObjectNode();
    putRawRange(range, image.source().offset(), image.source().sizeBytes()).set("file", file);
    return content.set("file", range);
  }

  private static ObjectNode putRawRange(ObjectNode node, long offset, long sizeBytes) {
    return node.put("driver", "raw").put("offset", offset).put("size", roundUpToSector(sizeBytes));
  }

  private static long roundUpToSector(long sizeBytes) {
    return Math.ceilDiv(sizeBytes, SECTOR_BYTES) * SECTOR_BYTES;
  }

  private static void requireSize(Path target, long sizeBytes) throws IOException {
    long actualBytes = Files.size(target);
    if (actualBytes != roundUpToSector(sizeBytes)) {
      throw new ConversionException(
          "qemu-img made a disk of %d bytes from one of %d".formatted(actualBytes, sizeBytes));
    }
  }

  static <E extends Exception> void run(
      Process process, Path output, Duration timeout, Watchdog<E> watchdog)
      throws IOException, InterruptedException, E {
    ByteArrayOutputStream stderr = new ByteArrayOutputStream();
    long deadline = System.nanoTime() + timeout.toNanos();
    try {
      while (!process.waitFor(POLL_INTERVAL_MILLIS, TimeUnit.MILLISECONDS)) {
        drain(process.getErrorStream(), stderr);
        watchdog.check();
        TemporaryFile.requireSpace(output);
        if (System.nanoTime() > deadline) {
          throw new IOException("qemu-img did not end within %d s".formatted(timeout.toSeconds()));
        }
      }
      drain(process.getErrorStream(), stderr);
    } finally {
      Sandbox.kill(process);
    }
    if (process.exitValue() == SIGINT_EXIT_CODE) {
      // Ctrl-C killed qemu-img. Wait for the same signal to interrupt this thread.
      TimeUnit.SECONDS.sleep(1);
    }
    if (process.exitValue() != 0) {
      throw failure(stderr.toString(StandardCharsets.UTF_8));
    }
  }

  /**
   * Saves the start of qemu-img's stderr in {@code stderr}. Reads and discards the rest, so that
   * the program never blocks on its output.
   */
  private static void drain(InputStream errors, ByteArrayOutputStream stderr) throws IOException {
    while (errors.available() > 0) {
      byte[] chunk = errors.readNBytes(errors.available());
      stderr.write(chunk, 0, Math.min(chunk.length, MAX_REASON_BYTES - stderr.size()));
    }
  }

  /**
   * Classifies the error of {@code qemu-img}: a write error may be temporary, and any other becomes
   * a {@link ConversionException}.
   */
  private static IOException failure(String stderr) {
    String reason = stderr.lines().findFirst().orElse("no reason given");
    String message =
        "qemu-img failed: " + TextSanitizer.of(reason.replaceFirst("'json:.*}'", "the image"));
    return reason.contains("error while writing") || reason.contains("error while converting")
        ? new IOException(message)
        : new ConversionException(message);
  }
}
