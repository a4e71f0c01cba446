package io.sealift.agent.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.agent.kms.local.KeyDirectiveTracker;
import io.sealift.agent.kms.local.KeyRingBackupCopy;
import io.sealift.agent.kms.local.KeyRingLocator;
import io.sealift.agent.kms.local.RegionKeyRing;
import io.sealift.model.AgentId;
import io.sealift.model.QualifiedAgentId;
import io.sealift.model.RandomIdSource;
import io.sealift.model.RegionId;
import io.sealift.operations.backup.BackupContents;
import io.sealift.operations.backup.BackupDirectory;
import io.sealift.operations.backup.PinnedRecoveryKey;
import io.sealift.operations.backup.SealedBackup;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.DirectiveMessage;
import io.sealift.protocol.view.SiteMessage;
import io.sealift.runtime.file.AtomicFile;
import io.sealift.runtime.json.StrictJson;
import io.sealift.runtime.schedule.ManualRuntime;
import io.sealift.security.recovery.RecoveryKey;
import io.sealift.security.recovery.RecoveryKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SiteBackupServiceTest {
  private static final RegionId SOUTH = new RegionId("south");
  @TempDir private Path home;
  private final RecoveryKey key = RecoveryKey.generate();
  private final RecoveryKey other = RecoveryKey.generate();
  private final List<AgentMessage> sent = new ArrayList<>();
  private RegionKeyRing ring;
  private PinnedRecoveryKey pinnedKey;
  private SiteBackupService backups;

  @BeforeEach
  void aSiteThatHasJoined() throws Exception {
    Clock clock = Clock.systemUTC();
    KeyDirectiveTracker keyDirectives = new KeyDirectiveTracker(SOUTH);
    ring =
        new RegionKeyRing(KeyRingLocator.in(home), keyDirectives, clock, clock, new SecureRandom());
    ring.create(new RandomIdSource());
    keyDirectives.apply(
        new DirectiveMessage.KeyRingAccepted(
            SOUTH,
            Optional.of(ring.check().ringId()),
            Optional.empty(),
            true,
            true,
            true,
            List.of(),
            false));
    pinnedKey = PinnedRecoveryKey.besideRing(home);
    pinnedKey.pin(key.publicHalf());
    backups =
        new SiteBackupService(
            new QualifiedAgentId(SOUTH, new AgentId("agent-a")),
            ring,
            pinnedKey,
            sent::add,
            new ManualRuntime(clock),
            clock);
  }

  @AfterEach
  void stop() {
    backups.close();
  }

  private AgentMessage lastAfter(SiteMessage message) {
    backups.onMessage(message);
    backups.check();
    return sent.getLast();
  }

  private SealedBackup backupBy(RecoveryKey maker) throws IOException {
    var label = new SealedBackup.Label(Optional.empty(), "a", "0".repeat(32), Instant.EPOCH);
    return SealedBackup.read(
        "file", SealedBackup.seal(label, key.publicHalf(), maker.headOfficeSigner(), new byte[1]));
  }

  private AgentMessage.BackupsChecked send(SealedBackup backup, int offset, int length)
      throws IOException {
    return (AgentMessage.BackupsChecked)
        lastAfter(
            new SiteMessage.BackupPiece(
                backup.id(),
                (int) backup.size(),
                offset,
                Base64.getEncoder().encodeToString(backup.readRange(offset, length))));
  }

  @Test
  void aTpmMayBindOnlyAPasswordThatABackupElsewhereHas() throws Exception {
    Path password = Path.of(ring.locator().toString(), "password");
    Path receipt = Files.createFile(password.resolveSibling("password.backed-up"));
    Optional<String> hash = ring.copy().map(KeyRingBackupCopy::fileHash);
    RecoveryKeys keys = RecoveryKeys.of(key);
    String known = Files.readString(password);

    lastAfter(new SiteMessage.BackupWanted(keys, Optional.of("0".repeat(32))));
    assertThat(receipt).as("the backup of another ring").isEmptyFile();

    AtomicFile.writePrivate(password, "newer\n" + known);
    var waiting = (AgentMessage.BackupsChecked) lastAfter(new SiteMessage.BackupWanted(keys, hash));
    assertThat(receipt).as("a backup without the first password").isEmptyFile();
    assertThat(waiting.wantsReceipt()).isTrue();

    AtomicFile.writePrivate(password, known);
    var done = (AgentMessage.BackupsChecked) lastAfter(new SiteMessage.BackupWanted(keys, hash));
    assertThat(receipt).isNotEmptyFile();
    assertThat(done.wantsReceipt()).isFalse();
  }

  @Test
  void aSignedSuccessorGetsABackupWithAllKeys() throws Exception {
    var saved =
        (AgentMessage.KeyRingSaved)
            lastAfter(new SiteMessage.BackupWanted(RecoveryKeys.of(key).replacing(key, other)));

    byte[] content = SealedBackup.decode("file", saved.file()).content(other, ring.backupSigner());
    assertThat(
            KeyRingBackupCopy.of(
                    StrictJson.read(content, BackupContents.class).files(),
                    KeyRingLocator.in(home.resolve("new")))
                .keys())
        .isEqualTo(KeyRingBackupCopy.read(ring.locator()).keys());
  }

  @Test
  void aHostileHeadOfficeGetsNoRingAndChangesNoPin() throws Exception {
    lastAfter(new SiteMessage.BackupWanted(RecoveryKeys.of(other)));

    assertThat(sent).hasOnlyElementsOfType(AgentMessage.BackupsChecked.class);
    assertThat(pinnedKey.read()).contains(key.publicHalf());
  }

  @Test
  void repeatedAndEarlyPiecesAreIgnored() throws Exception {
    SealedBackup backup = backupBy(key);
    for (int offset : List.of(0, 0, 200)) {
      assertThat(send(backup, offset, 100).receivedBytes()).isEqualTo(100);
    }

    assertThat(send(backup, 100, 1000).held()).isPresent();
    assertThat(new BackupDirectory(pinnedKey.directory()).list())
        .map(one -> one.backup().id())
        .containsExactly(backup.id());
  }

  @Test
  void aForgedBackupIsReportedAndDoesNotStopTheNext() throws Exception {
    assertThat(send(backupBy(other), 0, 1000).failure()).isPresent();
    assertThat(new BackupDirectory(pinnedKey.directory()).files()).isEmpty();

    assertThat(send(backupBy(key), 0, 1000).failure()).isEmpty();
  }
}
