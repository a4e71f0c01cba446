package io.sealift.coordinator.problem;

import io.sealift.coordinator.account.AccessKeyRestrictions;
import io.sealift.coordinator.account.CallerIdentity;
import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.Problem;
import io.sealift.protocol.api.Problem.Severity;
import io.sealift.protocol.api.Remedy;
import io.sealift.protocol.message.TextSanitizer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A problem as a check reports it, with the callers that may see it. Unless the check says
 * otherwise, its severity is {@code NEEDS_PERSON}, and only administrators see it. Not thread-safe:
 * used only under the lock of {@link ProblemMonitor}.
 */
final class ProblemFinding {
  final ProblemCode code;
  private final String subject;
  private final String message;
  private Severity severity = Severity.NEEDS_PERSON;
  private Predicate<CallerIdentity> audience = caller -> false;
  private final List<Predicate<ProblemFinding>> causeMatchers = new ArrayList<>();
  private Function<ProblemFinding, Optional<String>> textUnderCause = cause -> Optional.empty();
  private String detail = "";
  private String administratorDetail = "";
  private boolean cutsOff;
  private boolean isTentative;
  private boolean hasExactStart;
  private Optional<Instant> until = Optional.empty();
  private Instant since = Instant.MAX;
  private Optional<Remedy> remedy = Optional.empty();
  private Optional<RegionId> region = Optional.empty();
  private Optional<AccountId> owner = Optional.empty();
  private Optional<String> image = Optional.empty();

  /**
   * Creates a finding.
   *
   * @param subject identifies the affected object; it must stay the same while the problem lasts
   * @param message the headline, which must not quote untrusted text. It must describe a state,
   *     because clients append a phrase like "since 08:50"
   */
  ProblemFinding(ProblemCode code, Object subject, String message) {
    this.code = code;
    this.subject = subject.toString();
    this.message = message;
  }

  ProblemFinding warning() {
    severity = Severity.WARNING;
    return this;
  }

  /** Marks a finding that is too young to be a problem. It is shown only below a known cause. */
  ProblemFinding tentative(boolean tentative) {
    isTentative = tentative;
    return this;
  }

  boolean isTentative() {
    return isTentative;
  }

  Optional<RegionId> region() {
    return region;
  }

  ProblemFinding shownTo(Predicate<CallerIdentity> callers) {
    audience = callers;
    return this;
  }

  ProblemFinding detail(String sentences) {
    detail = sentences;
    return this;
  }

  /** Adds a sentence to the problem's text that is shown only to administrators. */
  ProblemFinding forAdministrators(String sentence) {
    administratorDetail = " " + sentence;
    return this;
  }

  /**
   * Declares which other findings can explain this problem. Call it once per independent aspect,
   * such as each region that a release waits for. The problem is listed under its causes only if
   * every aspect has one.
   */
  ProblemFinding causedBy(Predicate<ProblemFinding> causes) {
    causeMatchers.add(causes);
    return this;
  }

  List<Predicate<ProblemFinding>> causeMatchers() {
    return causeMatchers;
  }

  /**
   * Sets a text that replaces the message and the detail when this finding is listed under a cause.
   */
  ProblemFinding textUnderCause(Function<ProblemFinding, Optional<String>> byCause) {
    textUnderCause = byCause;
    return this;
  }

  /**
   * Marks this problem as a possible cause of offline agents in its region, or in all regions if
   * the problem is cluster-wide.
   */
  ProblemFinding cuttingOff() {
    cutsOff = true;
    return this;
  }

  boolean cutsOff(RegionId regionId) {
    return cutsOffAll() || (cutsOff && isIn(regionId));
  }

  boolean cutsOffAll() {
    return cutsOff && region.isEmpty();
  }

  boolean isOwnedBy(AccountId account) {
    return owner.equals(Optional.of(account));
  }

  boolean hasOtherProtocol() {
    return region.isPresent()
        && (code == ProblemCode.PROGRAM_TOO_OLD || code == ProblemCode.PROGRAM_TOO_NEW);
  }

  boolean isIn(RegionId regionId) {
    return region.equals(Optional.of(regionId));
  }

  ProblemFinding until(Optional<Instant> end) {
    until = end;
    return this;
  }

  /** Sets when the problem began. Of several calls, the earliest time wins. */
  ProblemFinding since(Instant time) {
    since = time.isBefore(since) && !hasExactStart ? time : since;
    return this;
  }

  /**
   * Sets the problem's start time, and ignores later calls of {@link #since(Instant)}. Used when a
   * problem cannot have begun earlier, as when an expiring certificate has expired.
   */
  ProblemFinding exactlySince(Instant time) {
    since = time;
    hasExactStart = true;
    return this;
  }

  Instant since() {
    return since;
  }

  ProblemFinding remedy(Remedy command) {
    remedy = Optional.of(command);
    return this;
  }

  ProblemFinding in(RegionId regionId) {
    region = Optional.of(regionId);
    return this;
  }

  ProblemFinding ownedBy(AccountId account, Optional<String> imageName) {
    owner = Optional.of(account);
    image = imageName;
    return this;
  }

  String identity() {
    return code + " " + subject;
  }

  boolean isShownTo(CallerIdentity caller) {
    // Hide an account's problems from access keys with the seed scope, because the texts reveal
    // versions and jobs.
    return caller.role() == AccountRole.ADMINISTRATOR
        || (audience.test(caller) && !(caller.onlySeeds() && owner.isPresent()));
  }

  /**
   * Returns the problem as this caller sees it. The problems that it causes are listed below it,
   * the most urgent first, and can raise its severity.
   */
  Problem seenBy(CallerIdentity caller, List<ProblemFinding> consequences) {
    String headline = HeadlineShortener.shorten(message);
    String fullText =
        (headline.equals(message) ? "" : message + ". ")
            + detail
            + (caller.role() == AccountRole.ADMINISTRATOR ? administratorDetail : "");
    boolean isUrgent =
        consequences.stream()
            .anyMatch(consequence -> consequence.severity == Severity.NEEDS_PERSON);
    AccountId account = owner.orElse(caller.account());
    boolean isOwn = account.equals(caller.account());
    String printable = TextSanitizer.printable(fullText.strip());
    return new Problem(
        code.name(),
        subject,
        isUrgent ? Severity.NEEDS_PERSON : severity,
        TextSanitizer.printable(headline),
        printable.isEmpty() ? Optional.empty() : Optional.of(printable),
        since,
        until,
        remedy.map(command -> AccessKeyRestrictions.remedyFor(caller, account, command)),
        region,
        image.map(name -> isOwn ? name : account + "/" + name),
        consequences.stream()
            // A wide outage lists its many sites last, so that they hide no waiting release.
            .sorted(
                Comparator.comparing((ProblemFinding consequence) -> consequence.severity)
                    .thenComparing(
                        consequence -> region.isEmpty() && consequence.region.isPresent()))
            .map(consequence -> consequence.asConsequenceOf(this, caller))
            .toList());
  }

  private Problem.Consequence asConsequenceOf(ProblemFinding cause, CallerIdentity caller) {
    Problem problem = seenBy(caller, List.of());
    Optional<String> text = textUnderCause.apply(cause);
    return new Problem.Consequence(
        problem.code(),
        subject,
        text.orElse(problem.message()),
        text.isEmpty() ? problem.detail() : Optional.empty(),
        until,
        // NO_AGENT's remedy is to look for the cause in the site's log, but here it is known.
        code == ProblemCode.NO_AGENT ? Optional.empty() : problem.remedy(),
        region,
        problem.image());
  }
}
