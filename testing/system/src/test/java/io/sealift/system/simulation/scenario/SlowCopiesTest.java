package io.sealift.system.simulation.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.model.CopyJobId;
import io.sealift.model.ImageId;
import io.sealift.net.kafka.Topics;
import io.sealift.protocol.message.JsonMessageCodec;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.runtime.telemetry.MetricNames;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Three copies with a low limit run in a region that has two slots. */
class SlowCopiesTest extends CopyScenario {
  private final List<CopyJobId> slow = new ArrayList<>();

  @BeforeEach
  void startSlowCopies() throws Exception {
    cluster.start();
    byte[] disk = randomDisk(8 * BLOCK);
    List<ImageId> sources = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      sources.add(importImage(north, "slow-" + i, disk));
    }
    for (ImageId source : sources) {
      // At this rate, the disk takes a minute.
      slow.add(submit(request(source, south).withMaxBytesPerSecond(Optional.of(64L << 10))));
    }
    cluster.run(Duration.ofSeconds(5));
    assertThat(gauge(south, MetricNames.ATTEMPTS_RUNNING)).isEqualTo(3);
  }

  @Test
  void slowCopiesDoNotStopOtherCopiesIntoTheirRegion() throws Exception {
    ImageId limited = importImage(north, "limited", randomDisk(4096));

    awaitImage(submit(request(limited, south).withMaxBytesPerSecond(Optional.of(1L << 30))));
    copy(importImage(north, "unlimited", randomDisk(4096)), south);

    assertThat(slow).extracting(job -> target(job).state().name()).containsOnly("CREATING");
  }

  @Test
  void oneReportEveryTwoSecondsCoversAllAttempts() throws Exception {
    String topic = Topics.DEFAULT.reports(south.region());
    long start = cluster.broker().end(topic);

    cluster.run(Duration.ofSeconds(20));

    List<ReportMessage> reports = new ArrayList<>();
    for (var record : cluster.broker().read(topic, start)) {
      reports.add(JsonMessageCodec.lenient(ReportMessage.class).decode(record.value()));
    }
    assertThat(reports)
        .hasSizeLessThanOrEqualTo(12)
        .filteredOn(report ->
            report instanceof ReportMessage.AttemptsRunning running
                && running.attempts().size() == 3)
        .hasSizeBetween(9, 11);
  }
}
