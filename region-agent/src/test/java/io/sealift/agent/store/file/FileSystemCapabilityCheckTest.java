package io.sealift.agent.store.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.agent.store.StoreException;
import io.sealift.model.AgentId;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileSystemCapabilityCheckTest {
  private static final AgentId AGENT = new AgentId("north-1");

  @TempDir Path directory;

  @Test
  void theCheckLeavesNothingAndRemovesTheFilesOfAKilledAgent() throws Exception {
    Files.createFile(directory.resolve(".check-north-1.link"));

    FileSystemCapabilityCheck.require(directory, AGENT);

    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void aFileSystemThatCannotSyncDirectoriesIsRefusedByName() throws Exception {
    try (FileSystem zip =
        FileSystems.newFileSystem(directory.resolve("store.zip"), Map.of("create", "true"))) {
      Path store = Files.createDirectory(zip.getPath("/store"));

      assertThatThrownBy(() -> FileSystemCapabilityCheck.require(store, AGENT))
          .isInstanceOf(StoreException.class)
          .hasMessageStartingWith(
              "cannot use /store as a store: its file system lacks syncs of directories");
      assertThat(store).isEmptyDirectory();
    }
  }
}
