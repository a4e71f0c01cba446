package io.sealift.app.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.agent.envelope.DataKey;
import io.sealift.agent.kms.EncryptionContext;
import io.sealift.agent.kms.GeneratedDataKey;
import io.sealift.agent.kms.Kms;
import io.sealift.agent.kms.KmsException;
import io.sealift.agent.kms.local.KeyRingBackupCopy;
import io.sealift.agent.kms.local.KeyRingLocator;
import io.sealift.agent.kms.local.KeyRingSettings;
import io.sealift.agent.testing.LoneKms;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.KeyId;
import io.sealift.model.KeyReference;
import io.sealift.model.RandomIdSource;
import io.sealift.model.RegionId;
import io.sealift.model.SealId;
import io.sealift.model.SnapshotId;
import io.sealift.model.TaskId;
import io.sealift.operations.backup.BackupContents;
import io.sealift.protocol.message.TaskHeader;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.message.TaskMessage.KeyAction;
import io.sealift.protocol.message.WrappedKey;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code join} does with the key ring that it receives. */
@Tag("gate")
class KeyRingRestorerTest {
  private static final RegionId SOUTH = new RegionId("south");
  private static final KeyId KEY = new KeyId("key-a");
  private static final AccountId OWNER = new AccountId("acme");
  private static final EncryptionContext CONTEXT =
      new EncryptionContext(SOUTH, new SnapshotId("s-1"), new SealId("c-1"));

  @TempDir private Path home;

  @Test
  void aJoinMergesTwoHistoriesThatRotatedTheSameKeyAndTheDataKeysOfBothOpen() throws Exception {
    Path lost = home.resolve("lost");
    Path local = Files.createDirectory(home.resolve("local"));
    change(open(lost), KeyAction.CREATE);
    KeyRingBackupCopy.read(KeyRingLocator.in(lost))
        .restoreTo(KeyRingLocator.in(local), Clock.systemUTC().instant());
    Map<WrappedKey, String> dataKeys = new HashMap<>();
    for (Path ring : List.of(lost, local)) {
      Kms kms = open(ring);
      change(kms, KeyAction.ROTATE);
      try (GeneratedDataKey generated = kms.generateDataKey(KeyReference.of(KEY), OWNER, CONTEXT)) {
        dataKeys.put(generated.wrapped(), unwrap(kms, generated.wrapped()));
      }
    }
    var received = new BackupContents(KeyRingBackupCopy.read(KeyRingLocator.in(lost)).files());
    var restorer =
        new KeyRingRestorer(
            SOUTH, KeyRingSettings.in(local), home.resolve("store"), Optional.empty());

    restorer.importRing(received, _ -> {});
    restorer.importRing(received, _ -> {});

    Kms merged = open(local);
    assertThat(dataKeys)
        .hasSize(2)
        .allSatisfy((wrapped, plain) -> assertThat(unwrap(merged, wrapped)).isEqualTo(plain));
  }

  private static Kms open(Path ring) throws KmsException {
    return LoneKms.ring(KeyRingLocator.in(ring), SOUTH, Clock.systemUTC()).keyService();
  }

  private static void change(Kms kms, KeyAction action) throws KmsException {
    var head =
        new TaskHeader(
            new TaskId(TaskId.PREFIX + new RandomIdSource().next()),
            1,
            new CopyJobId("j-1"),
            SOUTH);
    kms.change(
        new TaskMessage.ChangeKey(
            head, action, KEY, OWNER, "", Optional.empty(), Optional.empty()));
  }

  private static String unwrap(Kms kms, WrappedKey wrapped) {
    try (DataKey key = kms.unwrap(wrapped, CONTEXT)) {
      return key.withBytes(HexFormat.of()::formatHex);
    } catch (KmsException e) {
      throw new AssertionError(e);
    }
  }
}
