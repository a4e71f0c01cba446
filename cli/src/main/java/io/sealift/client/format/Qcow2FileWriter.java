package io.sealift.client.format;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.client.nbd.NbdAddress;
import io.sealift.runtime.json.StrictJson;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Writes a VM's new qcow2 file with {@code qemu-img}. No sandbox is needed, because {@code
 * qemu-img} reads the image as a raw disk, and so parses no untrusted format. The encryption
 * passphrase is passed to it through a pipe. Confined to one thread.
 */
public final class Qcow2FileWriter {
  /** QEMU lets a guest's reads wait this long for an NBD server that has stopped. */
  private static final long RECONNECT_SECONDS = TimeUnit.DAYS.toSeconds(1);

  /**
   * The timeout of {@code qemu-img}. It is very long, because the NBD server stalls reads during an
   * outage.
   */
  private static final Duration TIMEOUT = Duration.ofDays(30);

  /**
   * The LUKS options. Key derivation takes only 10 ms, because the passphrase is 256 random bits.
   */
  private static final String LUKS_OPTIONS =
      "encrypt.format=luks,encrypt.key-secret=key,encrypt.iter-time=10";

  /**
   * The error text after which {@code qemu-img} is run again. When it creates an encrypted file, it
   * times the key derivation, and fails by chance if that takes less than one clock tick.
   */
  private static final String TIMING_FAILURE = "Unable to get accurate CPU usage";

  private static final int MAX_ATTEMPTS = 20;

  private final Path file;
  private final Optional<String> passphrase;

  /**
   * Creates a writer that preserves the file's permissions. Without a passphrase, the disk is not
   * encrypted.
   */
  public Qcow2FileWriter(Path file, Optional<String> passphrase) {
    this.file = file.toAbsolutePath();
    this.passphrase = passphrase;
  }

  /**
   * Creates an empty qcow2 overlay with an NBD export as its backing file, without connecting to
   * the export.
   */
  public void link(NbdAddress backing, long sizeBytes) throws IOException, InterruptedException {
    create(sizeBytes, "-u", "-F", "raw", "-b", backingName(backing));
  }

  /**
   * Copies an NBD export into a standalone qcow2 file, over one connection. Holes in the export
   * stay unallocated in the file.
   */
  public void copy(NbdAddress source, long sizeBytes, QemuImg.Watchdog<IOException> watchdog)
      throws IOException, InterruptedException {
    create(sizeBytes);
    run(
        "convert",
        List.of(
            "-n",
            "-O",
            "qcow2",
            "--target-is-zero",
            "-t",
            "writeback",
            sourceSpec(source, 0),
            targetSpec()),
        watchdog);
  }

  /** Returns the name under which a qcow2 overlay has this export as its backing file. */
  public static String backingName(NbdAddress backing) {
    return sourceSpec(backing, RECONNECT_SECONDS);
  }

  private String targetSpec() {
    ObjectNode target = StrictJson.mapper().createObjectNode().put("driver", "qcow2");
    target.putObject("file").put("driver", "file").put("filename", file.toString());
    passphrase.ifPresent(_ -> target.put("encrypt.key-secret", "key"));
    return "json:" + target;
  }

  private static String sourceSpec(NbdAddress address, long reconnectSeconds) {
    ObjectNode raw = StrictJson.mapper().createObjectNode().put("driver", "raw");
    raw.putObject("file")
        .put("driver", "nbd")
        .put("export", address.export())
        .put("reconnect-delay", reconnectSeconds)
        .putObject("server")
        .put("type", "unix")
        .put("path", address.socket().toAbsolutePath().toString());
    return "json:" + raw;
  }

  private void create(long sizeBytes, String... options) throws IOException, InterruptedException {
    List<String> arguments = new ArrayList<>(List.of(options));
    passphrase.ifPresent(_ -> arguments.addAll(List.of("-o", LUKS_OPTIONS)));
    arguments.addAll(List.of("-f", "qcow2", file.toString(), Long.toString(sizeBytes)));
    for (int attempt = 1; ; attempt++) {
      try {
        run("create", arguments, () -> {});
        return;
      } catch (IOException e) {
        if (attempt == MAX_ATTEMPTS || !String.valueOf(e.getMessage()).contains(TIMING_FAILURE)) {
          throw e;
        }
      }
    }
  }

  private void run(String action, List<String> arguments, QemuImg.Watchdog<IOException> watchdog)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(QemuImg.program().toString(), action));
    passphrase.ifPresent(_ -> command.addAll(List.of("--object", "secret,id=key,file=/dev/stdin")));
    command.addAll(arguments);
    Process process = Sandbox.startTrusted(command);
    try {
      try (OutputStream input = process.getOutputStream()) {
        input.write(passphrase.orElse("").getBytes(StandardCharsets.US_ASCII));
      }
      QemuImg.run(process, file, TIMEOUT, watchdog);
    } finally {
      // Wait for qemu-img to exit, or it could recreate the file after the caller has deleted it.
      process.destroyForcibly().waitFor(1, TimeUnit.SECONDS);
    }
  }
}
