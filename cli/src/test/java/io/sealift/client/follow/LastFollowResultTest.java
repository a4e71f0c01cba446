package io.sealift.client.follow;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.model.release.ProgramRelease;
import io.sealift.protocol.api.HostReportApi.HostReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class LastFollowResultTest {
  private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");
  private static final Optional<String> SECOND = Optional.of("2 digest");

  private static HostReport report(Optional<String> error) {
    return new HostReport(
        "web",
        TestSite.SOUTH,
        "pve1",
        "web-proxmox",
        true,
        Optional.of(1),
        error,
        Optional.of(ProgramRelease.CURRENT));
  }

  private static LastFollowResult failed(
      Optional<LastFollowResult> last, String error, boolean byTimer) {
    return LastFollowResult.after(last, report(Optional.of(error)), NOW, SECOND, true, byTimer);
  }

  private static LastFollowResult failedTimes(int times) {
    return failed(
        times == 1 ? Optional.empty() : Optional.of(failedTimes(times - 1)), "full", true);
  }

  @ParameterizedTest
  @CsvSource({"1, 9", "2, 18", "3, 36", "4, 54", "100, 54"})
  void eachFailureMakesTheTimerWaitLonger(int failures, int minutes) {
    LastFollowResult last = failedTimes(failures);

    assertThat(last.remainingBackoff(SECOND, NOW)).contains(Duration.ofMinutes(minutes));
    assertThat(last.remainingBackoff(SECOND, NOW.plusSeconds(minutes * 60L + 1))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"3 digest", "1 digest", "2 other"})
  void aReleaseOrARollbackEndsTheWaitAndItsCount(String version) {
    LastFollowResult last = failedTimes(4);
    Optional<String> wanted = Optional.of(version);

    assertThat(last.remainingBackoff(wanted, NOW)).isEmpty();
    assertThat(
            LastFollowResult.after(Optional.of(last), last.report(), NOW, wanted, true, true)
                .failures())
        .isOne();
  }

  @Test
  void aTypedCommandStartsTheCountAgain() {
    assertThat(failed(Optional.of(failedTimes(4)), "full", false).failures()).isOne();
  }

  @Test
  void aSuccessEndsTheWait() {
    LastFollowResult next =
        LastFollowResult.after(
            Optional.of(failedTimes(4)), report(Optional.empty()), NOW, SECOND, false, true);

    assertThat(next.remainingBackoff(SECOND, NOW)).isEmpty();
  }

  @Test
  void aClockThatWasSetBackEndsTheWait() {
    assertThat(failedTimes(1).remainingBackoff(SECOND, NOW.minus(Duration.ofDays(365)))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "lock-957670155.conf: got timeout, lock-912345678.conf: got timeout, false",
    "image 3f2a9c1e-77aa-4bcd-beef-0a1b2c3d4e5f failed, image 0aa2b1de-1234-4fff-8000-aabbccddeeff"
        + " failed, false",
    "but 1.2 GiB are free, but 900.0 MiB are free, false",
    "VM 957670155 is locked, VM 957670155 is protected, true"
  })
  void anErrorWithAnotherIdOrAmountIsNoNews(String before, String now, boolean isNews) {
    LastFollowResult reported =
        new LastFollowResult(report(Optional.of(before)), NOW, SECOND, 1, true, Optional.of(NOW));

    assertThat(failed(Optional.of(reported), now, true).reportedAt().isEmpty()).isEqualTo(isNews);
  }

  @Test
  void aDamagedFileCountsAsNone(@TempDir Path directory) throws IOException {
    Files.writeString(directory.resolve("last.json"), "{\"report\":");

    assertThat(LastFollowResult.read(directory)).isEmpty();
  }
}
