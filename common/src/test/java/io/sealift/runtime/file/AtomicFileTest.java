package io.sealift.runtime.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AtomicFileTest {
  @TempDir Path directory;

  @Test
  void aFileTakesTheOldOnesPlace() throws Exception {
    Path file = directory.resolve("mark");
    AtomicFile.writePublic(file, "old, and longer");
    AtomicFile.writePrivate(file, "new");

    assertThat(file).hasContent("new");
    assertThat(mode(file)).isEqualTo("rw-------");
    AtomicFile.writePublic(file, "for all");
    assertThat(mode(file)).isEqualTo("rw-r--r--");
    assertThat(directory)
        .isDirectoryContaining(file::equals)
        .isDirectoryNotContaining("glob:**new");
  }

  @Test
  void aCreatedFileIsNeverReplaced() throws Exception {
    Path file = directory.resolve("secret");
    AtomicFile.createPrivate(file, "first");
    AtomicFile.createPrivate(file, "second");

    assertThat(file).hasContent("first");
    assertThat(mode(file)).isEqualTo("rw-------");
    assertThat(directory.toFile().list()).containsExactly("secret");
  }

  @Test
  void whatIsWrittenIsNobodyElsesToReadBeforeItIsWhole() throws Exception {
    Path file = directory.resolve("backup");

    long told =
        AtomicFile.writePrivate(
            file,
            output -> {
              output.write(new byte[7]);
              assertThat(file).doesNotExist();
              assertThat(mode(directory.resolve("backup.new"))).isEqualTo("rw-------");
              return 7L;
            });

    assertThat(told).isEqualTo(7);
    assertThat(file).hasSize(7);
  }

  @Test
  void theOldFileStaysWhenWritingFails() throws Exception {
    Path file = directory.resolve("ring");
    AtomicFile.writePrivate(file, "old");

    assertThatThrownBy(() ->
            AtomicFile.writePrivate(
                file,
                output -> {
                  output.write(1);
                  throw new IOException("the disk is full");
                }))
        .hasMessage("the disk is full");

    assertThat(file).hasContent("old");
    assertThat(directory).isDirectoryNotContaining("glob:**new");
  }

  @Test
  void whatACrashLeftIsNoObstacle() throws Exception {
    Path file = directory.resolve("ring");
    Files.writeString(directory.resolve("ring.new"), "half");

    AtomicFile.writePrivate(file, "whole");

    assertThat(file).hasContent("whole");
  }

  private static String mode(Path file) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
  }
}
