package io.sealift.runtime.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskReserveTest {
  @TempDir Path directory;

  @Test
  void aDiskWithMoreThanItsReserveHasRoom() throws IOException {
    DiskReserve reserve = new DiskReserve(directory, 0);

    reserve.requireFreeSpace();
    assertThat(reserve.freeBytes()).isPositive();
    assertThat(reserve.shortage()).isEmpty();
  }

  @Test
  void aDirectoryThatIsGoneHasNoSpace() throws IOException {
    Path gone = Files.createDirectory(directory.resolve("gone"));
    DiskReserve reserve = new DiskReserve(gone, 0);
    Files.delete(gone);

    assertThat(reserve.shortage()).contains("the disk of %s does not answer".formatted(gone));
    assertThatThrownBy(reserve::freeBytes).isInstanceOf(IOException.class);
  }

  @Test
  void aReserveThatIsTouchedIsNamedWithItsDisk() throws IOException {
    DiskReserve reserve = new DiskReserve(directory, Long.MAX_VALUE);

    assertThat(reserve.freeBytes()).isZero();
    assertThatThrownBy(reserve::requireFreeSpace)
        .isInstanceOf(IOException.class)
        .hasMessageContaining("no space left on the disk of " + directory);
  }

  @Test
  void theDefaultIsATenthOfTheDiskAndAtMostTenGibibytes() throws IOException {
    assertThat(DiskReserve.defaultFor(20L << 30)).isEqualTo(2L << 30);
    assertThat(DiskReserve.defaultFor(4L << 40)).isEqualTo(10L << 30);
    assertThat(new DiskReserve(directory, DiskReserve.BY_DISK_SIZE).reserveBytes())
        .isEqualTo(DiskReserve.defaultFor(directory.toFile().getTotalSpace()));
    assertThat(new DiskReserve(directory, 0).reserveBytes()).isZero();
  }
}
