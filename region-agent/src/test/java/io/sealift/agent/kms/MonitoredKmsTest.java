package io.sealift.agent.kms;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.sealift.agent.testing.LoneKms;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.FailureCode;
import io.sealift.model.KeyReference;
import io.sealift.model.RandomIdSource;
import io.sealift.model.TraceParent;
import io.sealift.operations.audit.AuditTrail;
import io.sealift.runtime.json.StrictJson;
import io.sealift.runtime.telemetry.MetricNames;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the contract through a key service that fails twice before each first answer, and looks at
 * the records and the metrics.
 */
@Tag("gate")
class MonitoredKmsTest extends KmsContract {
  private static final KeyAuditContext WORK =
      new KeyAuditContext(
          "prepare-target",
          Optional.of(OWNER),
          Optional.of(new CopyJobId("j-1")),
          Optional.of("task-1"),
          TraceParent.parse("00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01"));

  @TempDir Path home;
  private final List<String> lines = new ArrayList<>();

  private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
  private final List<Integer> pauses = new ArrayList<>();

  @Override
  protected Kms kms() {
    return monitored(failing(FailureCode.KEY_SERVICE_UNAVAILABLE, 2));
  }

  private FailingKms failing(FailureCode code, int failures) {
    try {
      Kms local =
          LoneKms.open(home, REGION, new ManualTime(NOW), new RandomIdSource(), new SecureRandom());
      return new FailingKms(local, code, failures);
    } catch (KmsException e) {
      throw new AssertionError(e);
    }
  }

  private Kms monitored(Kms kms) {
    return monitored(kms, pauses::add);
  }

  private Kms monitored(Kms kms, MonitoredKms.Sleeper pause) {
    AuditTrail trail =
        new AuditTrail(
            new AuditTrail.Destinations(lines::add),
            "a-1",
            meters,
            new RandomIdSource(),
            () -> NOW);
    return new MonitoredKms(kms, REGION, trail, meters, pause);
  }

  private List<JsonNode> records() {
    List<JsonNode> records = new ArrayList<>();
    for (String line : lines) {
      try {
        records.add(StrictJson.mapper().readTree(line));
      } catch (IOException e) {
        throw new AssertionError(e);
      }
    }
    return records;
  }

  @Test
  void eachUseOfAKeyIsOneRecordWithItsPurpose() throws KmsException {
    Kms kms = kms();
    create(kms, KEY, OWNER);
    lines.clear();

    Kms working = kms.on(WORK);
    try (GeneratedDataKey dataKey = working.generateDataKey(CUSTOMER, OWNER, CONTEXT)) {
      working.unwrap(dataKey.wrapped(), CONTEXT).close();
    }

    assertThat(records())
        .extracting(written -> written.at("/what/action").asText())
        .containsExactly("key:generate", "key:unwrap");
    assertThat(records())
        .allSatisfy(written -> {
          assertThat(written.at("/what/purpose").asText()).isEqualTo("prepare-target");
          assertThat(written.at("/what/jobId").asText()).isEqualTo("j-1");
          assertThat(written.at("/what/taskId").asText()).isEqualTo("task-1");
          assertThat(written.at("/what/traceId").asText())
              .isEqualTo("4bf92f3577b34da6a3ce929d0e0e4736");
          assertThat(written.at("/what/regions/0").asText()).isEqualTo(REGION.value());
          assertThat(written.at("/what/resources/0").asText()).isEqualTo(CONTEXT.resource());
          assertThat(written.at("/who/account").asText()).isEqualTo(OWNER.value());
          assertThat(written.at("/keys/0/keyId").asText()).isEqualTo(KEY.value());
          assertThat(written.at("/keys/0/region").asText()).isEqualTo(REGION.value());
          assertThat(written.path("outcome").asText()).isEqualTo("ACCEPTED");
        });
  }

  @Test
  void aForeignKeyIsRecordedAsDenied() throws KmsException {
    Kms kms = kms();
    create(kms, KEY, OWNER);
    lines.clear();

    assertRefused(
        FailureCode.KEY_FOREIGN,
        () -> kms.on(WORK).generateDataKey(CUSTOMER, new AccountId("other"), CONTEXT));

    JsonNode written = records().get(0);
    assertThat(lines).hasSize(1);
    assertThat(written.path("outcome").asText()).isEqualTo("DENIED");
    assertThat(written.path("code").asText()).isEqualTo("KEY_FOREIGN");
    assertThat(written.at("/who/account").asText()).isEqualTo("other");
    assertThat(written.at("/keys/0/keyId").asText()).isEqualTo(KEY.value());
  }

  @Test
  void aKeyServiceThatDoesNotAnswerIsRecordedAsFailed() {
    Kms silent = monitored(failing(FailureCode.KEY_SERVICE_UNAVAILABLE, 100));

    assertRefused(
        FailureCode.KEY_SERVICE_UNAVAILABLE,
        () -> silent.generateDataKey(CUSTOMER, OWNER, CONTEXT));

    assertThat(records().get(0).path("outcome").asText()).isEqualTo("FAILED");
  }

  @Test
  void listingKeysUsesNone() throws KmsException {
    assertThat(kms().list()).hasSize(2);

    assertThat(lines).isEmpty();
  }

  @Test
  void aCallThatGotNoAnswerIsMadeAgainAfterAGrowingPause() throws KmsException {
    FailingKms failing = failing(FailureCode.KEY_SERVICE_UNAVAILABLE, 3);

    assertThat(monitored(failing).list()).hasSize(2);

    assertThat(failing.calls()).isEqualTo(4);
    assertThat(pauses).containsExactly(1, 2, 3);
  }

  @Test
  void callsEndWithTheirBudget() {
    FailingKms failing = failing(FailureCode.KEY_SERVICE_UNAVAILABLE, 100);

    assertRefused(FailureCode.KEY_SERVICE_UNAVAILABLE, () -> monitored(failing).list());

    assertThat(failing.calls()).isEqualTo(5);
  }

  @Test
  void aRefusalIsNotAskedAgain() {
    FailingKms failing = failing(FailureCode.KEY_DISABLED, 100);

    assertRefused(FailureCode.KEY_DISABLED, () -> monitored(failing).list());

    assertThat(failing.calls()).isEqualTo(1);
  }

  @Test
  void anInterruptEndsTheCallAndIsKept() {
    FailingKms failing = failing(FailureCode.KEY_SERVICE_UNAVAILABLE, 100);
    Kms interrupted =
        monitored(
            failing,
            duration -> {
              throw new InterruptedException();
            });

    assertRefused(FailureCode.KEY_SERVICE_UNAVAILABLE, interrupted::list);

    assertThat(Thread.interrupted()).isTrue();
    assertThat(failing.calls()).isEqualTo(1);
  }

  @Test
  void callsAreTimedByOperationAndOutcome() throws KmsException {
    Kms kms = kms();
    wrapOnce(kms, KeyReference.DEFAULT, OWNER);
    assertRefused(FailureCode.KEY_NOT_FOUND, () -> kms.generateDataKey(CUSTOMER, OWNER, CONTEXT));

    assertThat(count("ok")).isEqualTo(1);
    assertThat(count("key_not_found")).isEqualTo(1);
  }

  private long count(String outcome) {
    return meters
        .get(MetricNames.KMS_CALLS)
        .tags("operation", "generate", "outcome", outcome)
        .timer()
        .count();
  }
}
