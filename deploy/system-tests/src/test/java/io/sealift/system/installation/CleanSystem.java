package io.sealift.system.installation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.sealift.agent.testing.InstalledProgram;
import io.sealift.system.process.Shell;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A Debian with only its base packages, in a directory. It has no Java and no network. */
final class CleanSystem {
  // Mounts and processes end with the shell. The root itself is no mount, as in a plain chroot.
  private static final String RUN =
      """
      mount --rbind /dev "$0/dev" && mount -t proc proc "$0/proc" &&
        ip link set lo up &&
        exec env -i HOME=/root PATH=/usr/sbin:/usr/bin:/sbin:/bin \
          chroot "$0" bash -ec 'cd && . ./commands'
      """;

  // The same release as this machine's, with its package sources.
  private static final String CREATE =
      """
      . /etc/os-release &&
        exec mmdebstrap --variant=apt --include=systemd "$VERSION_CODENAME" "$0"
      """;

  private final Path root;

  private CleanSystem(Path root) {
    this.root = root;
  }

  /** Creates a system in an empty directory. Skips the test where this is impossible. */
  static CleanSystem create(Path root) throws IOException {
    assumeTrue(InstalledProgram.find("mmdebstrap").isPresent(), "mmdebstrap is not installed");
    assumeTrue(System.getProperty("user.name").equals("root"), "only root can change its root");
    assumeTrue(
        Shell.exitCode("bash", "-c", CREATE, root.toString()) == 0,
        "no Debian can be created here: is there a package mirror?");
    Files.writeString(root.resolve("etc/apt/apt.conf.d/yes"), "APT::Get::Assume-Yes \"true\";\n");
    return new CleanSystem(root);
  }

  /** A copy of this system in another directory. */
  CleanSystem copy(Path target) {
    Shell.run("cp", "-a", "--reflink=auto", root + "/.", target.toString());
    return new CleanSystem(target);
  }

  /** Puts the only file with this name pattern into the home directory of root. */
  void put(Path folder, String pattern) throws IOException {
    List<Path> found = new ArrayList<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, pattern)) {
      files.forEach(found::add);
    }
    assertThat(found).as("%s in %s", pattern, folder).hasSize(1);
    Files.copy(found.get(0), root.resolve("root").resolve(found.get(0).getFileName()));
  }

  /** Runs shell commands as root, in root's home directory. All must succeed. */
  void run(List<String> commands) throws IOException {
    Files.write(root.resolve("root/commands"), commands);
    Shell.run(
        "timeout",
        "300",
        "unshare",
        "--mount",
        "--net",
        "--pid",
        "--fork",
        "--kill-child",
        "bash",
        "-c",
        RUN,
        root.toString());
  }
}
