package io.sealift.cli.terminal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Tells whether the Debian package has installed another program since this process started. Each
 * program has its own directory, and the link {@code current} beside it names the installed one.
 */
public final class PackageUpgrade {
  /**
   * The prefix of the systemd status of a service that runs a replaced program. Do not change it:
   * {@code doctor} of later releases searches for it.
   */
  public static final String NEEDS_RESTART = "needs a restart";

  private static final Path CURRENT = Path.of("/usr/lib/sealift/installed/current");

  private PackageUpgrade() {}

  /**
   * Whether an upgrade has replaced the running program. Always false outside the Debian package.
   */
  public static boolean hasReplacedThisProgram() {
    Path runtime = Path.of(System.getProperty("java.home"));
    try {
      return runtime.startsWith(CURRENT.resolveSibling("").toRealPath())
          && !Files.isSameFile(runtime, CURRENT.resolve("runtime"));
    } catch (IOException e) {
      return false;
    }
  }
}
