package io.sealift.system.installation;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.sealift.agent.testing.InstalledProgram;
import io.sealift.system.process.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * Debian systems for tests, which must not change them. Each takes a minute to build, so all test
 * classes share them below {@code target}. A test is skipped where they cannot be built.
 */
public final class Debian {
  private static final Path BUILT = Path.of("target/debian").toAbsolutePath();

  /**
   * Arguments: a script, and its output. Classes run in several processes, so a lock makes the
   * later ones wait. A copy of the script marks a complete output. Without a package mirror, the
   * script ends with 77.
   */
  private static final String BUILD_ONCE =
      """
      mkdir -p "${1%/*}"
      exec 9>"$1.lock"
      flock 9
      if cmp -s "$0" "$1.script"; then exit; fi
      rm -rf --one-file-system "$1" "$1.script"
      if timeout 15m "$0" "$1" 9>&-; then cp "$0" "$1.script"; else test $? = 77; fi
      """;

  private Debian() {}

  /** A raw disk that boots. {@code Guest} speaks to its VMs. */
  public static Path guestDisk() {
    assumeInstalled("mke2fs");
    return build("guest/build-guest", "guest.raw");
  }

  /** The layers of a machine with only systemd and the base packages. */
  static String minimal() {
    return machines().resolve("base").toString();
  }

  /** The layers of a machine that also has QEMU. */
  static String withQemu() {
    return machines().resolve("qemu") + ":" + minimal();
  }

  /** A Debian 13 with Incus and a registry, and with Glance if that is wanted. */
  static String withPlatforms(boolean hasGlance) {
    return build("platforms/build-debian", hasGlance ? "platforms-glance" : "platforms").toString();
  }

  private static Path machines() {
    return build("machines/build-debian", "machines");
  }

  private static Path build(String script, String name) {
    assumeInstalled("mmdebstrap");
    assumeTrue(System.getProperty("user.name").equals("root"), "only root can build a Debian");
    Path file = Path.of("src/test/resources", script).toAbsolutePath();
    Path output = BUILT.resolve(name);
    String log = Shell.run(Map.of(), "bash", "-ec", BUILD_ONCE, file.toString(), output.toString());
    assumeTrue(Files.exists(Path.of(output + ".script")), "no Debian can be created here: " + log);
    return output;
  }

  static void assumeInstalled(String... programs) {
    for (String program : programs) {
      assumeTrue(InstalledProgram.find(program).isPresent(), program + " is not installed");
    }
  }
}
