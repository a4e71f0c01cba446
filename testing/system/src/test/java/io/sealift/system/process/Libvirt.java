package io.sealift.system.process;

import static io.sealift.testing.Prerequisites.assumeMachine;
import static io.sealift.testing.Prerequisites.requireSoftware;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.awaitility.Awaitility;

/**
 * A private libvirt in a directory, for one VM with the name {@code vm1}. It needs no systemd or
 * KVM.
 */
final class Libvirt implements AutoCloseable {
  private static final String DAEMON = "/usr/sbin/libvirtd";

  /**
   * For root, libvirt would use the directories of the system. The files stay those of the caller.
   */
  private static final String AS_USER = "unshare --map-user=65534 --map-group=65534 ";

  private final Workplace user;
  private final SealiftProcess daemon;

  /** Skips the test if libvirt cannot run here. */
  Libvirt(Workplace place) throws IOException {
    requireSoftware(Files.exists(Path.of(DAEMON)), "libvirtd is not installed");
    assumeMachine(
        Shell.exitCode("sh", "-c", AS_USER + "true") == 0, "user namespaces are not allowed");
    Path home = place.directory();
    Path socket = home.resolve("libvirt/libvirt-sock");
    Files.writeString(
        Files.createDirectory(home.resolve("libvirt")).resolve("qemu.conf"),
        "stdio_handler = \"file\"\nmax_core = 0\n");
    user =
        place
            .with("XDG_CACHE_HOME", home.toString())
            .with("LIBVIRT_DEFAULT_URI", "qemu+unix:///session?socket=" + socket);
    daemon =
        user.start("env HOME=$PWD XDG_CONFIG_HOME=$PWD XDG_RUNTIME_DIR=$PWD " + AS_USER + DAEMON);
    Awaitility.await()
        .atMost(SealiftProcess.TIMEOUT)
        .until(() -> Files.exists(socket) || !daemon.isAlive());
    assertThat(socket).as(daemon.err()).exists();
  }

  /** Runs lines that must all succeed. */
  void run(List<String> lines) throws IOException {
    user.run(lines);
  }

  void run(String... lines) throws IOException {
    run(List.of(lines));
  }

  @Override
  public void close() throws IOException {
    try (daemon) {
      run("virsh destroy vm1 || true");
    }
  }
}
