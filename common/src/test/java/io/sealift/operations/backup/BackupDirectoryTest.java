package io.sealift.operations.backup;

import static io.sealift.testing.Prerequisites.assumeMachine;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupDirectoryTest {
  private static final Instant NOW = SealedBackupTest.NOW;
  @TempDir private Path home;
  private BackupDirectory directory;

  @BeforeEach
  void open() {
    directory = new BackupDirectory(home);
  }

  private void add(String series, long... hours) throws IOException {
    for (long hour : hours) {
      directory.add(
          SealedBackup.read("new", SealedBackupTest.file(series)),
          NOW.plus(Duration.ofHours(hour)));
    }
  }

  private List<Long> hoursKeptOnDay(int day) throws IOException {
    directory.prune(NOW.plus(Duration.ofDays(day)));
    return directory.list().stream()
        .map(one -> Duration.between(NOW, one.storedAt()).toHours())
        .toList();
  }

  @Test
  void aFloodLeavesTheNewestAndBothEndsOfEachDay() throws IOException {
    add("a", 0, 1, 2);
    add("a", LongStream.range(24, 38).toArray());

    assertThat(hoursKeptOnDay(2))
        .containsExactly(37L, 36L, 35L, 34L, 33L, 32L, 31L, 30L, 24L, 2L, 0L);
  }

  @Test
  void aBackupGoesThirtyDaysAfterItsSuccessorUnlessItIsTheLastOfItsRing() throws IOException {
    add("old", 0, 1);
    add("new", 2, 3);

    assertThat(hoursKeptOnDay(30)).hasSize(4);
    assertThat(hoursKeptOnDay(31)).containsExactly(3L, 1L);
  }

  @Test
  void inventedRingsDisplaceNoOlderOne() throws IOException {
    for (int ring = 0; ring < 36; ring++) {
      add("ring-" + ring, ring);
    }

    assertThat(hoursKeptOnDay(99)).hasSize(33).contains(0L, 35L);
  }

  @Test
  void aWrongClockNeitherChangesTheOrderNorDeletesDailyBackups() throws IOException {
    add("a", 0, 90_000, 24, 48);

    assertThat(hoursKeptOnDay(3)).containsExactly(48L, 24L, 90_000L, 0L);
  }

  @Test
  void aFailedBackupLeavesNoFile() {
    assertThatThrownBy(() ->
            directory.write(
                file -> {
                  throw new IOException("full");
                },
                NOW))
        .hasMessageContaining("full");
    assertThatThrownBy(() -> directory.write(file -> file.write(1), NOW))
        .hasMessageContaining("damaged");
    assertThat(home).isEmptyDirectory();
  }

  @Test
  void aDamagedBackupNeitherCountsNorStopsTheNext() throws IOException {
    add("a", 0, 1);
    Files.writeString(directory.list().get(0).file(), "garbage");
    assertThat(hoursKeptOnDay(99)).containsExactly(0L);

    add("a", 2);
    assertThat(hoursKeptOnDay(1)).containsExactly(2L, 0L);
  }

  @Test
  void expiredBackupsGoAlthoughTheDiskIsFullButOneInTransitStays() throws IOException {
    add("a", 0, 1, 2);
    List<BackupDirectory.StoredBackup> all = directory.list();

    assertThatThrownBy(() ->
            directory.pruneAround(
                NOW.plus(Duration.ofDays(99)),
                List.of(all.get(1).backup().id()),
                () -> {
                  throw new IOException("No space left on device");
                }))
        .hasMessageContaining("No space");

    assertThat(directory.files()).containsExactly(all.get(0).file(), all.get(1).file());
  }

  @Test
  void pruningMakesSpaceOnAFullFileSystem() throws Exception {
    assumeMachine(succeeds("mount -t tmpfs -o size=256k none"), "needs the right to mount");
    try {
      add("a", 0, 1, 2);
      assertThatThrownBy(() -> Files.write(home.resolve("filler"), new byte[256 << 10]))
          .hasMessageContaining("No space");
      assertThatThrownBy(() -> add("a", 3)).hasMessageContaining("No space");

      directory.pruneAround(NOW.plus(Duration.ofDays(99)), List.of(), () -> add("a", 99 * 24));

      assertThat(hoursKeptOnDay(99)).containsExactly(99 * 24L, 2L);
    } finally {
      assertThat(succeeds("umount")).isTrue();
    }
  }

  private boolean succeeds(String command) throws IOException, InterruptedException {
    return new ProcessBuilder("sh", "-c", command + " \"$0\"", home.toString()).start().waitFor()
        == 0;
  }
}
