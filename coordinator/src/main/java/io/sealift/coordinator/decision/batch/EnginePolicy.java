package io.sealift.coordinator.decision.batch;

import io.sealift.coordinator.policy.CatalogPolicy;
import io.sealift.coordinator.state.Region;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.TunnelAccess;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * The limits for the engine's decisions.
 *
 * @param maxTargets targets per request
 * @param runningPerAccountAndRegion the maximum number of concurrently running targets per account
 *     and region
 * @param archiveAfter jobs and operations move to the archive this long after their end
 * @param catalog settings and limits for images and copies
 * @param knownRegions the regions known from local files: the removed regions, followed by the
 *     configured ones
 */
public record EnginePolicy(
    int maxTargets,
    int runningPerAccountAndRegion,
    Duration archiveAfter,
    CatalogPolicy catalog,
    List<Region> knownRegions) {
  public static final int MAX_TARGETS_LIMIT = 64;

  /** The minimum validity of the tickets in a task. */
  public static final Duration TICKET_VALIDITY = Duration.ofMinutes(15);

  /** After this many failed attempts at a task, its target fails. */
  public static final int ATTEMPTS_PER_TASK = 5;

  /**
   * The usual number of segment tasks in flight for each slot of a region's agents. It is small,
   * because a new job waits behind these tasks.
   */
  public static final int WINDOW_PER_SLOT = 2;

  /** The largest such number, for a region that finishes as many tasks within a second. */
  public static final int MAX_WINDOW_PER_SLOT = 8;

  /**
   * A task that no agent started is published again after this time, if slots are free or agents
   * have started later tasks.
   */
  public static final Duration START_DEADLINE = Duration.ofSeconds(6);

  /** A started task is published again after this time without a report. */
  public static final Duration SILENCE_TIMEOUT = Duration.ofSeconds(15);

  /** A copy fails after waiting this long, for example for its source region. */
  public static final Duration OUTAGE_TIMEOUT = Duration.ofHours(24);

  /** An import fails after this time without an upload. */
  public static final Duration UPLOAD_TIMEOUT = Duration.ofHours(24);

  /**
   * The upload timeout of a seed, an import that fills an existing version. It is short, because a
   * replication rule's copy waits for the seed.
   */
  public static final Duration SEED_TIMEOUT = Duration.ofHours(1);

  public static final Duration OUTCOME_RETENTION = Duration.ofMinutes(10);

  /**
   * How long a request token is remembered after its job ended. It is forgotten earlier if the job
   * is archived.
   */
  public static final Duration REQUEST_RETENTION = Duration.ofDays(7);

  /**
   * The maximum number of jobs and operations archived at once, so that a backlog after downtime
   * does not delay other decisions.
   */
  public static final int ARCHIVE_BATCH_SIZE = 100;

  /** The maximum number of expired command results and request tokens to remove per decision. */
  public static final int EXPIRY_BATCH_SIZE = 1_000;

  /**
   * The maximum number of stacks (groups of image copies in Alibaba Cloud's ROS API) that the
   * engine times out, rolls back or removes at once.
   */
  public static final int STACK_BATCH_SIZE = 100;

  /** How long Alibaba Cloud's ROS API still lists a deleted stack (a group of image copies). */
  public static final Duration STACK_RETENTION = Duration.ofMinutes(15);

  public EnginePolicy {
    if (maxTargets < 1 || maxTargets > MAX_TARGETS_LIMIT) {
      throw new IllegalArgumentException("max targets must be 1 to 64: " + maxTargets);
    }
    if (runningPerAccountAndRegion < 1) {
      throw new IllegalArgumentException("limits must be 1 or more");
    }
  }

  /** Returns how long after its end a successful job of a replication rule moves to the archive. */
  public Duration archiveRuleJobsAfter() {
    return Collections.min(List.of(archiveAfter, Duration.ofDays(1)));
  }

  /**
   * Returns the registration without a claim to run at the head office, unless the settings name
   * its region. A remote site could otherwise make itself the preferred source.
   */
  public AgentMessage.AgentRegistered withoutUntrustedClaim(AgentMessage.AgentRegistered agent) {
    return knownRegions.contains(Region.configured(agent.region()))
        ? agent
        : agent.withTunnel(agent.tunnel().map(claim -> new TunnelAccess(false)));
  }
}
