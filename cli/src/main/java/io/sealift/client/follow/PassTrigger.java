package io.sealift.client.follow;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Decides when the watcher starts a pass for one entry, from the site's offer and the entry's saved
 * results. Not thread-safe.
 */
final class PassTrigger {
  /**
   * The least time between two passes for the same offer. It also lets a site's agent restart
   * unnoticed.
   */
  private static final Duration RETRY_INTERVAL = Duration.ofMinutes(5);

  /**
   * What the site answers for an entry.
   *
   * @param token the change token of its name or pattern; empty if the site offers no version
   */
  record Offer(Optional<String> token) {}

  private Optional<Offer> startedOffer = Optional.empty();
  private Instant startedAt = Instant.MIN;
  private Instant answeredAt;

  PassTrigger(Instant now) {
    this.answeredAt = now;
  }

  /**
   * Returns whether a pass should start now.
   *
   * @param offer empty if the site has not answered
   * @param lastPass the result of the entry's last pass
   * @param names the last result of each of its names
   */
  boolean isDue(
      Optional<Offer> offer,
      Optional<LastFollowResult> lastPass,
      List<LastFollowResult> names,
      Instant now) {
    answeredAt = offer.isPresent() ? now : answeredAt;
    if (offer.isEmpty() && !hasPassed(answeredAt, now)) {
      return false;
    }
    Optional<String> token = offer.flatMap(Offer::token);
    boolean isNews = lastPass.filter(result -> result.wanted().equals(token)).isEmpty();
    if (isNews && offer.isPresent() && !offer.equals(startedOffer)) {
      return true;
    }
    boolean needsRetry = names.stream().anyMatch(result -> needsRetry(result, now));
    return (isNews || needsRetry)
        && hasPassed(startedAt, now)
        && lastPass.map(result -> hasPassed(result.at(), now)).orElse(true);
  }

  private static boolean needsRetry(LastFollowResult result, Instant now) {
    boolean hasFailed = result.failures() > 0 || result.report().error().isPresent();
    return result.reportedAt().isEmpty()
        || (hasFailed && result.remainingBackoff(result.wanted(), now).isEmpty());
  }

  /**
   * A clock that was set back counts as passed time, or the entry would wait for as long as its
   * step.
   */
  private static boolean hasPassed(Instant since, Instant now) {
    return since.equals(Instant.MIN)
        || Duration.between(since, now).abs().compareTo(RETRY_INTERVAL) >= 0;
  }

  void recordStart(Optional<Offer> offer, Instant now) {
    startedOffer = offer;
    startedAt = now;
  }
}
