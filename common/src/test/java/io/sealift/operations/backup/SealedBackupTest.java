package io.sealift.operations.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.security.recovery.RecoveryKey;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

public class SealedBackupTest {
  public static final RecoveryKey KEY =
      RecoveryKey.findIn("slr1-" + "0".repeat(64) + "6668").orElseThrow();
  public static final Instant NOW = Instant.parse("2026-03-01T00:30:00Z");
  private static final String MAKER = KEY.headOfficeSigner().publicKey();

  public static SealedBackup.Label label(String series) {
    return new SealedBackup.Label(Optional.empty(), series, "0".repeat(32), NOW);
  }

  public static byte[] file(String series) throws IOException {
    return SealedBackup.seal(
        label(series), KEY.publicHalf(), KEY.headOfficeSigner(), new byte[] {7});
  }

  /** Backups must outlive releases. The golden file is never edited. */
  @Test
  void theGoldenBackupOpensOnlyWithItsKey() throws IOException {
    Path golden = Path.of("src/test/resources/golden/backup.v2.bin");
    SealedBackup backup = SealedBackup.read(golden);

    assertThat(backup.label()).isEqualTo(label("a"));
    try (InputStream plain = HeadOfficeBackupParts.open(backup, KEY)) {
      assertThat(HeadOfficeBackupParts.readFrom(plain).parts())
          .hasEntrySatisfying("part", part -> assertThat(part.text("file")).isEqualTo("x"));
      assertThat(plain.readAllBytes()).containsExactly(7);
    }
    assertThatThrownBy(() -> backup.content(RecoveryKey.generate(), MAKER))
        .hasMessageContaining(KEY.publicHalf().fingerprint());
  }

  @Test
  void aFileThatIsAlteredOrCutAnywhereIsRefused() throws IOException {
    byte[] file = file("a");
    for (int at = 0; at < file.length; at++) {
      byte[] altered = file.clone();
      altered[at] ^= 1;
      assertRefused(altered);
      assertRefused(Arrays.copyOf(file, at));
    }
    assertRefused(Arrays.copyOf(file, file.length + 1));
  }

  private static void assertRefused(byte[] file) {
    assertThatThrownBy(() -> SealedBackup.read("file", file))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("damaged");
  }

  @Test
  void thePublicKeyIsNotEnoughToMakeABackup() throws IOException {
    byte[] forged =
        SealedBackup.seal(
            label("a"), KEY.publicHalf(), RecoveryKey.generate().headOfficeSigner(), new byte[1]);

    assertThatThrownBy(() -> HeadOfficeBackupParts.of(SealedBackup.read("file", forged), KEY))
        .hasMessageContaining("is forged");
  }

  @Test
  void aFileThatWasSwappedAfterItsCheckDoesNotOpen(@TempDir Path home) throws IOException {
    Path path = Files.write(home.resolve("backup"), file("a"));
    SealedBackup backup = SealedBackup.read(path);
    Files.write(path, file("a"));

    assertThatThrownBy(() -> backup.content(KEY, MAKER)).hasMessageContaining("damaged");
  }
}
