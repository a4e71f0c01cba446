package io.sealift.agent.monitor;

import io.sealift.agent.config.RegionAgentSettings;
import io.sealift.agent.kms.KmsException;
import io.sealift.agent.kms.local.KeyDirectiveTracker;
import io.sealift.agent.kms.local.KeyRingLocator;
import io.sealift.agent.kms.local.RegionKeyRing;
import io.sealift.model.FailureCode;
import io.sealift.protocol.message.DirectiveMessage.KeyRingAccepted;
import io.sealift.protocol.message.KeyProtection;
import io.sealift.protocol.message.KeyRingDifferences;
import io.sealift.protocol.message.ReportMessage.KeyRingChecked;
import io.sealift.protocol.message.UntrustedText;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.RetryLoop;
import io.sealift.runtime.schedule.RoleRuntime;
import io.sealift.runtime.schedule.Worker;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the agent's key ring with the journal, at the start and then every two seconds, and
 * reports the differences. If the region's key ring is missing, startup fails, while a running
 * agent waits for the ring to return. During an outage of Vault or the bucket, the agent always
 * waits, even at startup.
 *
 * <p>Used first by the startup thread, then by the monitor's background thread. Any thread may call
 * {@link #protection}.
 */
public final class KeyRingMonitor implements AutoCloseable {
  private static final Logger LOGGER = LoggerFactory.getLogger(KeyRingMonitor.class);
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);

  // The interval for re-sending the key ring report until a coordinator accepts the ring. It is
  // short because a Kafka broker may delay a response until the next one is ready.
  private static final Duration OFFER_INTERVAL = Duration.ofMillis(500);

  /**
   * The number of checks after which an unchanged, healthy key ring is reported again, because the
   * journal may have been lost.
   */
  private static final int CHECKS_PER_REPORT = 15;

  private final RoleRuntime runtime;
  private final RegionAgentSettings settings;
  private final RegionKeyRing ring;
  private final KeyDirectiveTracker keyDirectives;
  private final Consumer<KeyRingChecked> reporter;
  private final BooleanSupplier storeIsEmpty;
  private final Worker timer;
  private Optional<String> loggedProblem = Optional.empty();
  private @Nullable KeyRingChecked lastReport;
  private long checkCount;
  private volatile KeyProtection.Kind kind;
  private volatile Optional<String> outage = Optional.empty();

  public KeyRingMonitor(
      RegionAgentSettings settings,
      RegionKeyRing ring,
      KeyDirectiveTracker keyDirectives,
      Consumer<KeyRingChecked> reporter,
      BooleanSupplier storeIsEmpty,
      RoleRuntime runtime) {
    this.runtime = runtime;
    this.timer = runtime.worker("key-ring");
    this.settings = settings;
    this.kind = settings.keys().kind();
    this.ring = ring;
    this.keyDirectives = keyDirectives;
    this.reporter = reporter;
    this.storeIsEmpty = storeIsEmpty;
  }

  /**
   * Waits until a coordinator has confirmed that the key ring belongs to this region, then starts
   * the periodic checks. Call this after a coordinator has accepted the store, so that all
   * directives about the key ring have arrived.
   *
   * @throws KmsException if the directory does not hold the region's ring
   */
  public void start() throws KmsException, InterruptedException {
    while (true) {
      boolean isRingAccepted = keyDirectives.ring().ringId().isPresent();
      KeyRingChecked report = checkWithRetries();
      send(report);
      if (report.problem().isPresent()) {
        throw new KmsException(FailureCode.KEY_SERVICE_UNAVAILABLE, report.problem().get().text());
      }
      if (isRingAccepted) {
        break;
      }
      var _ = runtime.awaitDone(keyDirectives.ringDecision(), OFFER_INTERVAL);
    }
    timer.repeat(CHECK_INTERVAL, CHECK_INTERVAL, this::checkAndReport);
  }

  private KeyRingChecked checkWithRetries() throws InterruptedException {
    for (RetryLoop retries = new RetryLoop(runtime, Backoff.KEY_SERVICE); ; retries.pause()) {
      try {
        KeyRingChecked report = check(true);
        updateOutage(Optional.empty());
        return report;
      } catch (KmsException e) {
        updateOutage(Optional.ofNullable(e.getMessage()));
      }
    }
  }

  /** Returns how the key ring is protected, and the current outage, if any. Never blocks. */
  public KeyProtection protection() {
    return new KeyProtection(kind, outage.map(UntrustedText::new));
  }

  private void updateOutage(Optional<String> newOutage) {
    if (!newOutage.equals(outage)) {
      newOutage.ifPresentOrElse(
          reason ->
              LOGGER
                  .atWarn()
                  .addKeyValue("region", settings.region())
                  .addKeyValue("reason", reason)
                  .log("waiting for the region's keys"),
          () ->
              LOGGER
                  .atInfo()
                  .addKeyValue("region", settings.region())
                  .log("the wait for the region's keys has ended"));
      outage = newOutage;
    }
  }

  private void checkAndReport() {
    kind = settings.keys().kind();
    updateOutage(ring.masterKeyProblem());
    try {
      reportIfDue(check(false));
    } catch (KmsException e) {
      // Log only at debug level, because the status of the store or of Vault already shows the
      // outage.
      LOGGER.atDebug().addKeyValue("reason", e.getMessage()).log("key ring cannot be checked");
    }
  }

  private void reportIfDue(KeyRingChecked report) {
    KeyRingAccepted accepted = keyDirectives.ring();
    Optional<String> problem =
        report
            .problem()
            .map(UntrustedText::text)
            .or(() ->
                report
                    .ring()
                    .filter(differences -> !differences.missing().isEmpty())
                    .map(differences -> "it lacks keys or versions that the journal knows"));
    checkCount++;
    if (problem.isPresent()
        || !report.equals(lastReport)
        || !accepted.inOrder()
        || accepted.ringId().isEmpty()
        || checkCount % CHECKS_PER_REPORT == 0) {
      send(report);
      lastReport = report;
    }
    if (!problem.equals(loggedProblem)) {
      problem.ifPresentOrElse(
          reason ->
              LOGGER
                  .atError()
                  .addKeyValue("region", settings.region())
                  .addKeyValue("reason", reason)
                  .log("key ring is missing or outdated"),
          () ->
              LOGGER.atInfo().addKeyValue("region", settings.region()).log("key ring is in order"));
      loggedProblem = problem;
    }
  }

  /**
   * Sends the key ring report, with a flag for whether the store has snapshots. The store is
   * queried here instead of at every check, to save S3 requests.
   */
  private void send(KeyRingChecked report) {
    reporter.accept(report.withHasSnapshots(!storeIsEmpty.getAsBoolean()));
  }

  /**
   * Compares the key ring with the journal, and returns the report for the coordinator. First
   * creates a missing ring if {@link #mayCreate} allows it. A missing or wrong ring is described in
   * the report; only an outage of Vault or the bucket throws.
   */
  private KeyRingChecked check(boolean starting) throws KmsException {
    KeyRingAccepted accepted = keyDirectives.ring();
    Optional<KeyRingDifferences> ringDifferences = Optional.empty();
    Optional<String> problem = Optional.empty();
    Optional<String> signer = Optional.empty();
    try {
      if (starting) {
        ring.migrateToBucket();
      }
      if (!ring.exists() && mayCreate(accepted)) {
        ring.create(runtime.ids());
      }
      if (ring.exists()) {
        KeyRingDifferences differences = ring.check();
        ringDifferences = Optional.of(differences);
        signer = Optional.of(ring.backupSigner());
        if (accepted.ringId().filter(id -> !id.equals(differences.ringId())).isPresent()) {
          problem = Optional.of(withAdvice("%s holds another key ring than region %s's"));
        }
      } else if (KeyRingLocator.cameFromBucket(settings.storeDirectory())
          && !ring.locator().isInBucket()) {
        problem =
            Optional.of(
                "the key ring came from a bucket: move the files in %s/keys to %s"
                    .formatted(settings.storeDirectory(), ring.locator()));
      } else {
        problem =
            Optional.of(withAdvice("there is no key ring in %s, but region %s needs its keys"));
      }
    } catch (KmsException e) {
      if (e.isOutage()) {
        throw e;
      }
      problem = Optional.of(String.valueOf(e.getMessage()));
    }
    return new KeyRingChecked(
        settings.agentId(),
        settings.region(),
        accepted.givenUpAt(),
        ringDifferences,
        problem.map(UntrustedText::new),
        starting && problem.isPresent(),
        signer,
        false);
  }

  /**
   * Whether a new key ring may be created. The region must have none yet. Its store must also be
   * empty, because a new ring cannot decrypt existing snapshots, unless an administrator has
   * declared the old ring lost.
   */
  private boolean mayCreate(KeyRingAccepted accepted) {
    return accepted.ringId().isEmpty()
        && (accepted.givenUpAt().isPresent() || storeIsEmpty.getAsBoolean());
  }

  private String withAdvice(String problemFormat) throws KmsException {
    return problemFormat.formatted(ring.locator(), settings.region())
        + (ring.locator().isInBucket() ? ": put" : ": mount")
        + " the region's key ring there, or restore it from a backup; if it is lost:"
        + " sealift region accept-key-ring "
        + settings.region();
  }

  @Override
  public void close() {
    timer.close();
  }
}
