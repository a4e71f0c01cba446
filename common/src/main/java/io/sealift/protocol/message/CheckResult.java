package io.sealift.protocol.message;

import com.fasterxml.jackson.annotation.JsonEnumDefaultValue;
import java.util.Optional;

/**
 * The result of one check of {@code sealift doctor}. Its texts are untrusted, because a site sends
 * them to the head office.
 *
 * @param check what was checked, as one word such as {@code disk}
 * @param remedy present for a failure
 */
public record CheckResult(
    String check, Verdict verdict, UntrustedText text, Optional<UntrustedText> remedy) {
  /** Whether a check has passed, has failed, or could not run. */
  public enum Verdict {
    OK,
    FAILED,
    /** The check could not run. Also used for verdicts that only a newer release knows. */
    @JsonEnumDefaultValue
    NOT_CHECKED
  }

  public CheckResult {
    if (!check.matches("[a-z-]{1,16}")) {
      throw new IllegalArgumentException("the name of a check is one word of at most 16 letters");
    }
  }

  public static CheckResult ok(String check, String text) {
    return new CheckResult(check, Verdict.OK, new UntrustedText(text), Optional.empty());
  }

  public static CheckResult failed(String check, String text, String remedy) {
    return new CheckResult(
        check, Verdict.FAILED, new UntrustedText(text), Optional.of(new UntrustedText(remedy)));
  }

  public static CheckResult notChecked(String check, String reason) {
    return new CheckResult(check, Verdict.NOT_CHECKED, new UntrustedText(reason), Optional.empty());
  }

  public boolean hasFailed() {
    return verdict == Verdict.FAILED;
  }
}
