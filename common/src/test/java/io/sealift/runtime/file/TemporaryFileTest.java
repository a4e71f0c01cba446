package io.sealift.runtime.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Files of this process and its children. */
class TemporaryFileTest {
  @TempDir Path directory;

  @Test
  void aChildProcessWritesItAndThisProcessReadsIt() throws Exception {
    try (TemporaryFile file = TemporaryFile.create(directory)) {
      Process child = new ProcessBuilder("cp", "/bin/sh", file.path().toString()).start();

      assertThat(child.waitFor(30, TimeUnit.SECONDS)).isTrue();
      assertThat(Files.mismatch(file.path(), Path.of("/bin/sh"))).isEqualTo(-1);
    }
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void onLinuxNoNameCanBeLeftBehind() throws Exception {
    try (TemporaryFile file = TemporaryFile.create(directory)) {
      assertThat(directory).isEmptyDirectory();
      assertThat(file.path()).isEmptyFile();
    }
  }

  @Test
  void otherThreadsMayCloseTheirFilesMeanwhile() throws Exception {
    Callable<Boolean> creating =
        () -> {
          for (int i = 0; i < 100; i++) {
            TemporaryFile.create(directory).close();
          }
          return true;
        };
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      for (Future<Boolean> ended : threads.invokeAll(Collections.nCopies(8, creating))) {
        assertThat(ended.get()).isTrue();
      }
    } finally {
      threads.shutdown();
    }
  }
}
