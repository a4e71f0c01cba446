package io.sealift.client.report;

/** The exit codes of all commands, for scripts. */
public enum ExitCode {
  DONE(0, "done"),
  FAILED(1, "failed"),
  /** The command line is wrong. */
  USAGE(2, "wrong usage"),
  /** A named object does not exist, or belongs to another account. */
  NOT_FOUND(3, "not found"),
  /** The input or the state of an object does not allow the command. Nothing was changed. */
  REFUSED(4, "refused"),
  CANCELLED(5, "cancelled"),
  /** Interrupted by a signal; the exit code is 128 plus the number of the signal. */
  INTERRUPTED(130, "interrupted by Ctrl-C (143: by kill)");

  private final int value;
  private final String meaning;

  ExitCode(int value, String meaning) {
    this.value = value;
    this.meaning = meaning;
  }

  public int value() {
    return value;
  }

  /** The meaning in words, for {@code --help}. */
  public String meaning() {
    return meaning;
  }
}
