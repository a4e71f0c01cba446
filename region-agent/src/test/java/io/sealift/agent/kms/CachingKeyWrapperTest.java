package io.sealift.agent.kms;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.sealift.agent.testing.LoneKms;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.FailureCode;
import io.sealift.model.RandomIdSource;
import io.sealift.operations.audit.AuditTrail;
import io.sealift.protocol.message.TaskMessage.KeyAction;
import io.sealift.protocol.message.WrappedKey;
import io.sealift.runtime.schedule.ManualRuntime;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CachingKeyWrapperTest extends KeyWrapperContract {
  private static final KeyAuditContext COPY =
      KeyAuditContext.of("copy-segment", Optional.of(new CopyJobId("j-1")));

  @TempDir Path home;
  private final ManualTime clock = new ManualTime(KmsContract.NOW);
  private final List<String> audit = new ArrayList<>();
  private Kms otherAgent;
  private KeyWrapper keyWrapper;
  private WrappedKey wrapped;

  @BeforeEach
  void open() throws KmsException {
    RandomIdSource ids = new RandomIdSource();
    SimpleMeterRegistry meters = new SimpleMeterRegistry();
    otherAgent = LoneKms.open(home, REGION, clock, ids, new SecureRandom());
    Kms kms =
        new MonitoredKms(
            LoneKms.open(home, REGION, clock, ids, new SecureRandom()),
            REGION,
            new AuditTrail(new AuditTrail.Destinations(audit::add), "a-1", meters, ids, clock),
            meters,
            delay -> {});
    keyWrapper = new CachingKeyWrapper(kms, kms, new ManualRuntime(clock, clock));
    KmsContract.create(otherAgent, KmsContract.KEY, OWNER);
    wrapped = wrapOnce(otherAgent, KmsContract.CUSTOMER, OWNER);
  }

  @Override
  protected KeyWrapper wrapper() {
    return keyWrapper.on(COPY);
  }

  private void unwrap(KeyAuditContext auditContext) throws KmsException {
    keyWrapper.on(auditContext).unwrap(wrapped, CONTEXT).close();
  }

  private static KeyAuditContext download(AccountId account) {
    return new KeyAuditContext(
        "download", Optional.of(account), Optional.empty(), Optional.empty(), Optional.empty());
  }

  @Test
  void eachJobAndEachAccountThatDownloadsHasOneRecord() throws KmsException {
    for (int segment = 0; segment < 10; segment++) {
      unwrap(COPY);
      unwrap(KeyAuditContext.of("commit-target", COPY.job()));
      unwrap(KeyAuditContext.of("copy-segment", Optional.of(new CopyJobId("j-2"))));
      unwrap(download(OWNER));
      unwrap(download(STRANGER));
      clock.advance(Duration.ofMinutes(4));
    }

    assertThat(audit)
        .satisfiesExactly(
            line -> assertThat(line).contains("j-1"),
            line -> assertThat(line).contains("j-2"),
            line -> assertThat(line).contains("owner"),
            line -> assertThat(line).contains("stranger"));
  }

  @Test
  void aKeyIsDroppedFiveMinutesAfterItsLastUse() throws KmsException {
    unwrap(COPY);
    clock.advance(Duration.ofMinutes(5));
    unwrap(COPY);

    assertThat(audit).hasSize(2);
  }

  @ParameterizedTest
  @CsvSource({"DISABLE,KEY_DISABLED", "SCHEDULE_DELETION,KEY_PENDING_DELETION"})
  void aChangeByAnotherAgentStopsTheNextUse(KeyAction action, FailureCode code)
      throws KmsException {
    unwrap(COPY);

    KmsContract.change(otherAgent, action, OWNER);

    assertRefused(code, () -> unwrap(COPY));
    assertThat(audit).last().asString().contains("DENIED", "j-1");
  }

  @Test
  void uncachedCallsAlwaysAskTheKeyService() throws KmsException {
    unwrap(COPY);
    keyWrapper.on(COPY).uncached().unwrap(wrapped, CONTEXT).close();

    assertThat(audit).hasSize(2).allMatch(line -> line.contains("j-1"));
  }
}
