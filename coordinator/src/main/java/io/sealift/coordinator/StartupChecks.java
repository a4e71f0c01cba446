package io.sealift.coordinator;

import io.sealift.coordinator.account.CoordinatorDataDirectory;
import io.sealift.coordinator.account.SecretSealer;
import io.sealift.coordinator.engine.DecisionEngine;
import io.sealift.coordinator.engine.JournalHighWaterMark;
import io.sealift.coordinator.query.ClusterStateReplica;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.EngineClaim;
import io.sealift.coordinator.state.JournalRevision;
import io.sealift.coordinator.state.Region;
import io.sealift.model.EngineGeneration;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.JournalPosition;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.RetryLoop;
import io.sealift.runtime.schedule.RoleRuntime;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Refuses to start a coordinator if its files or settings do not fit the journal. */
record StartupChecks(
    CoordinatorSettings settings,
    ClusterStateReplica replica,
    JournalHighWaterMark highWaterMark,
    SecretSealer sealer,
    RoleRuntime runtime) {
  private static final Logger LOGGER = LoggerFactory.getLogger(StartupChecks.class);
  private static final Duration ACCOUNT_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration ENGINE_POLL_INTERVAL = Duration.ofMillis(100);

  void run() throws IOException {
    replica
        .incomplete()
        .ifPresent(reason ->
            LOGGER.atError().addKeyValue("reason", reason).log("coordinator needs an upgrade"));
    try {
      check();
    } catch (IOException e) {
      // If some journal records need a newer release, report that as the cause. Otherwise the error
      // would suggest that they are lost.
      throw replica.incomplete().map(reason -> new IOException(reason, e)).orElse(e);
    }
  }

  private void check() throws IOException {
    requireCompleteJournal();
    requireOwnCluster();
    Optional<String> unknownRegionProblem =
        settings.findUnknownRegion(
            region -> replica.read(state -> Region.of(state, region).isPresent()));
    if (unknownRegionProblem.isPresent()) {
      throw new IOException(unknownRegionProblem.get());
    }
  }

  /**
   * Waits until the administrator's account exists. In a new cluster, the owner of the engine
   * creates it. Until then, the API would refuse the administrator's signature.
   */
  void awaitAccounts(CountDownLatch accountsLoaded, DecisionEngine engine, Set<RegionId> regions)
      throws InterruptedException {
    long deadline = runtime.nanoTime() + ACCOUNT_TIMEOUT.toNanos();
    while (!runtime.await(accountsLoaded::await, ENGINE_POLL_INTERVAL)) {
      if (engine.failure().isPresent() || runtime.nanoTime() - deadline > 0) {
        LOGGER.atWarn().log("serving a cluster without accounts: the engine has no owner");
        return;
      }
    }
    // Wait briefly until the journal has all configured regions. The wait is limited, because a
    // newly configured region is added only when the engine gets a new owner.
    var retries =
        new RetryLoop(runtime, Backoff.NEARBY, CoordinatorSettings.SESSION_TIMEOUT.multipliedBy(2));
    while (!replica.regions().containsAll(regions) && !retries.isTimedOut()) {
      retries.pause();
    }
    // If the journal has lost records, wait until the engine has suspended the access keys. A lost
    // record may have disabled one.
    var suspensionRetries = new RetryLoop(runtime, Backoff.NEARBY, ACCOUNT_TIMEOUT);
    while (lacksMarkedPosition() && engine.failure().isEmpty() && !suspensionRetries.isTimedOut()) {
      suspensionRetries.pause();
    }
  }

  private boolean lacksMarkedPosition() {
    JournalPosition markedPosition = highWaterMark.position();
    return replica.read(JournalRevision::history).lacks(markedPosition);
  }

  /**
   * Refuses to start if the journal has lost records, because the remaining records would be
   * mistaken for the complete state.
   */
  private void requireCompleteJournal() throws IOException {
    Optional<EngineClaim> claim =
        replica.read(state -> state.find(EngineClaim.class, EngineClaim.KEY));
    Optional<String> problem =
        highWaterMark.problem(claim.map(EngineClaim::generation).orElse(EngineGeneration.NONE));
    if (problem.isPresent()) {
      throw new IOException(problem.get());
    }
  }

  /**
   * Refuses to start if this coordinator's key file decrypts none of the access key secrets in the
   * journal, because the coordinator could then authenticate no request.
   */
  private void requireOwnCluster() throws IOException {
    if (!sealer.matchesAccounts(replica.read(state -> state.all(Account.class, Account.KIND)))) {
      throw new IOException(
          ("coordinator.data-directory: %s cannot decrypt the secrets of the cluster at Kafka %s;"
                  + " copy the file from a coordinator of that cluster, or run sealift restore"
                  + " BACKUPS")
              .formatted(
                  new CoordinatorDataDirectory(settings.dataDirectory()).secretsFile(),
                  settings.kafka().bootstrapServers()));
    }
  }
}
