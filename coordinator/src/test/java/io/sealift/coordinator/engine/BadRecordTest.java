package io.sealift.coordinator.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.sealift.coordinator.audit.RecordedAudits;
import io.sealift.coordinator.decision.EngineDecider;
import io.sealift.coordinator.decision.TestPolicies;
import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.state.TestSigner;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.RandomIdSource;
import io.sealift.model.RegionId;
import io.sealift.model.release.ProtocolVersion;
import io.sealift.net.kafka.Topics;
import io.sealift.protocol.message.JobEventMessage;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What must not be on the engine's input topics: it changes nothing, throws nothing, and goes to
 * the dead letters. Only a user's request is answered, once.
 */
class BadRecordTest {
  private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");
  private static final RegionId SOUTH = new RegionId("south");
  private static final String AGENTS = Topics.DEFAULT.agents(SOUTH);
  private static final String HEAD =
      "\"head\":{\"taskId\":\"t-1\",\"dispatch\":1,\"jobId\":\"j-1\",\"region\":\"south\"},"
          + "\"attempt\":\"a-1\",\"agentId\":\"south-1\"";
  private static final String STAMP = "\"needsRelease\":\"" + ProtocolVersion.CURRENT + "\",";
  private static final String REQUEST =
      "{\"version\":1,\"requestToken\":\"t\",\"region\":\"south\",\"imageId\":\"m-1\",\"targets\":[]}";

  private static String running(String bytesDone) {
    return "{\"version\":1,\"type\":\"attempts-running\",\"agentId\":\"south-1\","
        + "\"region\":\"south\",\"attempts\":[{"
        + HEAD.replace(",\"agentId\":\"south-1\"", "")
        + ",\"bytesDone\":"
        + bytesDone
        + "}]}";
  }

  private final ClusterState state = new ClusterState();
  private final InputRecordProcessor inputs =
      new InputRecordProcessor(
          Topics.DEFAULT,
          new EngineDecider(
              TestPolicies.defaults(Set.of(SOUTH)),
              new RandomIdSource(),
              TestSigner.SIGNER.verifier()),
          (known, headers, value, now) -> new AccountId("alice"),
          new RecordedAudits(InstantSource.system()).audits(),
          () -> NOW,
          new EngineMetrics(new SimpleMeterRegistry()));

  private static List<String> texts() {
    List<String> texts =
        new ArrayList<>(
            List.of(
                "",
                " ",
                "x",
                "{",
                "{}",
                "[]",
                "null",
                "17",
                "\"text\"",
                "<xml/>",
                "\ufeff{}",
                "{\"version\":1}",
                "{\"version\":0,\"type\":\"submit-copy\"}",
                "{\"version\":2,\"type\":\"submit-copy\"}",
                "{\"version\":255}",
                "{\"version\":\"1\"}",
                "{\"version\":1,\"version\":1}",
                "{\"version\":1,\"type\":\"no-such-type\"}",
                "{\"version\":1,\"type\":\"java.lang.Runtime\"}",
                "{\"version\":1,\"@type\":\"java.lang.Runtime\",\"@class\":\"java.net.URL\"}",
                "{\"version\":1,\"__proto__\":{}}",
                "{\"version\":1,\"type\":\"attempts-running\"}",
                running("-1"),
                running("1e308"),
                running("\"NaN\""),
                "{\"version\":1,\"type\":\"key-changed\"," + HEAD + ",\"key\":null}",
                "{\"version\":1,\"type\":\"agent-registered\",\"agentId\":\"../../etc\"}",
                "{\"version\":1,\"commandId\":\"c\",\"account\":\"Alice\",\"at\":\"soon\"}",
                "{\"version\":1,\"commandId\":\"c\",\"account\":\"a\",\"at\":\"2026-03-01T12:00:00Z\","
                    + "\"command\":{}}",
                "{\"version\":1,\"a\":" + "[".repeat(10_000) + "]".repeat(10_000) + "}",
                "{\"version\":1,\"" + "a".repeat(1 << 20) + "\":1}",
                REQUEST.substring(0, REQUEST.length() - 1),
                REQUEST.replace("\"t\"", "17"),
                REQUEST.replace("\"targets\":[]", "\"targets\":[null]"),
                REQUEST.replace("\"targets\":[]", "\"targets\":[],\"surprise\":1"),
                REQUEST + REQUEST));
    return texts;
  }

  static Stream<Arguments> records() {
    List<Arguments> records = new ArrayList<>();
    for (String topic :
        List.of(
            Topics.DEFAULT.copyRequests(),
            Topics.DEFAULT.commands(),
            Topics.DEFAULT.reports(SOUTH),
            AGENTS)) {
      boolean isOfSite = topic.endsWith("." + SOUTH);
      for (String plain : texts()) {
        String text =
            isOfSite ? plain.replaceFirst("^\\{\"version\":[0-9]+,", "$0" + STAMP) : plain;
        records.add(
            Arguments.of(
                topic, text.substring(0, Math.min(60, text.length())), text.getBytes(UTF_8)));
      }
      records.add(Arguments.of(topic, "not UTF-8", new byte[] {'{', (byte) 0xff, '}'}));
      records.add(Arguments.of(topic, "zeros", new byte[1000]));
      // An agent that has left writes one, and a coordinator that asks the broker for the time.
      if (!topic.equals(AGENTS) && !topic.equals(Topics.DEFAULT.commands())) {
        records.add(Arguments.of(topic, "tombstone", null));
      }
    }
    return records.stream();
  }

  @ParameterizedTest(name = "{0}: {1}")
  @MethodSource("records")
  void aBadRecordChangesNothingAndIsSetAside(String topic, String what, byte @Nullable [] value) {
    BatchChanges changes = new BatchChanges(state, NOW);

    inputs.decision(new ConsumerRecord<>(topic, 0, 7, "a key", value), changes, NOW).action().run();

    assertThat(changes.records()).isEmpty();
    assertThat(changes.tasks()).isEmpty();
    List<ProducerRecord<String, byte[]>> letters = inputs.deadLetters();
    assertThat(letters).hasSize(1);
    if (value != null && value.length <= DeadLetterFactory.MAX_VALUE_BYTES) {
      assertThat(letters.get(0).value()).isEqualTo(value);
    }
    String reason =
        new String(letters.get(0).headers().lastHeader("sealift-reason").value(), UTF_8);
    assertThat(reason).hasLineCount(1).doesNotContain("Exception", "com.fasterxml", "io.sealift");
    if (topic.equals(Topics.DEFAULT.copyRequests())) {
      assertThat(changes.events())
          .extracting(JobEventMessage::type)
          .containsExactly("io.sealift.job.refused");
    } else {
      assertThat(changes.events()).isEmpty();
    }
  }

  private BatchChanges decide(String topic, String text) {
    BatchChanges changes = new BatchChanges(state, NOW);
    inputs
        .decision(new ConsumerRecord<>(topic, 0, 7, "a key", text.getBytes(UTF_8)), changes, NOW)
        .action()
        .run();
    return changes;
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "\"needsRelease\":\"99.0.0\","})
  void aReportWithAnotherProtocolDecidesNothingAndIsNoFault(String stamp) {
    String report = "{\"version\":1," + stamp + "\"type\":\"next\"," + HEAD + "}";

    assertThat(decide(Topics.DEFAULT.reports(SOUTH), report).records()).isEmpty();
    assertThat(inputs.deadLetters()).isEmpty();
  }
}
