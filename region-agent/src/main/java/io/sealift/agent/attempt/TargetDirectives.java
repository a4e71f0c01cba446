package io.sealift.agent.attempt;

import io.sealift.agent.rate.RateLimiter;
import io.sealift.agent.rate.RegionRateLimiter;
import io.sealift.agent.rate.SendRateLimiter;
import io.sealift.model.CopyJobId;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.DirectiveMessage;
import io.sealift.protocol.message.DirectiveMessage.JobDirectives;
import io.sealift.protocol.message.TargetDirective;
import io.sealift.runtime.schedule.Time;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The current directives for this region's targets, and one rate limiter per target that all its
 * attempts share. Safe for use by many threads.
 */
public final class TargetDirectives {
  private final Time time;
  private final RegionId region;
  private final Map<CopyJobId, TargetDirective> directives = new ConcurrentHashMap<>();
  private final Map<CopyJobId, RateLimiter> rateLimiters = new ConcurrentHashMap<>();

  private final RegionRateLimiter regionLimit;
  private final SendRateLimiter sendLimit;
  private volatile Optional<RegionId> hub = Optional.empty();

  public TargetDirectives(Time time, RegionId region) {
    this.time = time;
    this.regionLimit = new RegionRateLimiter(time);
    this.sendLimit = new SendRateLimiter(time::nanoTime);
    this.region = region;
  }

  /**
   * Applies the newest directives for a job. They take effect in running attempts within 100 ms.
   */
  public void apply(JobDirectives jobDirectives) {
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
