package io.sealift.runtime.config;

import java.util.List;

/**
 * A configuration that cannot be used. The message lists all problems, one line each: {@code key:
 * reason}.
 */
public final class ConfigException extends Exception {
  private final List<String> problems;

  public ConfigException(List<String> problems) {
    super(String.join(System.lineSeparator(), problems));
    this.problems = List.copyOf(problems);
  }

  /** One line for each problem, in the order in which they were found. */
  public List<String> problems() {
    return problems;
  }
}
