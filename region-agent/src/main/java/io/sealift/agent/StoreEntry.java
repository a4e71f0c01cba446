package io.sealift.agent;

import io.sealift.agent.intake.KafkaReporter;
import io.sealift.agent.store.StoreAdmission;
import io.sealift.agent.store.StoreAdmission.Verdict;
import io.sealift.agent.store.StoreException;
import io.sealift.agent.store.file.FileStore;
import io.sealift.agent.store.file.StoreCheck;
import io.sealift.agent.store.file.StoreMarker;
import io.sealift.copy.AgentId;
import io.sealift.copy.FailureCode;
import io.sealift.copy.RandomIdSource;
import io.sealift.copy.RegionId;
import io.sealift.protocol.AgentMessage.StoreOffered;
import io.sealift.protocol.StoreIdentity;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;

/**
 * Gets the agent's store accepted by a coordinator. Until then, the agent takes no tasks and is not
 * registered. An agent with another store than its region's does not start.
 */
final class StoreEntry {
  // A broker may hold back an answer for up to two seconds, but delivers it together with the next
  // one.
  private static final Duration OFFER_INTERVAL = Duration.ofMillis(500);

  /** A store that belongs to another cluster is refused after this many offers. */
  private static final int FOREIGN_OFFERS = 20;

  private final AgentId agentId;
  private final RegionId region;
  private final Path directory;
  private final KafkaReporter reporter;

  StoreEntry(RegionAgentSettings settings, KafkaReporter reporter) {
    this.agentId = settings.agentId();
    this.region = settings.region();
    this.directory = settings.storeDirectory();
    this.reporter = reporter;
  }

  /** Opens the store's marker. If the directory cannot be used, reports that before it fails. */
  StoreMarker open() throws StoreException {
    try {
      StoreCheck.require(directory, agentId);
      StoreMarker marker = StoreMarker.open(directory, region, new RandomIdSource());
      if (marker.identity().clusterId().isEmpty()) {
        // Offered early: the answer arrives while the agent starts.
        offer(Optional.of(marker.identity()));
      }
      return marker;
    } catch (StoreException e) {
      offer(Optional.empty());
      throw e;
    }
  }

  /** Waits until a coordinator has accepted the store. Fails if the region has another store. */
  void await(StoreMarker marker, StoreAdmission admission)
      throws StoreException, InterruptedException {
    Verdict verdict = admission.verdict();
    for (int offers = 0;
        verdict == Verdict.UNKNOWN
            || (verdict == Verdict.ANOTHER_CLUSTER && offers < FOREIGN_OFFERS);
        offers++) {
      offer(Optional.of(marker.identity()));
      verdict = admission.await(OFFER_INTERVAL);
    }
    if (verdict != Verdict.ACCEPTED) {
      offer(Optional.of(marker.identity()));
      throw new StoreException(FailureCode.STORE_FAILED, refusal(verdict));
    }
    marker.keep(admission.identity());
  }

  /** Reports that the agent has lost its store, and returns a one-line reason for the operator. */
  String lost() {
    offer(Optional.empty());
    return "%s is not region %s's store any more: mount it there and start the agent again"
        .formatted(directory, region);
  }

  private void offer(Optional<StoreIdentity> store) {
    reporter.offer(new StoreOffered(agentId, region, store, Clock.systemUTC().instant()));
  }

  private String refusal(Verdict verdict) {
    if (verdict == Verdict.ANOTHER_CLUSTER) {
      return "%s is another cluster's store: give region %s a directory of its own"
          .formatted(directory, region);
    }
    return ("%s is not region %s's store, but %s: mount the region's store there and start again;"
            + " if its disk is lost: sealift region accept-store %s")
        .formatted(directory, region, isEmpty() ? "an empty one" : "another one", region);
  }

  /** Whether the store has no snapshots. */
  boolean isEmpty() {
    return FileStore.isEmpty(directory);
  }
}
