package io.sealift.security.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.operations.backup.PinnedRecoveryKey;
import io.sealift.operations.backup.SealedBackup;
import io.sealift.operations.backup.SealedBackupTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecoveryKeysTest {
  private final RecoveryKey first = SealedBackupTest.KEY;
  private final RecoveryKey second = RecoveryKey.generate();
  private final RecoveryKey third = RecoveryKey.generate();

  @Test
  void aKeyIsFoundInATextUnlessItHasATypo() {
    assertThat(RecoveryKey.findIn("Key: " + second.text() + ".").map(RecoveryKey::text))
        .contains(second.text());
    assertThat(RecoveryKey.findIn(first.text().replace("-0", "-1"))).isEmpty();
    assertThat(RecoveryKey.findInToken("sl1.a.b" + second.tokenSuffix()).map(RecoveryKey::text))
        .contains(second.text());
    assertThat(RecoveryKey.findInToken("sl1.a.b")).isEmpty();
  }

  @Test
  void onlyTheCurrentKeyNamesASuccessor() throws IOException {
    RecoveryKeys keys = RecoveryKeys.of(first).replacing(first, second);

    assertThatThrownBy(() -> keys.replacing(first, third)).hasMessageContaining("has not signed");
  }

  @Test
  void theNewestKeyOpensTheBackupsOfAllEarlierOnes() throws IOException {
    RecoveryKeys keys = RecoveryKeys.of(first).replacing(first, second).replacing(second, third);
    SealedBackup old = SealedBackup.read("old", SealedBackupTest.file("a"));

    assertThat(old.content(keys.keyFor(old::isFor, third), old.signer())).containsExactly(7);
  }

  @Test
  void aPinFollowsOnlyItsOwnSuccessors(@TempDir Path home) throws IOException {
    PinnedRecoveryKey pinnedKey = new PinnedRecoveryKey(home);
    pinnedKey.pin(first.publicHalf());

    assertThat(pinnedKey.follow(RecoveryKeys.of(third))).isFalse();
    assertThat(pinnedKey.follow(RecoveryKeys.of(first).replacing(first, second))).isTrue();
    assertThat(pinnedKey.follow(RecoveryKeys.of(first))).isFalse();
    assertThat(pinnedKey.follow(RecoveryKeys.of(first).replacing(first, third))).isFalse();
    assertThat(pinnedKey.read()).contains(second.publicHalf());
  }

  @Test
  void aDamagedPinAdmitsNoKey(@TempDir Path home) throws IOException {
    Files.writeString(home.resolve("recovery-key.pub"), "");

    assertThatThrownBy(() -> new PinnedRecoveryKey(home).follow(RecoveryKeys.of(third)))
        .hasMessageContaining("is damaged");
  }
}
