package io.sealift.agent.membership;

import io.micrometer.core.instrument.MeterRegistry;
import io.sealift.agent.config.RegionAgentSettings;
import io.sealift.agent.environment.AgentEnvironment;
import io.sealift.agent.intake.KafkaReporter;
import io.sealift.agent.kms.local.KeyRingLocator;
import io.sealift.agent.monitor.WritabilityMonitor;
import io.sealift.agent.store.StoreAcceptanceTracker;
import io.sealift.agent.store.StoreAcceptanceTracker.Verdict;
import io.sealift.agent.store.StoreException;
import io.sealift.agent.store.StoreIdentityFile;
import io.sealift.agent.store.StoreLocation;
import io.sealift.model.FailureCode;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.AgentMessage.StoreOffered;
import io.sealift.protocol.message.KeyProtection;
import io.sealift.protocol.message.StoreIdentity;
import io.sealift.protocol.message.StoreStatus;
import io.sealift.protocol.message.UntrustedText;
import io.sealift.runtime.file.DataFormat;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.RetryLoop;
import io.sealift.runtime.schedule.RoleRuntime;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers the agent's store with a coordinator. The agent does not register itself or take tasks
 * until the store is accepted. Startup fails if the region already uses a different store.
 */
public final class StoreRegistration implements AutoCloseable {
  private static final Logger LOGGER = LoggerFactory.getLogger(StoreRegistration.class);

  // How often the agent asks the coordinators to accept its store. The interval is short, because a
  // Kafka broker may hold back a response for up to two seconds unless another one follows.
  private static final Duration OFFER_INTERVAL = Duration.ofMillis(500);

  /**
   * How many times the agent asks the coordinators to accept a store that is marked with another
   * cluster's id, before the agent's start fails.
   */
  private static final int MAX_FOREIGN_STORE_OFFERS = 20;

  private final RoleRuntime runtime;
  private final RegionAgentSettings settings;
  private final RegionId region;
  private final KafkaReporter reporter;
  private final StoreLocation location;
  private final OpenedStore openedStore;
  private final WritabilityMonitor writability;

  /**
   * Checks and opens the store. If the store is unusable, notifies the coordinators and then
   * throws.
   */
  public StoreRegistration(
      RegionAgentSettings settings,
      AgentEnvironment environment,
      KafkaReporter reporter,
      MeterRegistry meters)
      throws StoreException {
    this.runtime = environment.runtime();
    this.settings = settings;
    this.region = settings.region();
    this.reporter = reporter;
    this.location = settings.storeLocation(meters);
    try {
      this.openedStore = openWithRetries();
    } catch (StoreException e) {
      // Report the unusable store, unless its data format is unsupported: an agent of an
      // incompatible release must not change the cluster's state.
      if (DataFormat.findFormatException(e).isEmpty()) {
        offer(Optional.empty());
      }
      location.close();
      throw e;
    }
    this.writability = new WritabilityMonitor(settings, openedStore.store());
  }

  private OpenedStore openWithRetries() throws StoreException {
    RetryLoop retries = new RetryLoop(runtime, Backoff.CONNECTION);
    for (boolean isFirst = true; ; isFirst = false) {
      try {
        return OpenedStore.open(runtime.ids(), location, settings);
      } catch (StoreException e) {
        if (isFirst && e.code().isOutage()) {
          LOGGER.atWarn().addKeyValue("reason", e.getMessage()).log("waiting for the store");
        }
        e.awaitRetry(retries);
      }
    }
  }

  public StoreLocation location() {
    return location;
  }

  public WritabilityMonitor writability() {
    return writability;
  }

  public OpenedStore openedStore() {
    return openedStore;
  }

  /** Returns the store's status for the agent's registration, without accessing the store. */
  public StoreStatus status(KeyProtection protection, Optional<String> problem) {
    if (settings.bucket().isEmpty()) {
      return new StoreStatus(
          StoreStatus.Kind.DIRECTORY,
          location.toString(),
          Optional.empty(),
          problem.map(UntrustedText::new),
          writability.problem(),
          Optional.empty());
    }
    return new StoreStatus(
        StoreStatus.Kind.S3,
        location.toString(),
        KeyRingLocator.sharingProblem(
                openedStore.supportsConditionalWrites(),
                protection.kind() == KeyProtection.Kind.VAULT)
            .map(UntrustedText::new),
        problem.map(UntrustedText::new),
        writability.problem(),
        Optional.empty());
  }

  /**
   * Waits until a coordinator has accepted the store. Fails if the journal records a different
   * store for this region. {@code onWaiting} receives status messages for the operator.
   */
  public void awaitAcceptance(StoreAcceptanceTracker acceptance, Consumer<String> onWaiting)
      throws StoreException, InterruptedException {
    StoreIdentityFile identityFile = openedStore.identityFile();
    Verdict verdict = acceptance.verdict();
    for (int offers = 0;
        verdict == Verdict.UNKNOWN
            || (verdict == Verdict.ANOTHER_CLUSTER && offers < MAX_FOREIGN_STORE_OFFERS);
        offers++) {
      offer(Optional.of(identityFile.identity()));
      verdict = acceptance.await(OFFER_INTERVAL);
    }
    if (verdict != Verdict.ACCEPTED) {
      offer(Optional.of(identityFile.identity()));
      throw new StoreException(FailureCode.STORE_FAILED, refusalMessage(verdict));
    }
    // Retry until the store's marker file records the cluster's id, because no task may start
    // before that. The agent serves its hosts meanwhile.
    for (RetryLoop retries = new RetryLoop(runtime, Backoff.CONNECTION); ; retries.pause()) {
      try {
        identityFile.recordCluster(acceptance.identity());
        return;
      } catch (StoreException e) {
        if (!e.code().isOutage() && e.code() != FailureCode.NO_SPACE) {
          throw e;
        }
        onWaiting.accept(String.valueOf(e.getMessage()));
      }
    }
  }

  /** Reports that the agent has lost its store, and returns a one-line reason for the operator. */
  public String reportLoss() {
    offer(Optional.empty());
    return "%s is not region %s's store any more: %s and start the agent again"
        .formatted(location, region, location.advice());
  }

  private void offer(Optional<StoreIdentity> store) {
    reporter.register(new StoreOffered(settings.agentId(), region, store, runtime.instant()));
  }

  private String refusalMessage(Verdict verdict) {
    if (verdict == Verdict.ANOTHER_CLUSTER) {
      return "%s is another cluster's store: give region %s a store of its own"
          .formatted(location, region);
    }
    return ("%s is not region %s's store, but %s: %s and start again;"
            + " if its disk is lost: sealift region accept-store %s")
        .formatted(
            location,
            region,
            isEmpty() ? "an empty one" : "another one",
            location.advice(),
            region);
  }

  /**
   * Whether the store has no snapshots. If the store is unreachable, returns the result from the
   * agent's startup.
   */
  public boolean isEmpty() {
    try {
      return location.isEmpty();
    } catch (StoreException e) {
      return openedStore.wasEmpty();
    }
  }

  @Override
  public void close() {
    location.close();
  }
}
