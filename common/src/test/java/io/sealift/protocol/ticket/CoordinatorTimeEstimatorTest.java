package io.sealift.protocol.ticket;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class CoordinatorTimeEstimatorTest {
  private static final Instant NOW = Instant.parse("2026-01-02T12:00:00Z");
  private Instant now = NOW;
  private Duration error = Duration.ofDays(400);
  private final CoordinatorTimeEstimator time =
      new CoordinatorTimeEstimator(() -> now.plus(error), () -> now);

  @Test
  void untilACoordinatorIsHeardNoTimeIsCertain() {
    assertThat(time.now()).isEqualTo(NOW.plus(error));
    assertThat(time.lowerBound()).isEqualTo(Instant.EPOCH);
  }

  @Test
  void aSavedTimeRunsOnAndNeverGoesBackButIsNotCertain() {
    Instant saved = NOW.minusSeconds(9_000);
    time.resume(new CoordinatorTimeEstimator.Estimate(saved.minusSeconds(60), saved));
    time.resume(
        new CoordinatorTimeEstimator.Estimate(saved.minusSeconds(90), saved.minusSeconds(90)));
    now = NOW.plusSeconds(5);

    assertThat(time.estimate())
        .isEqualTo(
            new CoordinatorTimeEstimator.Estimate(saved.minusSeconds(60), saved.plusSeconds(5)));
    assertThat(time.timeSinceAnnouncement()).isEmpty();
    assertThat(time.lowerBound()).isEqualTo(Instant.EPOCH);
  }

  @Test
  void anAnnouncementOverridesASavedTime() {
    time.recordAnnouncement(NOW, NOW);
    time.resume(new CoordinatorTimeEstimator.Estimate(Instant.MAX, Instant.MAX));
    now = NOW.plusSeconds(5);

    assertThat(time.now()).isEqualTo(now);
    assertThat(time.timeSinceAnnouncement()).contains(Duration.ofSeconds(5));
  }

  @Test
  void aClockThatIsAheadIsPutRight() {
    time.recordAnnouncement(NOW, NOW);
    now = NOW.plusSeconds(60);

    assertThat(time.now()).isEqualTo(now);
    assertThat(time.lowerBound()).isEqualTo(now);
  }

  @Test
  void ofTwoClocksTheEarlierIsCertain() {
    error = Duration.ofDays(-400);
    time.recordAnnouncement(NOW, NOW);

    assertThat(time.now()).isEqualTo(NOW);
    assertThat(time.lowerBound()).isEqualTo(NOW.plus(error));
  }

  @Test
  void aJumpOfBothClocksIsNotCertainUntilItIsConfirmed() {
    time.recordAnnouncement(NOW.plus(error), NOW);

    assertThat(time.now()).isEqualTo(NOW.plus(error));
    assertThat(time.lowerBound()).isEqualTo(NOW);
  }

  @Test
  void noWaitingPeriodStartsByAClockThatHasJumpedBack() {
    time.recordAnnouncement(Instant.EPOCH, NOW);

    assertThat(time.upperBound()).isEqualTo(NOW);
    assertThat(time.lowerBound()).isEqualTo(Instant.EPOCH);
  }
}
