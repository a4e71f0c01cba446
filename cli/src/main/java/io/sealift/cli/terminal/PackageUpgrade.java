package io.sealift.cli.terminal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Tells whether the Debian package has installed another program since this process started. Each
 * program has its own directory, and the link {@code current} beside it names the installed one.
 */
public final class PackageUpgrade {
  /** Starts the status of such a service. The doctor of every later release looks for it. */
  public static final String NEEDS_RESTART = "needs a restart";

  private static final Path CURRENT = Path.of("/usr/lib/sealift/installed/current");

  private PackageUpgrade() {}

  /** False for a program that is not from the package. */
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
