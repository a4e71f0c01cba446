package io.sealift.coordinator.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.sealift.coordinator.account.AccessKeyUseTracker;
import io.sealift.coordinator.account.KafkaRecordAuthenticator;
import io.sealift.coordinator.account.SecretSealer;
import io.sealift.coordinator.audit.RecordedAudits;
import io.sealift.coordinator.decision.EngineDecider;
import io.sealift.coordinator.decision.TestPolicies;
import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.state.AccessScope;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Account.StoredAccessKey;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.CopyJobBuilder;
import io.sealift.coordinator.state.TestRegions;
import io.sealift.coordinator.state.TestSigner;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.RandomIdSource;
import io.sealift.model.RegionId;
import io.sealift.model.RequestToken;
import io.sealift.model.digest.Hashes;
import io.sealift.net.kafka.Topics;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.JobKind;
import io.sealift.protocol.api.JobState;
import io.sealift.protocol.api.KeyPermission;
import io.sealift.protocol.message.JobEventMessage;
import io.sealift.security.signature.KafkaRecordSignature;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Copy requests on Kafka whose signature or whose wish is no good: answered once, never obeyed. */
final class BadRequestRecordTest {
  private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");
  private static final String SECRET = "secret";
  private static final String WRONG =
      "sealift-signature: the access key is unknown or disabled, or the signature is wrong";
  private static final byte[] VALUE =
      ("{\"version\":1,\"requestToken\":\"t-1\",\"region\":\"south\",\"imageId\":\"m-none\","
              + "\"targets\":[{\"region\":\"north\"}]}")
          .getBytes(UTF_8);

  private final ClusterState state =
      TestRegions.state(new RegionId("south"), new RegionId("north"));
  private final RecordedAudits audits = new RecordedAudits(() -> NOW);
  private InputRecordProcessor inputs;
  private SecretSealer sealer;

  @BeforeEach
  void accounts(@TempDir Path directory) throws Exception {
    sealer = SecretSealer.open(directory.resolve("sealing.key"));
    inputs =
        new InputRecordProcessor(
            Topics.DEFAULT,
            new EngineDecider(
                TestPolicies.defaults(Set.of(new RegionId("south"), new RegionId("north"))),
                new RandomIdSource(),
                TestSigner.SIGNER.verifier()),
            new KafkaRecordAuthenticator(
                sealer, Topics.DEFAULT.copyRequests(), new AccessKeyUseTracker()),
            audits.audits(),
            () -> NOW,
            new EngineMetrics(new SimpleMeterRegistry()));
    account("alice", AccountRole.OPERATOR, "ak-alice", true);
    account("watcher", AccountRole.VIEWER, "ak-watcher", true);
    account("gone", AccountRole.OPERATOR, "ak-gone", false);
  }

  private void account(String id, AccountRole role, String keyId, boolean enabled) {
    StoredAccessKey key = new StoredAccessKey(keyId, sealer.seal(keyId, SECRET), enabled);
    Account account = new Account(new AccountId(id), role, List.of(key), NOW);
    state.apply(account.key(), account);
  }

  private static ConsumerRecord<String, byte[]> signed(String keyId, String date, String secret) {
    return signed(keyId, date, secret, VALUE);
  }

  private static ConsumerRecord<String, byte[]> signed(String keyId, byte[] value) {
    return signed(keyId, NOW.toString(), SECRET, value);
  }

  private static ConsumerRecord<String, byte[]> signed(
      String keyId, String date, String secret, byte[] value) {
    ConsumerRecord<String, byte[]> record =
        new ConsumerRecord<>(Topics.DEFAULT.copyRequests(), 0, 7, "t-1", value);
    record.headers().add(KafkaRecordSignature.ACCESS_KEY_ID, keyId.getBytes(UTF_8));
    record.headers().add(KafkaRecordSignature.DATE, date.getBytes(UTF_8));
    record
        .headers()
        .add(
            KafkaRecordSignature.SIGNATURE,
            KafkaRecordSignature.sign(secret, Topics.DEFAULT.copyRequests(), keyId, date, value)
                .getBytes(UTF_8));
    return record;
  }

  private static ConsumerRecord<String, byte[]> good() {
    return signed("ak-alice", NOW.toString(), SECRET);
  }

  private BatchChanges decided(ConsumerRecord<String, byte[]> record) {
    BatchChanges changes = new BatchChanges(state, NOW);
    inputs.decision(record, changes, NOW).action().run();
    assertThat(changes.records()).isEmpty();
    assertThat(changes.tasks()).isEmpty();
    assertThat(changes.events())
        .extracting(JobEventMessage::type)
        .containsExactly("io.sealift.job.refused");
    return changes;
  }

  private void requireDeadLetter(ConsumerRecord<String, byte[]> record, String reason) {
    decided(record);
    List<ProducerRecord<String, byte[]>> letters = inputs.deadLetters();
    assertThat(letters).hasSize(1);
    assertThat(letters.get(0).value())
        .isEqualTo(
            Arrays.copyOf(
                record.value(),
                Math.min(record.value().length, DeadLetterFactory.MAX_VALUE_BYTES)));
    assertThat(letters.get(0).headers().lastHeader("sealift-reason").value())
        .asString(UTF_8)
        .isEqualTo(reason);
    inputs.undo();
  }

  @Test
  void aGoodSignatureLeadsToADecisionAndToNoDeadLetter() {
    BatchChanges changes = decided(good());

    assertThat(changes.events().get(0).toString()).contains("imageId: there is no image");
    assertThat(inputs.deadLetters()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "ak-unknown|2026-03-01T12:00:00Z|secret|" + WRONG,
        "ak-gone|2026-03-01T12:00:00Z|secret|" + WRONG,
        "nobody|2026-03-01T12:00:00Z|nobody|" + WRONG,
        "AK-ALICE|2026-03-01T12:00:00Z|secret|" + WRONG,
        "ak-alice|2026-03-01T12:00:00Z|other|" + WRONG,
        "ak-alice|2026-02-28T11:59:59Z|secret|sealift-date: must be within the last day by this"
            + " server's clock",
        "ak-alice|2026-03-01T12:15:01Z|secret|sealift-date: must be within the last day by this"
            + " server's clock",
        "ak-alice|1970-01-01T00:00:00Z|secret|sealift-date: must be within the last day by this"
            + " server's clock",
        "ak-alice|9999-12-31T23:59:59Z|secret|sealift-date: must be within the last day by this"
            + " server's clock",
        "ak-alice|yesterday|secret|sealift-date: must be a time in UTC like 2026-01-31T12:00:00Z",
        "ak-watcher|2026-03-01T12:00:00Z|secret|sealift-access-key-id: the account is read-only",
      })
  void aSignatureThatIsNoGoodIsADeadLetter(
      String keyId, String date, String secret, String reason) {
    requireDeadLetter(signed(keyId, date, secret), reason);
  }

  @ParameterizedTest
  @CsvSource({
    KafkaRecordSignature.ACCESS_KEY_ID,
    KafkaRecordSignature.DATE,
    KafkaRecordSignature.SIGNATURE
  })
  void aHeaderThatIsMissingEmptyOrThereTwiceIsNamed(String name) {
    String reason = name + ": the record header is missing";
    ConsumerRecord<String, byte[]> without = good();
    without.headers().remove(name);
    requireDeadLetter(without, reason);
    for (byte[] value : new byte[][] {null, {}}) {
      ConsumerRecord<String, byte[]> empty = good();
      empty.headers().remove(name).add(name, value);
      requireDeadLetter(empty, reason);
    }
    ConsumerRecord<String, byte[]> twice = good();
    twice.headers().add(name, twice.headers().lastHeader(name).value());
    requireDeadLetter(twice, reason);
  }

  @Test
  void oddHeadersBesideTheSignatureChangeNothing() {
    ConsumerRecord<String, byte[]> record = good();
    for (int i = 0; i < 10_000; i++) {
      record.headers().add("x-" + i, new byte[] {(byte) 0xff});
    }
    decided(record);
    assertThat(inputs.deadLetters()).isEmpty();
  }

  @Test
  void aRequestIsRecordedOnceItIsDurableAndNotBefore() {
    decided(good());
    assertThat(audits.records()).isEmpty();

    inputs.onAppended();
    inputs.onAppended();

    assertThat(audits.records())
        .singleElement()
        .satisfies(written -> {
          assertThat(written.at("/who/account").asText()).isEqualTo("alice");
          assertThat(written.at("/who/role").asText()).isEqualTo("OPERATOR");
          assertThat(written.at("/what/action").asText())
              .isEqualTo("kafka:" + Topics.DEFAULT.copyRequests());
          assertThat(written.at("/what/requestId").asText()).isEqualTo("sealift.copy-requests-0@7");
          assertThat(written.path("outcome").asText()).isEqualTo("FAILED");
          assertThat(written.path("code").asText()).isEqualTo("NOT_FOUND");
        });
  }

  @Test
  void aWrongSignatureIsRecordedAsDenied() {
    decided(signed("ak-alice", NOW.toString(), "other"));

    inputs.onAppended();

    assertThat(audits.records())
        .singleElement()
        .satisfies(written -> {
          assertThat(written.path("outcome").asText()).isEqualTo("DENIED");
          assertThat(written.at("/who/account").isMissingNode()).isTrue();
          assertThat(written.at("/who/accessKeyId").asText()).isEqualTo("ak-alice");
        });
  }

  @Test
  void aRefusalNamesTheRecordSoThatItsProducerKnowsItAgain() {
    Map<String, Object> data = decided(good()).events().get(0).data();

    assertThat(data)
        .containsEntry("partition", 0)
        .containsEntry("offset", 7L)
        .containsEntry("keySha256", Hashes.sha256Hex("t-1".getBytes(UTF_8)))
        .containsEntry("requestToken", "t-1")
        .containsEntry("account", "alice");
  }

  @Test
  void aTokenThatIsNoneIsNotRepeated() {
    String token = "x".repeat(60_000);
    ConsumerRecord<String, byte[]> record =
        signed("ak-alice", new String(VALUE, UTF_8).replace("t-1", token).getBytes(UTF_8));

    JobEventMessage refused = decided(record).events().get(0);

    assertThat(refused.subject()).isEqualTo("0@7");
    assertThat(refused.toString()).contains("requestToken: ").doesNotContain("xxx");
    assertThat(inputs.deadLetters()).isEmpty();
  }

  @Test
  void aRequestThatTheApiWouldNotTakeIsNotRead() {
    requireDeadLetter(
        signed("ak-alice", new byte[70_000]), "request has 70000 bytes, the limit is 65536");
  }

  @Test
  void aSignatureIsForItsValueAlone() {
    ConsumerRecord<String, byte[]> from = good();
    byte[] other = new String(VALUE, UTF_8).replace("north", "south").getBytes(UTF_8);
    ConsumerRecord<String, byte[]> record =
        new ConsumerRecord<>(Topics.DEFAULT.copyRequests(), 0, 7, "t-1", other);
    from.headers().forEach(header -> record.headers().add(header));
    requireDeadLetter(record, WRONG);
  }

  /** Returns the answer to a cancel of a job that Alice has cancelled before. */
  private JobEventMessage cancelWith(String keyId) {
    CopyJob job =
        CopyJobBuilder.builder()
            .jobId(new CopyJobId("j-1"))
            .account(new AccountId("alice"))
            .kind(JobKind.COPY)
            .state(JobState.CANCELLED)
            .requestToken(new RequestToken("t-1"))
            .sourceSnapshots(List.of())
            .targets(List.of())
            .createdAt(NOW)
            .finishedAt(Optional.of(NOW))
            .build();
    state.apply(job.key(), job);
    BatchChanges changes = new BatchChanges(state, NOW);
    inputs
        .decision(signed(keyId, "{\"version\":1,\"cancel\":\"j-1\"}".getBytes(UTF_8)), changes, NOW)
        .action()
        .run();
    assertThat(changes.events()).hasSize(1);
    return changes.events().get(0);
  }

  @ParameterizedTest
  @CsvSource({
    "alice, OPERATOR, , cancel.accepted",
    "root, ADMINISTRATOR, , cancel.accepted",
    "bob, OPERATOR, , job.refused",
    "alice, VIEWER, , job.refused",
    "alice, OPERATOR, PULL, job.refused",
    "alice, OPERATOR, PUSH, job.refused",
    "root, ADMINISTRATOR, PUSH, job.refused"
  })
  void aCancelHasTheRightsOfRestAndItsAnswerGoesToItsSender(
      String sender, AccountRole role, @Nullable KeyPermission allow, String type) {
    StoredAccessKey key =
        new StoredAccessKey("ak-new", sealer.seal("ak-new", SECRET), true)
            .withScope(
                Optional.ofNullable(allow)
                    .map(only -> new AccessScope(only, List.of(), List.of())));
    Account account = new Account(new AccountId(sender), role, List.of(key), NOW);
    state.apply(account.key(), account);

    JobEventMessage answer = cancelWith(key.id());

    assertThat(answer.type()).isEqualTo("io.sealift." + type);
    assertThat(answer.data())
        .containsEntry("account", sender)
        .doesNotContainEntry("code", "INVALID")
        .containsEntry("offset", 7L);
  }
}
