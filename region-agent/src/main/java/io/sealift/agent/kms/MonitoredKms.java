package io.sealift.agent.kms;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.sealift.agent.envelope.DataKey;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.FailureCode;
import io.sealift.model.KeyId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.model.TraceParent;
import io.sealift.operations.audit.AuditEntry;
import io.sealift.operations.audit.AuditEntry.Outcome;
import io.sealift.operations.audit.AuditEntry.UsedKey;
import io.sealift.operations.audit.AuditEntry.What;
import io.sealift.operations.audit.AuditEntry.Who;
import io.sealift.operations.audit.AuditTrail;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.message.WrappedKey;
import io.sealift.runtime.telemetry.MetricNames;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A decorator that retries, measures and audits the calls of another key service. Thread-safe if
 * the delegate is.
 *
 * <p>A call is retried if the key service does not answer, but not after a refusal, nor during an
 * outage of Vault or the bucket. Each use and each change of a key has one audit record, written
 * before the caller gets the result. Listing keys is not recorded.
 */
public final class MonitoredKms implements Kms {
  private static final Logger LOGGER = LoggerFactory.getLogger(MonitoredKms.class);
  private static final int MAX_CALLS = 5;
  private static final List<String> OUTCOMES =
      List.of(
          "ok",
          "defect",
          "internal",
          "key_service_unavailable",
          "key_not_found",
          "key_foreign",
          "key_disabled",
          "key_pending_deletion");
  private static final Set<FailureCode> DENIALS =
      EnumSet.of(
          FailureCode.KEY_FOREIGN, FailureCode.KEY_DISABLED, FailureCode.KEY_PENDING_DELETION);

  private final Kms kms;
  private final RegionId region;
  private final AuditTrail trail;
  private final KeyAuditContext work;

  private final MeterRegistry meters;
  private final Sleeper pause;

  /** Sleeps before a failed key service call is retried. An interrupt ends the wait early. */
  @FunctionalInterface
  public interface Sleeper {
    void await(int failedCalls) throws InterruptedException;
  }

  private interface Call<T> {
    T run() throws KmsException;
  }

  /**
   * Decorates {@code kms}, the key service of {@code region}. Audit records show the purpose
   * "unknown" unless {@link #on} supplies one.
   */
  public MonitoredKms(
      Kms kms, RegionId region, AuditTrail trail, MeterRegistry meters, Sleeper pause) {
    this(kms, region, trail, KeyAuditContext.of("unknown", Optional.empty()), meters, pause);
    // Register each timer at zero, or monitoring would miss its first increase.
    for (String operation : List.of("generate", "unwrap", "change", "list")) {
      OUTCOMES.forEach(
          outcome ->
              meters.timer(MetricNames.KMS_CALLS, "operation", operation, "outcome", outcome));
    }
  }

  private MonitoredKms(
      Kms kms,
      RegionId region,
      AuditTrail trail,
      KeyAuditContext work,
      MeterRegistry meters,
      Sleeper pause) {
    this.kms = kms;
    this.region = region;
    this.trail = trail;
    this.work = work;
    this.meters = meters;
    this.pause = pause;
  }

  @Override
  public Kms on(KeyAuditContext other) {
    return new MonitoredKms(kms, region, trail, other, meters, pause);
  }

  /** The parts of an audit record that are known before the call. */
  private record KeyUsage(
      String action, String keyId, Optional<AccountId> account, String resource) {}

  @Override
  public GeneratedDataKey generateDataKey(
      KeyReference key, AccountId caller, EncryptionContext context) throws KmsException {
    return recorded(
        use("generate", key, caller, context),
        "generate",
        () -> kms.generateDataKey(key, caller, context),
        pair -> pair.wrapped().keyId());
  }

  private static KeyUsage use(
      String action, KeyReference key, AccountId caller, EncryptionContext context) {
    return new KeyUsage(action, key.toString(), Optional.of(caller), context.resource());
  }

  @Override
  public DataKey unwrap(WrappedKey wrapped, EncryptionContext context) throws KmsException {
    return recorded(
        new KeyUsage("unwrap", wrapped.keyId().value(), work.account(), context.resource()),
        "unwrap",
        () -> kms.unwrap(wrapped, context),
        opened -> wrapped.keyId());
  }

  @Override
  public KeyDescription change(TaskMessage.ChangeKey task) throws KmsException {
    String action = task.action().name().toLowerCase(Locale.ROOT).replace('_', '-');
    return recorded(
        new KeyUsage(action, task.keyId().value(), Optional.of(task.account()), ""),
        "change",
        () -> kms.change(task),
        KeyDescription::keyId);
  }

  @Override
  public void confirm(WrappedKey wrapped, EncryptionContext context) throws KmsException {
    kms.confirm(wrapped, context);
  }

  @Override
  public boolean isUsable(KeyId keyId, int version) {
    return kms.isUsable(keyId, version);
  }

  @Override
  public List<KeyDescription> list() throws KmsException {
    return repeated("list", kms::list);
  }

  private <T> T recorded(KeyUsage use, String operation, Call<T> call, Function<T, KeyId> usedKey)
      throws KmsException {
    try {
      T answer = repeated(operation, call);
      record(use, usedKey.apply(answer).value(), Outcome.ACCEPTED, Optional.empty());
      return answer;
    } catch (KmsException e) {
      Outcome outcome = DENIALS.contains(e.code()) ? Outcome.DENIED : Outcome.FAILED;
      record(use, use.keyId(), outcome, Optional.of(e.code().name()));
      throw e;
    }
  }

  private <T> T repeated(String operation, Call<T> call) throws KmsException {

    for (int made = 1; ; made++) {
      try {
        return timed(operation, call);
      } catch (KmsException e) {
        if (!e.code().retryable() || e.isOutage() || made == MAX_CALLS || !waited(made)) {
          throw e;
        }
        LOGGER
            .atWarn()
            .addKeyValue("failureCode", e.code())
            .addKeyValue("calls", made)
            .log("key service call failed");
      }
    }
  }

  private <T> T timed(String operation, Call<T> call) throws KmsException {
    Timer.Sample sample = Timer.start(meters);
    String outcome = "defect";
    try {
      T answer = call.run();
      outcome = "ok";
      return answer;
    } catch (KmsException e) {
      outcome = e.code().name().toLowerCase(Locale.ROOT);
      throw e;
    } finally {
      sample.stop(meters.timer(MetricNames.KMS_CALLS, "operation", operation, "outcome", outcome));
    }
  }

  /**
   * Waits before the next call. Returns false if the wait was interrupted. The call then fails with
   * its last error.
   */
  private boolean waited(int failedCalls) {
    try {
      pause.await(failedCalls);
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private void record(KeyUsage use, String keyId, Outcome outcome, Optional<String> code) {
    trail.record(
        new AuditEntry(
            Who.of(use.account().map(AccountId::value)),
            new What(
                "key:" + use.action(),
                Optional.of(work.purpose()),
                Optional.empty(),
                work.trace().map(TraceParent::traceId),
                work.job().map(CopyJobId::value),
                work.taskId(),
                use.resource().isEmpty() ? List.of() : List.of(use.resource()),
                List.of(region.value()),
                Optional.empty()),
            List.of(new UsedKey(keyId, Optional.of(region.value()))),
            outcome,
            code,
            Optional.empty()));
  }
}
