package io.sealift.protocol.api;

import io.sealift.model.RegionId;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Something that is wrong in the cluster now. Its code and its subject identify it while it lasts.
 *
 * @param code such as {@code RULE_STUCK}; later releases add codes
 * @param subject the affected object, such as the region {@code south} or the rule {@code acme/web}
 * @param message what is wrong, without a time or a full stop, as {@code shop is offline}
 * @param detail further sentences for people
 * @param until when the wait that the message names will end
 * @param since when it began; if the cluster has no record of that, when this coordinator first saw
 *     it
 * @param region the affected region, if there is only one
 * @param image the name of the affected images; {@code ACCOUNT/NAME} for those of another account
 * @param consequences what else is wrong because of it; these are not listed as problems
 */
@RecordBuilder
public record Problem(
    String code,
    String subject,
    Severity severity,
    String message,
    Optional<String> detail,
    Instant since,
    Optional<Instant> until,
    Optional<Remedy> remedy,
    Optional<RegionId> region,
    Optional<String> image,
    List<Consequence> consequences)
    implements ProblemBuilder.With {

  /**
   * The maximum length of {@link #message}, in characters. It is chosen so that {@link #firstLine}
   * fits into 80 columns, if the formatted time has 16 characters.
   */
  public static final int MAX_MESSAGE_LENGTH = 47;

  /**
   * Returns a line such as {@code Problem: shop is offline since 08:50}.
   *
   * @param timeFormatter formats the time at which the problem began
   */
  public String firstLine(Function<Instant, String> timeFormatter) {
    return "%s: %s since %s."
        .formatted(needsPerson() ? "Problem" : "Warning", message, timeFormatter.apply(since));
  }

  /**
   * Returns {@link #detail}, followed by "It waits until TIME." if {@link #until} is present. Empty
   * if both are absent.
   *
   * @param timeFormatter formats that time
   */
  public Optional<String> explanation(Function<Instant, String> timeFormatter) {
    Optional<String> waitSentence =
        until.map(end -> "It waits until " + timeFormatter.apply(end) + ".");
    return Stream.concat(detail.stream(), waitSentence.stream()).reduce((a, b) -> a + " " + b);
  }

  /** Whether a person must act. */
  public boolean needsPerson() {
    return severity != Severity.WARNING;
  }

  /**
   * A secondary problem that another problem causes, such as a release that waits for an offline
   * region. Its fields mean the same as a problem's.
   */
  @RecordBuilder
  public record Consequence(
      String code,
      String subject,
      String message,
      Optional<String> detail,
      Optional<Instant> until,
      Optional<Remedy> remedy,
      Optional<RegionId> region,
      Optional<String> image)
      implements ProblemConsequenceBuilder.With {
    /**
     * Formats this consequence for display below its problem, for example {@code web:3 waits for it
     * until tomorrow 08:50}.
     */
    public String line(Function<Instant, String> timeFormatter) {
      return message + until.map(end -> " until " + timeFormatter.apply(end)).orElse("") + ".";
    }
  }

  /** How urgent a problem is. */
  public enum Severity {
    /** The problem does not end unless a person acts. */
    NEEDS_PERSON,
    /** The problem is only a risk, or it ends by itself. */
    WARNING
  }
}
