package io.sealift.protocol.message;

import io.sealift.model.AgentId;
import io.sealift.model.RegionId;
import io.sealift.protocol.view.SiteMessage;
import io.sealift.security.recovery.RecoveryKey;
import io.sealift.security.recovery.RecoveryKeys;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** One example of each message about backups. */
final class TestBackupMessages {
  private TestBackupMessages() {}

  static List<AgentMessage> agents() {
    AgentId agent = new AgentId("agent-a");
    RegionId south = new RegionId("south");
    var held = new AgentMessage.HeldBackup("d".repeat(32), Instant.parse("2026-03-01T12:00:00Z"));
    return List.of(
        new AgentMessage.BackupsChecked(
            agent,
            south,
            "a".repeat(32),
            Optional.of("b".repeat(32)),
            Optional.of("c".repeat(32)),
            Optional.of(held),
            Optional.of("e".repeat(32)),
            4,
            Optional.of(new UntrustedText("the disk is full")),
            false),
        new AgentMessage.KeyRingSaved(agent, south, "U0xCSw=="));
  }

  static List<SiteMessage> views() {
    RecoveryKey key = RecoveryKey.findIn("slr1-" + "0".repeat(64) + "6668").orElseThrow();
    return List.of(
        new SiteMessage.BackupWanted(RecoveryKeys.of(key)),
        new SiteMessage.BackupPiece("e".repeat(32), 9, 4, "U0xCSw=="));
  }
}
