package io.sealift.coordinator.api.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.sealift.coordinator.api.ApiFixture;
import io.sealift.coordinator.api.ApiFixture.Reply;
import io.sealift.coordinator.api.FakeJournal;
import io.sealift.operations.audit.AuditSettings;
import io.sealift.operations.audit.AuditTrail;
import io.sealift.protocol.audit.AuditEntry;
import io.sealift.protocol.audit.AuditEntry.Outcome;
import io.sealift.protocol.audit.AuditEntry.UsedKey;
import io.sealift.protocol.audit.AuditEntry.What;
import io.sealift.protocol.audit.AuditEntry.Who;
import io.sealift.runtime.schedule.ManualRuntime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reading the audit log that a real audit log has written. */
final class AuditRouteTest {
  @TempDir private Path directory;
  private ApiFixture api;

  @BeforeEach
  void start() throws Exception {
    api = new ApiFixture(directory);
  }

  @AfterEach
  void stop() {
    api.close();
  }

  /** Three records, r-1 the oldest. */
  private void writeThree() throws Exception {
    AtomicInteger number = new AtomicInteger();
    try (AuditTrail trail =
        AuditTrail.open(
            new AuditSettings(
                Optional.of(ApiFixture.auditFile(directory)),
                AuditSettings.IN_LOG.size(),
                AuditSettings.IN_LOG.maxRotatedFiles()),
            "coordinator-1",
            new SimpleMeterRegistry(),
            new ManualRuntime(() -> FakeJournal.NOW.plusSeconds(number.get()))
                .withIds(() -> "r-" + number.incrementAndGet()))) {
      trail.record(entry("alice", "POST /v1/jobs", "key-a", Outcome.ACCEPTED));
      trail.record(entry("bob", "ecs:CopyImage", "key-b", Outcome.DENIED));
      trail.record(entry("alice", "POST /v1/keys", "key-c", Outcome.FAILED));
    }
  }

  private static AuditEntry entry(String account, String action, String keyId, Outcome outcome) {
    return new AuditEntry(
        new Who(
            Optional.of(account),
            Optional.of("OPERATOR"),
            Optional.of("ak-" + account),
            Optional.of("192.0.2.7")),
        new What(
            action,
            Optional.empty(),
            false,
            Optional.empty(),
            Optional.of("request-1"),
            Optional.of("0af7651916cd43dd8448eb211c80319c"),
            Optional.of("j-1"),
            Optional.empty(),
            List.of("img-1"),
            List.of("east"),
            Optional.empty()),
        List.of(new UsedKey(keyId, Optional.of("east"))),
        outcome,
        outcome == Outcome.ACCEPTED ? Optional.empty() : Optional.of("FORBIDDEN"),
        Optional.empty());
  }

  private Reply ask(String query) throws Exception {
    return api.get(ApiFixture.ADMIN_KEY, "/v1/audit" + query);
  }

  private static List<String> ids(Reply reply) {
    assertThat(reply.status()).as(reply.text()).isEqualTo(200);
    return reply.json().path("records").findValuesAsText("id");
  }

  @Test
  void theNewestRecordIsFirstAndWholeAsItWasWritten() throws Exception {
    writeThree();
    Reply reply = ask("");

    assertThat(ids(reply)).containsExactly("r-3", "r-2", "r-1");
    JsonNode denied = reply.json().path("records").get(1);
    assertThat(denied.path("time").asText()).isEqualTo(FakeJournal.NOW.plusSeconds(1).toString());
    assertThat(denied.path("recordedBy").asText()).isEqualTo("coordinator-1");
    assertThat(denied.at("/who/account").asText()).isEqualTo("bob");
    assertThat(denied.at("/what/action").asText()).isEqualTo("ecs:CopyImage");
    assertThat(denied.at("/keys/0/keyId").asText()).isEqualTo("key-b");
    assertThat(denied.path("code").asText()).isEqualTo("FORBIDDEN");
    assertThat(reply.json().has("next")).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "?outcome=DENIED, r-2",
    "?search=KEY-C, r-3",
    "?search=alice, r-3 r-1",
    "?search=alice&outcome=ACCEPTED, r-1",
    "?before=r-2, r-1",
    "?search=nobody, ''",
  })
  void onlyWhatIsAskedForIsShown(String query, String expected) throws Exception {
    writeThree();
    assertThat(String.join(" ", ids(ask(query)))).isEqualTo(expected);
  }

  @Test
  void whatHasNoRoomIsAskedForNext() throws Exception {
    writeThree();
    Reply first = ask("?limit=2");
    assertThat(ids(first)).containsExactly("r-3", "r-2");

    assertThat(ids(ask("?limit=2&before=" + first.json().path("next").asText())))
        .containsExactly("r-1");
  }

  @ParameterizedTest
  @CsvSource({
    "?outcome=denied, 'outcome: must be one of ACCEPTED, DENIED, FAILED'",
    "?limit=0, 'limit: must be 1 to 1000, not 0'",
    "?limit=1001, 'limit: must be 1 to 1000, not 1001'",
  })
  void whatCannotBeAskedIsNamed(String query, String message) throws Exception {
    Reply reply = ask(query);
    assertThat(reply.status()).isEqualTo(400);
    assertThat(reply.message()).isEqualTo(message);
  }

  @Test
  void onlyAdministratorsReadIt() throws Exception {
    writeThree();
    Reply reply = api.get("/v1/audit");
    assertThat(reply.status()).isEqualTo(403);
    assertThat(reply.text()).doesNotContain("r-1");
  }

  @Test
  void nothingWasRecordedYet() throws Exception {
    assertThat(ids(ask(""))).isEmpty();
  }

  @Test
  void aFileThatCannotBeReadIsToldWithoutItsPath() throws Exception {
    Files.createDirectory(ApiFixture.auditFile(directory));
    Reply reply = ask("");
    assertThat(reply.status()).isEqualTo(500);
    assertThat(reply.message()).isEqualTo("log.audit-file: cannot be read");
  }
}
