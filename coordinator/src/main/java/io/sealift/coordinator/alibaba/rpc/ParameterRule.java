package io.sealift.coordinator.alibaba.rpc;

import java.util.Set;

/**
 * How an action handles one parameter.
 *
 * @param name the parameter's name in Alibaba Cloud's API; {@code N} is a list index from 1, as in
 *     {@code Tag.N.Key}
 * @param note a remark for the reference page
 */
public record ParameterRule(String name, Treatment treatment, String note) {
  /** Whether an action honours, ignores or refuses a parameter. */
  public sealed interface Treatment {}

  /** The parameter works as Alibaba Cloud documents it. */
  public record Honoured(Optionality optionality) implements Treatment {}

  /**
   * The parameter is accepted but has no effect, because Alibaba Cloud ignores it too, or because
   * it does not apply to Sealift.
   *
   * @param allowedValues the accepted values; empty if every value is accepted
   */
  public record Ignored(Set<String> allowedValues) implements Treatment {
    public Ignored {
      allowedValues = Set.copyOf(allowedValues);
    }

    boolean accepts(String value) {
      return allowedValues.isEmpty() || allowedValues.contains(value);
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
