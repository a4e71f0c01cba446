package io.sealift.testing;

import org.junit.jupiter.api.Assumptions;

/**
 * The only way to skip a test; Checkstyle forbids the others. A skipped test cannot fail, so the
 * cause matters. Missing software skips a test on a developer's machine, but fails it in CI, which
 * installs all software. Only a limit of the machine skips a test everywhere. Thread-safe.
 */
public final class Prerequisites {
  /** The system property that {@code .ci/run} sets to {@code true}. */
  static final String STRICT = "tests.strict";

  private Prerequisites() {}

  /** Requires these programs on the {@code PATH}, as {@link #requireSoftware} does. */
  public static void requirePrograms(String... programs) {
    for (String program : programs) {
      requireSoftware(InstalledProgram.find(program).isPresent(), program + " is not installed");
    }
  }

  /**
   * Skips the test if it lacks something that CI installs, downloads or builds.
   *
   * @param problem names the missing software in the build's output
   * @throws AssertionError in CI, in place of the skip
   */
  public static void requireSoftware(boolean isPresent, String problem) {
    if (!isPresent && Boolean.getBoolean(STRICT)) {
      throw new AssertionError(problem + "; CI must provide it, see .ci/install");
    }
    Assumptions.assumeTrue(isPresent, problem);
  }

  /**
   * Skips the test, also in CI, if the machine lacks a right, a device or a feature of the kernel.
   * If a program probes for it, first call {@link #requirePrograms}. Otherwise the missing program
   * would count as a limit of the machine.
   *
   * @param problem names the limit in the build's output
   */
  public static void assumeMachine(boolean isCapable, String problem) {
    Assumptions.assumeTrue(isCapable, problem);
  }
}
