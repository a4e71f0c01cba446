package io.sealift.coordinator.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.state.BackupSigners;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.KeyRingRecord;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AgentId;
import io.sealift.model.KeyRingId;
import io.sealift.model.RegionId;
import io.sealift.operations.backup.SealedBackup;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.view.SiteMessage;
import io.sealift.security.recovery.BackupSigner;
import io.sealift.security.recovery.PublicRecoveryKey;
import io.sealift.security.recovery.RecoveryKey;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/** A site's side of the exchange of backups, in memory. A test sets its fields. */
public final class FakeBranch {
  final RegionId region;
  String ring = "kr-1";
  int changes;
  BackupSigner signer = RecoveryKey.generate().headOfficeSigner();
  String bootId = "b".repeat(32);
  Optional<String> pin = Optional.empty();
  Optional<AgentMessage.HeldBackup> held = Optional.empty();
  boolean wantsReceipt;
  final List<String> receipts = new ArrayList<>();
  long receivedBytes;
  int receivedBackups;
  private final AgentId agent = new AgentId("agent-a");
  private final ByteArrayOutputStream file = new ByteArrayOutputStream();
  private Optional<String> receiving = Optional.empty();

  public FakeBranch(RegionId region) {
    this.region = region;
  }

  /** The journal's records of its key ring. */
  public List<Entity> records(ClusterState state) {
    KeyRingId id = new KeyRingId(ring);
    return List.of(
        KeyRingRecord.of(state, region).withRingId(Optional.of(id)),
        BackupSigners.of(state, region).with(id, signer.publicKey()));
  }

  private String state() {
    return "%032x".formatted(changes);
  }

  /** Reports, lets the coordinator do one round, and answers its messages. */
  public void round(ClusterBackupService backups) throws IOException, InterruptedException {
    backups.onAgentMessage(
        new AgentMessage.BackupsChecked(
            agent,
            region,
            bootId,
            pin,
            Optional.of(state()),
            held,
            receiving,
            file.size(),
            Optional.empty(),
            wantsReceipt));
    List<SiteMessage> sent = new ArrayList<>();
    backups.runRound(
        new ClusterBackupService.SiteChannel(
            () -> true, region::equals, (to, message) -> sent.add(message)));
    for (SiteMessage message : sent) {
      if (message instanceof SiteMessage.BackupWanted(var _, var kept) && kept.isPresent()) {
        receipts.add(kept.get());
      } else if (message instanceof SiteMessage.BackupWanted wanted) {
        PublicRecoveryKey key = wanted.recoveryKeys().current();
        pin = Optional.of(key.fingerprint());
        var label = new SealedBackup.Label(Optional.of(region), ring, state(), Instant.EPOCH);
        backups.onAgentMessage(
            new AgentMessage.KeyRingSaved(
                agent,
                region,
                Base64.getEncoder()
                    .encodeToString(SealedBackup.seal(label, key, signer, new byte[] {7}))));
      } else {
        receive((SiteMessage.BackupPiece) message);
      }
    }
  }

  private void receive(SiteMessage.BackupPiece piece) throws IOException {
    assertThat(piece.offset()).isEqualTo(file.size());
    receiving = Optional.of(piece.backupId());
    receivedBytes += piece.data().length();
    file.writeBytes(Base64.getDecoder().decode(piece.data()));
    if (file.size() == piece.size()) {
      SealedBackup.Label label = SealedBackup.read("received", file.toByteArray()).label();
      held = Optional.of(new AgentMessage.HeldBackup(label.state(), label.at()));
      receivedBackups++;
      receiving = Optional.empty();
      file.reset();
    }
  }
}
