package io.sealift.benchmark.scale;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/** The short form of the year that {@code sealift bench --only fleet} simulates. */
class SimulatedFleetIT {

  @Test
  void theJournalAndItsBackupStopGrowing() throws IOException {
    SimulatedFleet fleet = new SimulatedFleet(30);

    // Imports stay in the journal for 30 days, so it grows until then.
    SimulatedFleet.Day settled = fleet.runUntil(33);
    SimulatedFleet.Day later = fleet.runUntil(40);

    // The fourth version of each name is in its grace period.
    assertThat(later.liveRecords())
        .containsEntry("image", 10 * 4 * 31L)
        .isEqualTo(settled.liveRecords());
    assertThat(later.writtenRecords()).isLessThan(1.05 * settled.writtenRecords());
    assertThat(later.backupBytes()).isBetween(100_000L, 500_000L);
    assertThat(fleet.monthlyBackupBytes()).isBetween(3_000_000L, 30_000_000L);
  }

  @Test
  void threeHundredSitesCostTenTimesThirty() throws IOException {
    SimulatedFleet.Day thirty = new SimulatedFleet(30).runUntil(2);
    SimulatedFleet.Day threeHundred = new SimulatedFleet(300).runUntil(2);

    assertThat(threeHundred.liveRecords()).containsEntry("image", 10 * 2 * 301L);
    assertThat(threeHundred.writtenRecords()).isLessThan(11 * thirty.writtenRecords());
  }
}
