package io.sealift.agent.intake;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.sealift.agent.attempt.TargetDirectives;
import io.sealift.agent.kms.local.KeyDirectiveTracker;
import io.sealift.agent.store.StoreAcceptanceTracker;
import io.sealift.model.RegionId;
import io.sealift.model.StoreId;
import io.sealift.net.kafka.AgentRegistrationListener;
import io.sealift.net.kafka.Topics;
import io.sealift.protocol.message.AgentRegistry;
import io.sealift.protocol.message.StoreIdentity;
import io.sealift.protocol.ticket.CoordinatorTimeEstimator;
import io.sealift.protocol.ticket.TicketVerifier;
import io.sealift.runtime.schedule.SystemRuntime;
import io.sealift.runtime.telemetry.MetricNames;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * What must not be on the topics that agents read: it is passed over, and the reader goes on. A
 * reader whose handler throws would stop.
 */
class BadRecordTest {
  private static final RegionId SOUTH = new RegionId("south");
  private static final StoreIdentity STORE =
      new StoreIdentity(new StoreId("st-1"), Optional.empty());
  private static final String TASK =
      "{\"version\":1,\"type\":\"delete-snapshots\",\"head\":{\"taskId\":\"t-1\",\"dispatch\":1,"
          + "\"jobId\":\"j-1\",\"region\":\"south\"},\"snapshots\":[\"s-1\"],\"unfinished\":[]}";

  private final MeterRegistry meters = new SimpleMeterRegistry();
  private final AgentRegistrationListener agents =
      new AgentRegistrationListener(
          new AgentRegistry(), InstantSource.system(), InstantSource.system());
  private final TargetDirectives directives = new TargetDirectives(SystemRuntime.INSTANCE, SOUTH);
  private final DirectiveListener control =
      new DirectiveListener(
          new TicketVerifier(SystemRuntime.INSTANCE.monotonic()),
          directives,
          new StoreAcceptanceTracker(SystemRuntime.INSTANCE, SOUTH, STORE),
          new KeyDirectiveTracker(new RegionId("south")),
          new CoordinatorTimeEstimator(InstantSource.system(), InstantSource.system()),
          InstantSource.system());
  private final TaskRecordDecoder tasks =
      new TaskRecordDecoder(SOUTH, meters, SystemRuntime.INSTANCE);

  static Stream<Arguments> values() {
    List<String> texts =
        List.of(
            "",
            " ",
            "x",
            "{",
            "{}",
            "[]",
            "null",
            "17",
            "\ufeff{}",
            "{\"version\":1}",
            "{\"version\":0,\"type\":\"ticket-key\"}",
            "{\"version\":2,\"type\":\"ticket-key\"}",
            "{\"version\":1,\"type\":\"no-such-type\"}",
            "{\"version\":1,\"type\":\"java.lang.Runtime\"}",
            "{\"version\":1,\"@class\":\"java.net.URL\",\"__proto__\":{}}",
            "{\"version\":1,\"type\":\"ticket-key\",\"keyId\":\"k\",\"publicKey\":\"!\","
                + "\"at\":\"2026-03-01T12:00:00Z\"}",
            "{\"version\":1,\"type\":\"job-directives\",\"jobId\":\"*\",\"targets\":{}}",
            "{\"version\":1,\"type\":\"job-directives\",\"targets\":{}}",
            "{\"version\":1,\"type\":\"agent-registered\",\"agentId\":\"../../etc\"}",
            "{\"version\":1,\"a\":" + "[".repeat(10_000) + "]".repeat(10_000) + "}",
            TASK.substring(0, TASK.length() - 1),
            TASK + TASK,
            TASK.replace("\"version\":1", "\"version\":0"),
            TASK.replace("\"region\":\"south\"", "\"region\":\"west\""),
            TASK.replace("\"dispatch\":1", "\"dispatch\":-1"),
            TASK.replace("\"dispatch\":1", "\"dispatch\":9223372036854775808"),
            TASK.replace("\"s-1\"", "\"../s-1\""));
    List<Arguments> values = new ArrayList<>();
    for (String text : texts) {
      values.add(
          Arguments.of(text.substring(0, Math.min(60, text.length())), text.getBytes(UTF_8)));
    }
    values.add(Arguments.of("not UTF-8", new byte[] {'{', (byte) 0xff, '}'}));
    values.add(Arguments.of("zeros", new byte[1 << 20]));
    values.add(Arguments.of("nothing", null));
    return values.stream();
  }

  @ParameterizedTest(name = "a record of {0}")
  @MethodSource("values")
  void aBadRecordIsPassedOver(String what, byte @Nullable [] value) {
    for (@Nullable String key : new String[] {"a key", "j-", "j-*", "", null}) {
      ConsumerRecord<String, byte[]> record =
          new ConsumerRecord<>(Topics.DEFAULT.agents(SOUTH), 0, 7, key, value);

      agents.handle(record);
      control.handle(record);

      assertThat(tasks.read(record)).as(what).isEmpty();
    }
    assertThat(meters.counter(MetricNames.ATTEMPT_FAILURES, "code", "UNSUPPORTED").count())
        .isEqualTo(5);
  }

  @Test
  void aTaskThatAnEarlierReleaseHasLeftIsReadButNotOneOfALaterProtocol() {
    String later = TASK.replaceFirst(",", ",\"needsRelease\":\"99.0.0\",");
    String topic = Topics.DEFAULT.copyTasks(SOUTH);

    assertThat(tasks.read(new ConsumerRecord<>(topic, 0, 7, "t-1", TASK.getBytes(UTF_8))))
        .isPresent();
    assertThat(tasks.read(new ConsumerRecord<>(topic, 0, 8, "t-1", later.getBytes(UTF_8))))
        .isEmpty();
  }
}
