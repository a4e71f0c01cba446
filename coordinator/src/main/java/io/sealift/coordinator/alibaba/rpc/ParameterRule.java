package io.sealift.coordinator.alibaba.rpc;

import java.util.Set;

/**
 * How an action handles one parameter.
 *
 * @param name as documented; {@code N} means a number from 1
 * @param note a remark for the reference page
 */
public record ParameterRule(String name, Treatment treatment, String note) {
  /** Whether an action honours, ignores or refuses a parameter. */
  public sealed interface Treatment {}

  /** The parameter works as documented. */
  public record Honoured(Optionality need) implements Treatment {}

  /**
   * The parameter changes nothing, because the reference says so or because there is nothing to
   * change.
   *
   * @param words the accepted values; empty if every value is accepted
   */
  public record Ignored(Set<String> words) implements Treatment {
    public Ignored {
      words = Set.copyOf(words);
    }

    boolean takes(String value) {
      return words.isEmpty() || words.contains(value);
    }
  }

  /** A request with the parameter is refused. */
  public record Refused(int status, String code, String message) implements Treatment {}

  /** Whether a request must contain the parameter. */
  public enum Optionality {
    REQUIRED,
    OPTIONAL
  }
}
