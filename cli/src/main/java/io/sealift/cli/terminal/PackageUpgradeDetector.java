package io.sealift.cli.terminal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Detects whether Sealift's Debian package was upgraded since this process started. Each installed
 * build has a separate directory, and the symbolic link {@code current} points to the active build.
 */
public final class PackageUpgradeDetector {
  /**
   * The systemd status prefix that marks a service as needing a restart after a package upgrade. Do
   * not change it: later releases of {@code sealift doctor} search for this text.
   */
  public static final String NEEDS_RESTART = "needs a restart";

  private static final Path CURRENT_BUILD_LINK = Path.of("/usr/lib/sealift/installed/current");

  private PackageUpgradeDetector() {}

  /**
   * Whether an upgrade has replaced the running program. Always false outside the Debian package.
   */
  public static boolean hasReplacedThisProgram() {
    Path runtime = Path.of(System.getProperty("java.home"));
    try {
      return runtime.startsWith(CURRENT_BUILD_LINK.resolveSibling("").toRealPath())
          && !Files.isSameFile(runtime, CURRENT_BUILD_LINK.resolve("runtime"));
    } catch (IOException e) {
      return false;
    }
  }
}
