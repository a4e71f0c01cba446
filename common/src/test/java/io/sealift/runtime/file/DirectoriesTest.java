package io.sealift.runtime.file;

import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class DirectoriesTest {
  /** Like some network shares, it answers the sync of a directory with EINVAL. */
  private static final Path WITHOUT_SYNC = Path.of("/proc");

  @Test
  void aFileSystemWithoutSyncsOfDirectoriesFailsNoWork() {
    assertThatNoException().isThrownBy(() -> Directories.sync(WITHOUT_SYNC));
  }

  @Test
  void aStrictSyncNamesThePathAndTheOperation() {
    assertThatThrownBy(() -> Directories.syncStrictly(WITHOUT_SYNC))
        .hasMessage("/proc: cannot sync it: Invalid argument");
  }

  @Test
  void otherFailuresAreNotHidden() {
    assertThatThrownBy(() -> Directories.sync(WITHOUT_SYNC.resolve("missing")))
        .isInstanceOf(NoSuchFileException.class);
  }
}
