package io.sealift.coordinator.problem;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ProblemStartTimesTest {
  private static final Instant BEGAN = Instant.parse("2027-01-01T00:00:00Z");
  private static final Instant RESTART = BEGAN.plus(Duration.ofDays(7));

  @TempDir private Path directory;

  private ProblemStartTimes restarted() {
    Path file = directory.resolve("problems.json");
    new ProblemStartTimes(file, BEGAN).save(Map.of("KEYS_UNAVAILABLE east", BEGAN));
    return new ProblemStartTimes(file, RESTART);
  }

  private static Instant since(ProblemStartTimes times, Instant now) {
    var finding = new ProblemFinding(ProblemCode.KEYS_UNAVAILABLE, "east", "").since(now);
    times.restore(List.of(finding), now);
    return finding.since();
  }

  @Test
  void aProblemKeepsItsStartAcrossARestartButNotWhenItReturns() {
    ProblemStartTimes times = restarted();

    assertThat(since(times, RESTART)).isEqualTo(BEGAN);
    assertThat(since(times, RESTART)).isEqualTo(RESTART);
  }

  @Test
  void aProblemThatAppearsLongAfterTheRestartIsNew() {
    Instant later = RESTART.plus(Duration.ofHours(1));

    assertThat(since(restarted(), later)).isEqualTo(later);
  }

  @Test
  void aProblemIsNewIfAnotherCoordinatorHasSeenItsEnd() {
    ProblemStartTimes other = restarted();
    ProblemStartTimes times = restarted();
    assertThat(since(other, RESTART)).isEqualTo(BEGAN);

    other.save(Map.of());

    assertThat(since(times, RESTART)).isEqualTo(RESTART);
  }
}
