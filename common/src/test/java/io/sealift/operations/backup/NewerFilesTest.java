package io.sealift.operations.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.model.digest.Hashes;
import io.sealift.runtime.file.DataFormat;
import io.sealift.runtime.file.StateFile;
import io.sealift.runtime.json.ForwardCompatibleJson;
import io.sealift.runtime.json.StrictJson;
import io.sealift.security.recovery.RecoveryKey;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups and small files of a later release. */
class NewerFilesTest {
  private static final RecoveryKey KEY = SealedBackupTest.KEY;
  private static final String MAKER = KEY.headOfficeSigner().publicKey();

  @TempDir private Path home;

  record Inner(int size) {}

  record Saved(Inner inner, Optional<String> note) {}

  private SealedBackup held(int format, String field) throws IOException {
    byte[] header =
        StrictJson.bytes(
            Map.of(
                "label",
                SealedBackupTest.label("a"),
                "recoveryKey",
                KEY.publicHalf().fingerprint(),
                "signer",
                MAKER,
                field,
                "99.0.0"));
    byte[] context =
        ByteBuffer.allocate(7 + header.length)
            .put(new byte[] {'S', 'L', 'B', 'K', (byte) format})
            .putShort((short) header.length)
            .put(header)
            .array();
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    file.write(context);
    try (OutputStream plain = KEY.publicHalf().encrypt(context, file)) {
      plain.write(7);
    }
    file.write(
        Base64.getDecoder()
            .decode(
                KEY.headOfficeSigner()
                    .sign("sealift/1/backup", Hashes.sha256Hex(file.toByteArray()))));
    BackupDirectory holder = new BackupDirectory(home);
    holder.add(SealedBackup.read("file", file.toByteArray()), SealedBackupTest.NOW);
    holder.prune(SealedBackupTest.NOW);
    return holder.list().get(0).backup();
  }

  @Test
  void aBackupWithANewFieldOpens() throws IOException {
    assertThat(held(DataFormat.CURRENT, "later").content(KEY, MAKER)).containsExactly(7);
  }

  @Test
  void aHolderKeepsABackupThatItCannotOpen() throws IOException {
    SealedBackup backup = held(DataFormat.CURRENT + 1, ForwardCompatibleJson.NEEDS_RELEASE);

    assertThatThrownBy(() -> backup.content(KEY, MAKER))
        .hasMessageContaining("needs Sealift 99.0.0");
    assertThatThrownBy(() -> backup.content(KEY, "another")).hasMessageContaining("is forged");
  }

  @Test
  void anUpdateKeepsUnknownFields() throws IOException {
    Path file =
        Files.writeString(
            home.resolve("a"), "{\"inner\":{\"size\":1,\"x\":2},\"note\":\"n\",\"y\":3}");
    StateFile<Saved> state = StateFile.shared(file, Saved.class);
    Saved changed = new Saved(new Inner(1), Optional.empty());

    state.update(changed);

    assertThat(file).hasContent("{\"inner\":{\"size\":1,\"x\":2},\"y\":3}");
    assertThat(state.read()).contains(changed);
    Files.writeString(file, "{\"needsRelease\":\"99.0.0\"}");
    assertThatThrownBy(() -> state.update(changed)).hasMessageContaining("99.0.0");
    assertThatThrownBy(state::read).hasMessageContaining("99.0.0");
  }
}
