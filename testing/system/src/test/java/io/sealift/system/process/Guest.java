package io.sealift.system.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.awaitility.Awaitility;

/**
 * The serial ports of a VM from {@code build-guest}: a file with its console, and a socket with its
 * shell.
 */
public record Guest(Path directory) {
  /** Text in a file of the image. */
  public static final String TEXT = "SEALIFT-TEXT-OF-THE-IMAGE";

  private static final String UP = "SEALIFT-GUEST-UP";

  public String qemuOptions() {
    return " -serial file:console -serial unix:shell,server=on,wait=off";
  }

  String virtInstallOptions() {
    return " --serial file,path=%s/console --serial unix,path=%<s/shell,mode=bind"
        .formatted(directory);
  }

  /** Afterwards, the shell is in memory, and answers without the disk. */
  public void awaitBoot() throws IOException {
    await(UP);
    run("true");
  }

  /** Fails at once if QEMU ends. */
  void awaitBoot(SealiftProcess qemu) throws IOException {
    Awaitility.await()
        .atMost(SealiftProcess.TIMEOUT)
        .until(() -> console().contains(UP) || !qemu.isAlive());
    assertThat(console()).as(qemu.err()).contains(UP);
    awaitBoot();
  }

  /** Starts to read all programs from the disk, and to compare them with their checksums. */
  void startCheck() throws IOException {
    run(
        "echo 3 >/proc/sys/vm/drop_caches; grep -h ' usr/bin/' /var/lib/dpkg/info/*.md5sums |"
            + " md5sum --quiet -c; echo CHECKED-$?.");
  }

  boolean hasChecked() throws IOException {
    return console().contains("CHECKED-");
  }

  void assertCheckSucceeds() throws IOException {
    await("CHECKED-\\d+\\.");
    assertThat(console()).contains("CHECKED-0.").doesNotContain("I/O error", "Input/output error");
  }

  /** Returns when the shell has started the line. Its output goes to the console. */
  void run(String line) throws IOException {
    String mark = UUID.randomUUID().toString();
    try (SocketChannel shell =
        SocketChannel.open(UnixDomainSocketAddress.of(directory.resolve("shell")))) {
      shell.write(
          StandardCharsets.UTF_8.encode(
              "{ echo %s; %s; } >/dev/ttyS0 2>&1\n".formatted(mark, line)));
      await(mark);
    }
  }

  void await(String pattern) {
    Awaitility.await()
        .atMost(SealiftProcess.TIMEOUT)
        .untilAsserted(() -> assertThat(console()).containsPattern(pattern));
  }

  private String console() throws IOException {
    Path file = directory.resolve("console");
    return Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
  }
}
