package io.sealift.site.backup.series;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.cipher.Passphrase;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupSeriesTest {
  private static final Instant NOW = Instant.parse("2026-03-01T00:30:00Z");
  private static final Passphrase PASSPHRASE = new Passphrase("a long passphrase");

  @TempDir private Path root;

  private BackupSeries series() {
    return new BackupSeries(root, "part");
  }

  private static BackupContents contents(String cluster, Map<String, Instant> holds) {
    return new BackupContents("part", Set.of(cluster), holds, Map.of());
  }

  private BackupSeries.Written write(Map<String, Instant> holds, Instant now) throws IOException {
    BackupSeries.Written written =
        series().write(contents("ours", holds), rest -> {}, PASSPHRASE, now);
    series().prune(3, now);
    return written;
  }

  private List<Instant> times() throws IOException {
    return series().list().stream().map(Backup::at).toList();
  }

  /** Backups must outlive releases. The golden file is never edited. */
  @Test
  void theGoldenBackupStillOpens() throws IOException {
    Backup golden =
        new BackupSeries(Path.of("src/test/resources/golden/backup.v2"), "part").list().get(0);

    try (InputStream input = golden.open(PASSPHRASE)) {
      BackupContents contents = BackupContents.readFrom(input);

      assertThat(golden.at()).isEqualTo(NOW);
      assertThat(contents.part()).isEqualTo("part");
      assertThat(contents.marks()).containsExactly("ours");
      assertThat(contents.holds()).isEqualTo(Map.of("key", BackupContents.FOREVER));
      assertThat(contents.text("ring")).isEqualTo("some keys");
      assertThat(input).hasContent("some records");
    }
  }

  @Test
  void hourlyBackupsLeaveTheNewestAndTheLastOneOfEachDay() throws IOException {
    for (int hour = 0; hour < 5 * 24; hour++) {
      write(Map.of(), NOW.plus(Duration.ofHours(hour)));
    }

    assertThat(times())
        .hasSize(BackupSeries.NEWEST_KEPT + 2)
        .endsWith(Instant.parse("2026-03-04T23:30:00Z"), Instant.parse("2026-03-03T23:30:00Z"));
  }

  @Test
  void theLastBackupBeforeALossIsNeverDeleted() throws IOException {
    write(Map.of("key", BackupContents.FOREVER), NOW);

    for (int day = 1; day <= 30; day++) {
      write(Map.of(), NOW.plus(Duration.ofDays(day)));
    }

    assertThat(series().list())
        .filteredOn(Backup::kept)
        .extracting(Backup::at)
        .containsExactly(NOW);
  }

  @Test
  void aKeyThatWasDueForDeletionIsNoLoss() throws IOException {
    write(Map.of("key", NOW.plusSeconds(1)), NOW);

    assertThat(write(Map.of(), NOW.plusSeconds(2)).kept()).isEmpty();
  }

  @Test
  void aClockThatWasSetBackDoesNotChangeTheOrder() throws IOException {
    write(Map.of(), NOW);

    Backup later = write(Map.of(), NOW.minus(Duration.ofDays(400))).backup();

    assertThat(series().list()).hasSize(2).startsWith(later);
  }

  @Test
  void aFailedBackupLeavesNoFile() throws IOException {
    Backup good = write(Map.of(), NOW).backup();

    assertThatThrownBy(
            () ->
                series()
                    .write(
                        contents("ours", Map.of()),
                        rest -> {
                          throw new IOException("disk full");
                        },
                        PASSPHRASE,
                        NOW))
        .hasMessage("disk full");

    assertThat(series().directory().toFile().listFiles()).containsExactly(good.file().toFile());
  }

  @Test
  void anotherClusterOrPassphraseIsRefused() throws IOException {
    write(Map.of(), NOW);

    assertThatThrownBy(
            () -> series().write(contents("theirs", Map.of()), rest -> {}, PASSPHRASE, NOW))
        .hasMessageContaining("belong to another cluster");
    assertThatThrownBy(
            () ->
                series()
                    .write(
                        contents("ours", Map.of()),
                        rest -> {},
                        new Passphrase("a mistyped passphrase"),
                        NOW))
        .hasMessageContaining("have another passphrase");
    assertThat(times()).containsExactly(NOW);
  }

  @Test
  void aDamagedBackupNamesTheOneBeforeItAndDoesNotStopTheNext() throws IOException {
    write(Map.of(), NOW);
    Backup damaged = write(Map.of(), NOW.plusSeconds(60)).backup();
    Files.writeString(damaged.file(), "garbage");

    assertThatThrownBy(() -> series().read(damaged, PASSPHRASE))
        .hasMessageEndingWith("is incomplete or damaged; take the one before it with --at " + NOW);
    assertThat(series().read(write(Map.of(), NOW.plusSeconds(120)).backup(), PASSPHRASE).part())
        .isEqualTo("part");
  }

  @Test
  void anOldBackupCannotPoseAsANewerOne() throws IOException {
    Backup forged = Backup.in(series().directory(), NOW.plusSeconds(9), false);
    Files.copy(write(Map.of(), NOW).backup().file(), forged.file());

    assertThatThrownBy(() -> series().read(forged, PASSPHRASE))
        .hasMessageContainingAll("was not made at the time in its name", "--at " + NOW);
    assertThat(series().read(write(Map.of(), NOW).backup(), PASSPHRASE).part()).isEqualTo("part");
  }

  @Test
  void dailyBackupsAreKeptAfterABackupFromTheFuture() throws IOException {
    write(Map.of(), NOW.plus(Duration.ofDays(180)));
    Backup ofFirstDay = write(Map.of(), NOW).backup();
    Files.setLastModifiedTime(ofFirstDay.file(), FileTime.from(NOW));

    for (int count = 0; count <= BackupSeries.NEWEST_KEPT; count++) {
      write(Map.of(), NOW.plus(Duration.ofDays(1)));
    }

    assertThat(series().list()).contains(ofFirstDay);
  }
}
