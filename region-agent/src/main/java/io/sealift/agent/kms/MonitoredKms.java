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
import io.sealift.operations.audit.AuditTrail;
import io.sealift.protocol.audit.AuditEntry;
import io.sealift.protocol.audit.AuditEntry.Outcome;
import io.sealift.protocol.audit.AuditEntry.UsedKey;
import io.sealift.protocol.audit.AuditEntry.What;
import io.sealift.protocol.audit.AuditEntry.Who;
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
  private static final Set<FailureCode> DENIAL_CODES =
      EnumSet.of(
          FailureCode.KEY_FOREIGN, FailureCode.KEY_DISABLED, FailureCode.KEY_PENDING_DELETION);

  private final Kms delegate;
  private final RegionId region;
  private final AuditTrail auditTrail;
  private final KeyAuditContext auditContext;

  private final MeterRegistry meters;
  private final Sleeper sleeper;

  /** Sleeps before a failed key service call is retried. An interrupt ends the wait early. */
  @FunctionalInterface
  public interface Sleeper {
    void await(int failedCalls) throws InterruptedException;
  }

  private interface Call<T> {
    T run() throws KmsException;
  }

  /**
   * Decorates {@code delegate}, the key service of {@code region}. Audit records show the purpose
   * "unknown" unless {@link #on} supplies one.
   */
  public MonitoredKms(
      Kms delegate, RegionId region, AuditTrail auditTrail, MeterRegistry meters, Sleeper sleeper) {
    this(
        delegate,
        region,
        auditTrail,
        KeyAuditContext.of("unknown", Optional.empty()),
        meters,
        sleeper);
    // Register each timer at zero, or monitoring would miss its first increase.
    for (String operation : List.of("generate", "unwrap", "change", "list")) {
      OUTCOMES.forEach(outcome ->
          meters.timer(MetricNames.KMS_CALLS, "operation", operation, "outcome", outcome));
    }
  }

  private MonitoredKms(
      Kms delegate,
      RegionId region,
      AuditTrail auditTrail,
      KeyAuditContext auditContext,
      MeterRegistry meters,
      Sleeper sleeper) {
    this.delegate = delegate;
    this.region = region;
    this.auditTrail = auditTrail;
    this.auditContext = auditContext;
    this.meters = meters;
    this.sleeper = sleeper;
  }

  @Override
  public Kms on(KeyAuditContext newContext) {
    return new MonitoredKms(delegate, region, auditTrail, newContext, meters, sleeper);
  }

  /** The parts of an audit record that are known before the call. */
  private record KeyUsage(
      String action, String keyId, Optional<AccountId> account, String resource) {}

  @Override
  public GeneratedDataKey generateDataKey(
      KeyReference key, AccountId caller, EncryptionContext context) throws KmsException {
    return callWithAudit(
        keyUsage("generate", key, caller, context),
        "generate",
        () -> delegate.generateDataKey(key, caller, context),
        dataKey -> dataKey.wrapped().keyId());
  }

  private static KeyUsage keyUsage(
      String action, KeyReference key, AccountId caller, EncryptionContext context) {
    return new KeyUsage(action, key.toString(), Optional.of(caller), context.resource());
  }

  @Override
  public DataKey unwrap(WrappedKey wrapped, EncryptionContext context) throws KmsException {
    return callWithAudit(
        new KeyUsage("unwrap", wrapped.keyId().value(), auditContext.account(), context.resource()),
        "unwrap",
        () -> delegate.unwrap(wrapped, context),
        dataKey -> wrapped.keyId());
  }

  @Override
  public KeyDescription change(TaskMessage.ChangeKey task) throws KmsException {
    String action = task.action().name().toLowerCase(Locale.ROOT).replace('_', '-');
    return callWithAudit(
        new KeyUsage(action, task.keyId().value(), Optional.of(task.account()), ""),
        "change",
        () -> delegate.change(task),
        KeyDescription::keyId);
  }

  @Override
  public void confirm(WrappedKey wrapped, EncryptionContext context) throws KmsException {
    delegate.confirm(wrapped, context);
  }

  @Override
  public boolean isUsable(KeyId keyId, int version) {
    return delegate.isUsable(keyId, version);
  }

  @Override
  public List<KeyDescription> list() throws KmsException {
    return callWithRetry("list", delegate::list);
  }

  private <T> T callWithAudit(
      KeyUsage usage, String operation, Call<T> call, Function<T, KeyId> usedKey)
      throws KmsException {
    try {
      T result = callWithRetry(operation, call);
      audit(usage, usedKey.apply(result).value(), Outcome.ACCEPTED, Optional.empty());
      return result;
    } catch (KmsException e) {
      Outcome outcome = DENIAL_CODES.contains(e.code()) ? Outcome.DENIED : Outcome.FAILED;
      audit(usage, usage.keyId(), outcome, Optional.of(e.code().name()));
      throw e;
    }
  }

  private <T> T callWithRetry(String operation, Call<T> call) throws KmsException {

    for (int callCount = 1; ; callCount++) {
      try {
        return callWithTimer(operation, call);
      } catch (KmsException e) {
        if (!e.code().retryable()
            || e.isOutage()
            || callCount == MAX_CALLS
            || !sleepBeforeRetry(callCount)) {
          throw e;
        }
        LOGGER
            .atWarn()
            .addKeyValue("failureCode", e.code())
            .addKeyValue("calls", callCount)
            .log("key service call failed");
      }
    }
  }

  private <T> T callWithTimer(String operation, Call<T> call) throws KmsException {
    Timer.Sample sample = Timer.start(meters);
    String outcome = "defect";
    try {
      T result = call.run();
      outcome = "ok";
      return result;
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
  private boolean sleepBeforeRetry(int failedCalls) {
    try {
      sleeper.await(failedCalls);
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private void audit(KeyUsage usage, String keyId, Outcome outcome, Optional<String> code) {
    auditTrail.record(
        new AuditEntry(
            Who.of(usage.account().map(AccountId::value)),
            new What(
                "key:" + usage.action(),
                Optional.empty(),
                false,
                Optional.of(auditContext.purpose()),
                Optional.empty(),
                auditContext.trace().map(TraceParent::traceId),
                auditContext.job().map(CopyJobId::value),
                auditContext.taskId(),
                usage.resource().isEmpty() ? List.of() : List.of(usage.resource()),
                List.of(region.value()),
                Optional.empty()),
            List.of(new UsedKey(keyId, Optional.of(region.value()))),
            outcome,
            code,
            Optional.empty()));
  }
}
