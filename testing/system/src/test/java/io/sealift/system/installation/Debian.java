package io.sealift.system.installation;

import static io.sealift.testing.Prerequisites.assumeMachine;
import static io.sealift.testing.Prerequisites.requirePrograms;
import static io.sealift.testing.Prerequisites.requireSoftware;

import io.sealift.system.process.Shell;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * Debian systems and packages for tests, which must not change them. {@code build/debian} builds
 * each one once. A test is skipped where they cannot be built.
 */
public final class Debian {
  private static final String BUILT = "Debian: ";

  private Debian() {}

  /** A raw disk that boots. {@code Guest} speaks to its VMs. */
  public static Path guestDisk() {
    requirePrograms("mke2fs");
    return build("guest.raw");
  }

  /**
   * A directory with {@code older.raw}, and {@code rebuilt.raw}: a new build with more packages.
   */
  public static Path versions() {
    requirePrograms("mke2fs");
    return build("versions");
  }

  /** The layers of a machine with only systemd and the base packages. */
  static String minimal() {
    return machines().resolve("base").toString();
  }

  /** The layers of a machine that also has QEMU. */
  static String withQemu() {
    return machines().resolve("qemu") + ":" + minimal();
  }

  /** A Debian 13 with Incus, a registry and Glance. */
  static String withPlatforms() {
    return build("platforms").toString();
  }

  /** The package of an earlier release, such as 0.1.0, built from its commit. */
  static Path release(String version) {
    requirePrograms("git", "mvn");
    return build("release-" + version);
  }

  private static Path machines() {
    return build("machines");
  }

  private static Path build(String name) {
    requirePrograms("mmdebstrap");
    assumeMachine(System.getProperty("user.name").equals("root"), "only root can build a Debian");
    String log = Shell.run(Map.of(), "../../build/debian", name);
    Optional<String> last =
        log.lines().reduce((earlier, later) -> later).filter(line -> line.startsWith(BUILT));
    requireSoftware(last.isPresent(), "no Debian can be created here: " + log);
    return Path.of(last.orElseThrow().substring(BUILT.length()));
  }
}
