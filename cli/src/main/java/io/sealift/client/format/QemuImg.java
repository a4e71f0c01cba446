package io.sealift.client.format;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.protocol.message.StrictJson;
import io.sealift.protocol.message.TextSanitizer;
import io.sealift.runtime.file.TemporaryFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Converts disk images to raw disks with {@code qemu-img}. The program reads only the file that
 * {@link ImageInspector} accepted, in the inspected format, and no files that the image names. It
 * runs without a shell, confined, and with limits on time, memory and output. The conversion fails
 * unless the new disk is as large as the inspected one. Safe for use by many threads.
 */
public final class QemuImg {
  private static final String PROGRAM = "qemu-img";
  private static final String INSTALL =
      "install the package qemu-utils (Debian, Ubuntu) or qemu-img";

  private static final long MEMORY_BYTES = 4L << 30;

  private static final Duration TIMEOUT = Duration.ofHours(12);
  private static final int MAX_REASON_BYTES = 500;
  private static final int ENDED_BY_CTRL_C = 128 + 2;
  private static final long CHECK_MILLIS = 100;
  private static final long METADATA_ALLOWANCE = 1L << 30;
  private static final int SECTOR_BYTES = 512;

  private final AtomicBoolean warned = new AtomicBoolean();

  private final Consumer<String> warnings;

  /**
   * Creates a converter.
   *
   * @param warnings receives one line for the user, before the first conversion without the sandbox
   */
  public QemuImg(Consumer<String> warnings) {
    this.warnings = warnings;
  }

  public static boolean available() {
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
   */
  public <E extends Exception> void convert(InspectedImage image, Path target, Watchdog<E> watchdog)
      throws IOException, InterruptedException, E {
    Path program = program();
    boolean ownTarget = !Files.exists(target);
    if (ownTarget) {
      Files.createFile(target);
    }
    boolean converted = false;
    try (Sandbox confinement = confine(program, image.source().path())) {
      TemporaryFile.requireSpace(target);
      List<String> command = command(program, description(image, input(confinement)));
      long outputBytes = image.sizeBytes() + METADATA_ALLOWANCE;
      run(confinement.start(command, target, MEMORY_BYTES, outputBytes), target, TIMEOUT, watchdog);
      requireSize(target, image.sizeBytes());
      converted = true;
    } finally {
      if (ownTarget && !converted) {
        Files.deleteIfExists(target);
      }
    }
  }

  static Path program() throws IOException {
    return Sandbox.find(PROGRAM)
        .orElseThrow(() -> new IOException(Sandbox.whyUnusable(PROGRAM, INSTALL).orElse(INSTALL)));
  }

  private Sandbox confine(Path program, Path input) throws IOException, InterruptedException {
    Optional<String> problem = Sandbox.sandboxProblem(program);
    if (problem.isEmpty()) {
      return Sandbox.inSandbox(input);
    }
    if (!warned.getAndSet(true)) {
      warnings.accept(
          "qemu-img runs without a sandbox, so use only files that you trust: " + problem.get());
    }
    return Sandbox.withoutSandbox(input);
  }

  private static List<String> command(Path program, ObjectNode source) {
    return List.of(
        program.toString(), "convert", "-O", "raw", "--", "json:" + source, Sandbox.OUTPUT);
  }

  private static ObjectNode input(Sandbox confinement) {
    ObjectNode node = StrictJson.mapper().createObjectNode();
    if (!confinement.inputIsSocket()) {
      return node.put("driver", "file").put("filename", confinement.input());
    }
    node.putObject("server").put("type", "unix").put("path", confinement.input());
    return node.put("driver", "nbd");
  }

  /**
   * Builds the JSON source options with an explicit format, so that {@code qemu-img} does no format
   * probing and opens no other file.
   */
  private static ObjectNode description(InspectedImage image, ObjectNode file) {
    ObjectNode content = StrictJson.mapper().createObjectNode();
    if (image.isVerbatim()) {
      return part(content, image.source().offset(), image.sizeBytes()).set("file", file);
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
    ObjectNode part = StrictJson.mapper().createObjectNode();
    part(part, image.source().offset(), image.source().sizeBytes()).set("file", file);
    return content.set("file", part);
  }

  private static ObjectNode part(ObjectNode node, long offset, long sizeBytes) {
    return node.put("driver", "raw").put("offset", offset).put("size", wholeSectors(sizeBytes));
  }

  private static long wholeSectors(long sizeBytes) {
    return (sizeBytes + SECTOR_BYTES - 1) / SECTOR_BYTES * SECTOR_BYTES;
  }

  private static void requireSize(Path target, long sizeBytes) throws IOException {
    long written = Files.size(target);
    if (written != wholeSectors(sizeBytes)) {
      throw new ConversionException(
          "qemu-img made a disk of %d bytes from one of %d".formatted(written, sizeBytes));
    }
  }

  static <E extends Exception> void run(
      Process process, Path output, Duration longest, Watchdog<E> watchdog)
      throws IOException, InterruptedException, E {
    ByteArrayOutputStream said = new ByteArrayOutputStream();
    long deadline = System.nanoTime() + longest.toNanos();
    try {
      while (!process.waitFor(CHECK_MILLIS, TimeUnit.MILLISECONDS)) {
        drain(process.getErrorStream(), said);
        watchdog.check();
        TemporaryFile.requireSpace(output);
        if (System.nanoTime() > deadline) {
          throw new IOException("qemu-img did not end within %d s".formatted(longest.toSeconds()));
        }
      }
      drain(process.getErrorStream(), said);
    } finally {
      Sandbox.kill(process);
    }
    if (process.exitValue() == ENDED_BY_CTRL_C) {
      // Ctrl-C killed qemu-img. Wait for the same signal to interrupt this thread.
      TimeUnit.SECONDS.sleep(1);
    }
    if (process.exitValue() != 0) {
      throw failure(said.toString(StandardCharsets.UTF_8));
    }
  }

  /**
   * Saves the start of qemu-img's stderr in {@code said}. Reads and discards the rest, so that the
   * program never blocks on its output.
   */
  private static void drain(InputStream errors, ByteArrayOutputStream said) throws IOException {
    while (errors.available() > 0) {
      byte[] next = errors.readNBytes(errors.available());
      said.write(next, 0, Math.min(next.length, MAX_REASON_BYTES - said.size()));
    }
  }

  /**
   * Classifies the error of {@code qemu-img}: a write error may be temporary, and any other becomes
   * a {@link ConversionException}.
   */
  private static IOException failure(String said) {
    String reason = said.lines().findFirst().orElse("no reason given");
    String message =
        "qemu-img failed: " + TextSanitizer.of(reason.replaceFirst("'json:.*}'", "the image"));
    return reason.contains("error while writing") || reason.contains("error while converting")
        ? new IOException(message)
        : new ConversionException(message);
  }
}
