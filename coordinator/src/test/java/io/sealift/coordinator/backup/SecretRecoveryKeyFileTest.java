package io.sealift.coordinator.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.account.CoordinatorDataDirectory;
import io.sealift.runtime.file.AtomicFile;
import io.sealift.security.recovery.PublicRecoveryKey;
import io.sealift.security.recovery.RecoveryKey;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SecretRecoveryKeyFileTest {
  private final CoordinatorDataDirectory files;
  private final SecretRecoveryKeyFile file;

  SecretRecoveryKeyFileTest(@TempDir Path home) {
    files = new CoordinatorDataDirectory(home);
    file = new SecretRecoveryKeyFile(files);
  }

  private PublicRecoveryKey keyInUse() throws IOException {
    return PublicRecoveryKeyFile.read(files).orElseThrow().keys().current();
  }

  @Test
  void coordinatorsThatStartTogetherAllUseTheKeyInThePrivateFile() throws Exception {
    int coordinators = 8;
    CyclicBarrier start = new CyclicBarrier(coordinators);
    Callable<PublicRecoveryKey> coordinator =
        () -> {
          start.await();
          file.createFirst();
          return keyInUse();
        };

    try (ExecutorService threads = Executors.newFixedThreadPool(coordinators)) {
      for (Future<PublicRecoveryKey> used :
          threads.invokeAll(Collections.nCopies(coordinators, coordinator))) {
        assertThat(used.get()).isEqualTo(file.read().orElseThrow().publicHalf());
      }
    }
    assertThat(Files.getPosixFilePermissions(files.secretRecoveryFile()))
        .isEqualTo(AtomicFile.PRIVATE);
    assertThat(files.secretRecoveryFile()).content().startsWith(RecoveryKey.HEAD_OFFICE_LABEL);
  }

  @Test
  void aStartAfterACrashUsesTheKeyThatTheUserMayHaveCopied() throws IOException {
    RecoveryKey key = RecoveryKey.generate();
    AtomicFile.writePrivate(files.secretRecoveryFile(), key.text());

    file.createFirst();

    assertThat(keyInUse()).isEqualTo(key.publicHalf());
  }

  @Test
  void aKeyThatWasTakenIsNotCreatedAgain() throws IOException {
    file.createFirst();
    PublicRecoveryKey first = keyInUse();
    file.erase();

    file.createFirst();

    assertThat(file.waiting()).isEmpty();
    assertThat(keyInUse()).isEqualTo(first);
  }

  @Test
  void aKeyThatWasTakenIsNotLeftInTheFreedBlocksOfItsFile() throws IOException {
    file.createFirst();
    int length = (int) Files.size(files.secretRecoveryFile());

    try (InputStream blocks = Files.newInputStream(files.secretRecoveryFile())) {
      file.erase();

      assertThat(blocks.readAllBytes()).isEqualTo(new byte[length]);
    }
    assertThat(file.waiting()).isEmpty();
  }

  @Test
  void aRestoreDeletesTheWaitingKeyOnlyIfItBringsAnotherOne() throws IOException {
    file.createFirst();
    file.deleteUnlessCurrent();
    assertThat(file.waiting()).isPresent();

    PublicRecoveryKeyFile.of(RecoveryKey.generate()).write(files);
    file.deleteUnlessCurrent();

    assertThat(file.waiting()).isEmpty();
  }
}
