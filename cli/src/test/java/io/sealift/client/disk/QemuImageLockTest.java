package io.sealift.client.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Small and large files are checked in different ways. */
@SuppressWarnings("try") // A VM only has to run.
class QemuImageLockTest {
  @TempDir Path directory;

  private Path disk(long sizeBytes) throws IOException {
    Path disk = directory.resolve("disk.raw");
    try (RandomAccessFile file = new RandomAccessFile(disk.toFile(), "rw")) {
      file.setLength(sizeBytes);
    }
    return disk;
  }

  @ParameterizedTest
  @ValueSource(longs = {1 << 20, 1 << 30})
  void aDiskIsNeitherReadNorReplacedWhileAVmCanWriteIt(long sizeBytes) throws IOException {
    Path link = Files.createSymbolicLink(directory.resolve("link"), disk(sizeBytes));
    try (RunningVm vm = RunningVm.writing(link, "raw")) {
      assertThatThrownBy(() -> QemuImageLock.requireUnused(link))
          .hasMessageContaining("in use by a VM");
      assertThatThrownBy(() -> QemuImageLock.requireNoWriter(link, link))
          .hasMessageContaining("in use by a VM");
    }
    QemuImageLock.requireUnused(link);
  }

  @ParameterizedTest
  @ValueSource(longs = {1 << 20, 1 << 30})
  void aBackingFileIsReadButNotReplaced(long sizeBytes) throws IOException {
    Path disk = disk(sizeBytes);
    try (RunningVm vm = RunningVm.reading(disk, "raw")) {
      QemuImageLock.requireNoWriter(disk, disk);
      assertThatThrownBy(() -> QemuImageLock.requireUnused(disk))
          .hasMessageContaining("in use by a VM");
    }
  }

  @Test
  void aMissingFileIsUnused() {
    assertThatCode(() -> QemuImageLock.requireUnused(directory.resolve("new")))
        .doesNotThrowAnyException();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "nfs nas:/vms rw,vers=3,hard,nolock,proto=tcp,local_lock=all|true",
        "nfs4 nas:/vms rw,vers=4.2,local_lock=posix,addr=192.0.2.1|true",
        "cifs //nas/vms rw,vers=3.1.1,nobrl|true",
        "nfs4 nas:/nolock rw,vers=4.2,local_lock=none|false",
        "ext4 /dev/sda1 rw|false"
      })
  void someMountsHideTheLocksOfOtherMachines(String mount, boolean hidesLocks) {
    assertThat(QemuImageLock.hidesLocks(mount)).isEqualTo(hidesLocks);
  }
}
