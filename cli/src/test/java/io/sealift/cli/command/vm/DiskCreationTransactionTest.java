package io.sealift.cli.command.vm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskCreationTransactionTest {
  @Test
  void withoutHardLinksADiskGetsItsNameAndReplacesNothing(@TempDir Path directory)
      throws IOException {
    try (FileSystem zip =
        FileSystems.newFileSystem(directory.resolve("a.zip"), Map.of("create", "true"))) {
      Path disk = zip.getPath("/vm.qcow2");
      Files.writeString(DiskCreationTransaction.tempFileOf(disk), "first");
      DiskCreationTransaction.giveFinalName(disk);
      Files.writeString(DiskCreationTransaction.tempFileOf(disk), "second");

      assertThatThrownBy(() -> DiskCreationTransaction.giveFinalName(disk))
          .isInstanceOf(FileAlreadyExistsException.class);
      assertThat(disk).hasContent("first");
    }
  }
}
