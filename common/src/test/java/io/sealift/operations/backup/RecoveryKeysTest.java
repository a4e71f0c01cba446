package io.sealift.operations.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
    assertThat(RecoveryKey.in("Key: " + second.text() + ".").map(RecoveryKey::text))
        .contains(second.text());
    assertThat(RecoveryKey.in(first.text().replace("-0", "-1"))).isEmpty();
    assertThat(RecoveryKey.inToken("sl1.a.b" + second.tokenSuffix()).map(RecoveryKey::text))
        .contains(second.text());
    assertThat(RecoveryKey.inToken("sl1.a.b")).isEmpty();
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

    assertThat(old.content(keys.keyFor(old, third), old.signer())).containsExactly(7);
  }

  @Test
  void aPinFollowsOnlyItsOwnSuccessors(@TempDir Path home) throws IOException {
    PinnedRecoveryKey pin = new PinnedRecoveryKey(home);
    pin.pin(first.publicHalf());

    assertThat(pin.follow(RecoveryKeys.of(third))).isFalse();
    assertThat(pin.follow(RecoveryKeys.of(first).replacing(first, second))).isTrue();
    assertThat(pin.follow(RecoveryKeys.of(first))).isFalse();
    assertThat(pin.follow(RecoveryKeys.of(first).replacing(first, third))).isFalse();
    assertThat(pin.read()).contains(second.publicHalf());
  }

  @Test
  void aDamagedPinAdmitsNoKey(@TempDir Path home) throws IOException {
    Files.writeString(home.resolve("recovery-key.pub"), "");

    assertThatThrownBy(() -> new PinnedRecoveryKey(home).follow(RecoveryKeys.of(third)))
        .hasMessageContaining("is damaged");
  }
}
