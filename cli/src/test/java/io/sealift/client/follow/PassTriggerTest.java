package io.sealift.client.follow;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.model.RegionId;
import io.sealift.model.release.ProgramRelease;
import io.sealift.protocol.api.HostReportApi;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class PassTriggerTest {
  private static final Optional<PassTrigger.Offer> SILENCE = Optional.empty();

  private final PassTrigger trigger = new PassTrigger(Instant.EPOCH);
  private LastFollowResult last = result("1", Optional.empty(), true);

  private static Optional<PassTrigger.Offer> offer(String token) {
    return Optional.of(new PassTrigger.Offer(Optional.of(token)));
  }

  private static LastFollowResult result(String token, Optional<String> error, boolean isReported) {
    var report =
        new HostReportApi.HostReport(
            "web",
            new RegionId("south"),
            "pve1",
            "web-incus",
            true,
            Optional.of(1),
            error,
            Optional.of(ProgramRelease.CURRENT));
    return new LastFollowResult(
        report,
        Instant.EPOCH,
        Optional.of(token),
        error.isPresent() ? 1 : 0,
        true,
        Optional.of(Instant.EPOCH).filter(any -> isReported));
  }

  /**
   * Polls once a minute, and returns the minutes in which a pass starts. No pass saves a result.
   */
  private List<Integer> starts(Optional<PassTrigger.Offer> offer, int firstMinute, int lastMinute) {
    List<Integer> minutes = new ArrayList<>();
    for (int minute = firstMinute; minute <= lastMinute; minute++) {
      Instant now = Instant.EPOCH.plus(Duration.ofMinutes(minute));
      if (trigger.isDue(offer, Optional.of(last), List.of(last), now)) {
        trigger.recordStart(offer, now);
        minutes.add(minute);
      }
    }
    return minutes;
  }

  @Test
  void anIdleHostStartsNoPass() {
    assertThat(starts(offer("1"), 0, 59)).isEmpty();
  }

  @Test
  void aChangeStartsAPassAtOnceAndAKilledPassIsRepeatedAfterFiveMinutes() {
    assertThat(starts(offer("2"), 1, 7)).containsExactly(1, 6);
    assertThat(starts(offer("3"), 8, 9)).containsExactly(8);
  }

  @Test
  void aShortOutageOfTheSiteStartsNoPassThatWouldFail() {
    assertThat(starts(offer("1"), 0, 10)).isEmpty();
    assertThat(starts(SILENCE, 11, 14)).isEmpty();
    assertThat(starts(SILENCE, 15, 16)).containsExactly(15);
  }

  @Test
  void aFailedPassIsRepeatedAfterItsBackoff() {
    last = result("1", Optional.of("no space"), true);

    assertThat(starts(offer("1"), 0, 12)).containsExactly(10);
  }

  @Test
  void aReportThatTheHeadOfficeLacksIsRepeated() {
    last = result("1", Optional.empty(), false);

    assertThat(starts(offer("1"), 0, 11)).containsExactly(5, 10);
  }
}
