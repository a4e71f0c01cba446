package io.sealift.agent.attempt;

import io.sealift.agent.rate.RateLimiter;
import io.sealift.agent.rate.RegionRateLimiter;
import io.sealift.agent.rate.SendRateLimiter;
import io.sealift.model.CopyJobId;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.RegionId;
import io.sealift.model.release.NewerReleaseException;
import io.sealift.protocol.message.DirectiveMessage;
import io.sealift.protocol.message.DirectiveMessage.JobDirectives;
import io.sealift.protocol.message.TargetDirective;
import io.sealift.runtime.schedule.Time;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The current directives for this region's targets, and one rate limiter per target that all its
 * attempts share. Safe for use by many threads.
 */
public final class TargetDirectives {
  private final Time time;
  private final RegionId region;
  private final Map<CopyJobId, TargetDirective> directives = new ConcurrentHashMap<>();
  private final Map<CopyJobId, RateLimiter> rateLimiters = new ConcurrentHashMap<>();

  private final Map<String, String> unreadableDirectives = new ConcurrentHashMap<>();
  private final String regionKey;
  private final RegionRateLimiter regionLimit;
  private final SendRateLimiter sendLimit;
  private volatile Optional<RegionId> hub = Optional.empty();

  public TargetDirectives(Time time, RegionId region) {
    this.time = time;
    this.regionLimit = new RegionRateLimiter(time);
    this.sendLimit = new SendRateLimiter(time::nanoTime);
    this.region = region;
    this.regionKey =
        new DirectiveMessage.RegionDirective(
                region, Optional.empty(), Optional.empty(), Optional.empty())
            .key();
  }

  /**
   * Applies the newest directives for a job. They take effect in running attempts within 100 ms.
   */
  public void apply(JobDirectives jobDirectives) {
    unreadableDirectives.remove(jobDirectives.key());
    TargetDirective directive = jobDirectives.targets().getOrDefault(region, TargetDirective.RUN);
    if (directive.equals(TargetDirective.RUN)) {
      directives.remove(jobDirectives.jobId());
    } else {
      directives.put(jobDirectives.jobId(), directive);
    }
    rateLimiters.computeIfPresent(
        jobDirectives.jobId(),
        (job, rateLimiter) -> {
          rateLimiter.setLimit(directive.maxBytesPerSecond());
          return rateLimiter;
        });
  }

  /** Applies a directive, if it is about this region. */
  public void apply(DirectiveMessage.RegionDirective directive) {
    if (directive.region().equals(region)) {
      regionLimit.setLimit(directive.bytesPerSecond());
      sendLimit.setLimit(directive.sendBytesPerSecond());
      hub = directive.via();
      unreadableDirectives.remove(regionKey);
    }
  }

  /**
   * Blocks the copies that an unreadable directive applies to, because it may be a cancellation or
   * a rate limit. Called when the directive with this Kafka record key needs a newer Sealift
   * release.
   */
  public void markNeedsUpgrade(String key, NewerReleaseException cause) {
    unreadableDirectives.put(key, String.valueOf(cause.getMessage()));
  }

  /**
   * Unblocks the copies that were stopped by {@link #markNeedsUpgrade}. Called when the unreadable
   * directive with this Kafka record key is removed.
   */
  public void clearNeedsUpgrade(String key) {
    unreadableDirectives.remove(key);
  }

  /**
   * Returns a status message that explains why the agent has not learned yet which store belongs to
   * its region.
   */
  public String noStoreReason() {
    @Nullable String upgradeMessage =
        unreadableDirectives.get(DirectiveMessage.StoreAccepted.KEY_PREFIX + region);
    return upgradeMessage == null
        ? "no coordinator has accepted the store yet"
        : "for the directive about its store, region %s %s".formatted(region, upgradeMessage);
  }

  /**
   * Checks that this agent can read the directives for the job and for its region.
   *
   * @throws FailureException with {@code NEEDS_UPGRADE} if one of them needs a newer Sealift
   *     release
   */
  public void requireReadable(CopyJobId job) throws FailureException {
    @Nullable String upgradeMessage =
        unreadableDirectives.getOrDefault(job.value(), unreadableDirectives.get(regionKey));
    if (upgradeMessage != null) {
      throw new FailureException(
          FailureCode.NEEDS_UPGRADE,
          "for a directive, region %s %s".formatted(region, upgradeMessage));
    }
  }

  /**
   * Returns the bandwidth limiter for fetching from a source region. Copies within this region are
   * unlimited.
   */
  public RegionRateLimiter limitFrom(RegionId source) {
    return source.equals(region) ? new RegionRateLimiter(time) : regionLimit;
  }

  public SendRateLimiter sendLimit() {
    return sendLimit;
  }

  public Optional<RegionId> hub() {
    return hub;
  }

  public boolean fetchesFrom(RegionId source) {
    return !source.equals(region) && hub.orElse(source).equals(source);
  }

  /** Forgets a job after its directives were removed from the topic. */
  public void remove(CopyJobId job) {
    directives.remove(job);
    rateLimiters.remove(job);
  }

  /**
   * Drops the job's rate limiter if its target has no limit; call it after each attempt. A limited
   * target keeps its rate limiter, because the limit also holds between attempts.
   */
  public void attemptEnded(CopyJobId job) {
    rateLimiters.computeIfPresent(
        job, (id, rateLimiter) -> of(id).maxBytesPerSecond().isPresent() ? rateLimiter : null);
  }

  /** Whether the job's target has a rate limit now: its own, or that of the region. */
  public boolean isLimited(CopyJobId job) {
    return regionLimit.isLimited() || of(job).maxBytesPerSecond().isPresent();
  }

  public TargetDirective of(CopyJobId job) {
    return directives.getOrDefault(job, TargetDirective.RUN);
  }

  /** Returns the rate limiter that this agent's transfers for the job share. */
  public RateLimiter rateLimiter(CopyJobId job) {
    return rateLimiters.computeIfAbsent(
        job, id -> new RateLimiter(time, of(id).maxBytesPerSecond()));
  }
}
