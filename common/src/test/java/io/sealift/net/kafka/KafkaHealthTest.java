package io.sealift.net.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.sealift.runtime.schedule.ManualRuntime;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class KafkaHealthTest {
  private Instant now = Instant.EPOCH;
  private final KafkaHealth health =
      new KafkaHealth(new SimpleMeterRegistry(), new ManualRuntime(() -> now, () -> now));

  @Test
  void aProblemLastsOnlyByTheTimeInWhichKafkaAnswers() {
    for (int second = 0; second < 60; second++) {
      failForASecond();
      health.markUnreachable();
    }
    health.markReachable();
    failForASecond();
    assertThat(health.lastingProblem()).isEmpty();

    for (int second = 0; second < 10; second++) {
      failForASecond();
    }
    assertThat(health.lastingProblem()).contains("tasks: refused");
  }

  private void failForASecond() {
    now = now.plusSeconds(1);
    health.report("tasks", "refused");
  }
}
