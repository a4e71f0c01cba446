package io.sealift.protocol.view;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.sealift.model.AgentId;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.DirectiveMessage.AgentAddress;
import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.message.JournalHistory;
import io.sealift.protocol.message.SignedJournalPosition;
import io.sealift.protocol.message.SignedRevocations;
import io.sealift.security.recovery.RecoveryKeys;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/**
 * A message from the coordinator to one site, on the compacted topic {@code
 * sealift.views.<region>}: a part of the site's view, or one of the records below.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
public sealed interface SiteMessage
    permits ViewMessage,
        SiteMessage.ClaimAnswered,
        SiteMessage.PeerList,
        SiteMessage.PeerAddresses,
        SiteMessage.RollCall,
        SiteMessage.DiagnosisWanted,
        SiteMessage.BackupWanted,
        SiteMessage.BackupPiece,
        SiteMessage.PositionReached,
        SiteMessage.TunnelWanted {
  /** Returns the key of the Kafka record. Compaction keeps the last message of each key. */
  String key();

  /**
   * Approves or refuses a machine's request for the exclusive use of an agent id. Only the machine
   * that was approved last may work as that agent.
   *
   * @param heldAt in a refusal, the address of the agent that already uses the id; absent in an
   *     approval
   */
  record ClaimAnswered(AgentId agentId, String machine, Optional<Endpoint> heldAt)
      implements SiteMessage {
    /**
     * Returns the Kafka record key, which contains a 12-bit hash of the agent id. Compaction keeps
     * one record per key, so a site cannot fill the topic by inventing ids. If a hash collision
     * overwrites an answer, the agent asks again.
     */
    @Override
    public String key() {
      return (heldAt.isEmpty() ? "grant/" : "refusal/") + (agentId.value().hashCode() & 0xfff);
    }
  }

  /**
   * Names the regions that this region deals with. Each new owner of the engine sends it, and
   * repeats it hourly.
   *
   * @param probed the regions to probe
   * @param used those of them from which the region has recently copied, or tried to
   * @param addressed the regions whose {@link PeerAddresses} are valid
   */
  record PeerList(List<RegionId> probed, List<RegionId> used, List<RegionId> addressed)
      implements SiteMessage {
    @Override
    public String key() {
      return "peers";
    }
  }

  /**
   * The addresses and keys of all agents of a peer. They count only while the {@link PeerList}
   * names the peer, so a coordinator need not know which records its predecessors have left.
   */
  record PeerAddresses(RegionId region, List<AgentAddress> agents) implements SiteMessage {
    @Override
    public String key() {
      return "peer/" + region;
    }
  }

  /** Wakes the region's resting agents. */
  record RollCall(Instant at) implements SiteMessage {
    @Override
    public String key() {
      return "roll-call";
    }
  }

  /**
   * Asks the region's agents for their doctor results and logs. The only parameter is a request
   * number, which the responses echo, so the head office cannot make a site read an arbitrary file
   * or contact an arbitrary address.
   */
  record DiagnosisWanted(long request) implements SiteMessage {
    @Override
    public String key() {
      return "diagnosis-wanted";
    }
  }

  /**
   * Asks the region's agents for a backup of their key ring.
   *
   * @param keptElsewhere if present, the message is the receipt for an earlier request: another
   *     machine than the site's has the backup of the ring with this hash
   */
  record BackupWanted(RecoveryKeys recoveryKeys, Optional<String> keptElsewhere)
      implements SiteMessage {
    public BackupWanted(RecoveryKeys recoveryKeys) {
      this(recoveryKeys, Optional.empty());
    }

    @Override
    public String key() {
      return "backup-wanted";
    }
  }

  /**
   * A piece of the head office's backup. The next piece is sent only after the site has
   * acknowledged this one. So updates of the view never queue behind a whole backup, and pieces do
   * not pile up for an offline site.
   *
   * @param size of the whole backup, in bytes
   * @param data in base64
   */
  record BackupPiece(String backupId, int size, int offset, String data) implements SiteMessage {
    /** The maximum size in bytes of a backup that a site accepts. */
    public static final int MAX_BACKUP_BYTES = 4 << 20;

    public BackupPiece {
      if (!backupId.matches("[0-9a-f]{32}")
          || offset < 0
          || offset >= size
          || size > MAX_BACKUP_BYTES) {
        throw new IllegalArgumentException("a piece of a backup has a malformed id or size");
      }
      // Validate the base64 here, so that the receiver need not.
      var _ = Base64.getDecoder().decode(data);
    }

    @Override
    public String key() {
      return "backup-piece";
    }
  }

  /**
   * The journal's position while a restore keeps the site's view from changing. It makes the agents
   * stop all work for earlier journals, and lets them prove a further loss of decisions.
   *
   * @param earlier the earlier periods of engine ownership that led to that state, the oldest first
   * @param revocations those that were decided since the restore, which the unchanged view lacks
   */
  record PositionReached(
      SignedJournalPosition state,
      List<JournalHistory.Term> earlier,
      List<SignedRevocations> revocations)
      implements SiteMessage {
    @Override
    public String key() {
      return "position";
    }

    public JournalHistory history() {
      return new JournalHistory(state.position(), earlier);
    }
  }

  /**
   * Asks an agent without open ports to dial back, because another site waits for a connection to
   * it.
   *
   * @param certificateSha256 names one run of an agent, so that it ignores old calls after a
   *     restart
   * @param blockPort false for the control port
   * @param callId a random value that is valid once, for a few seconds
   */
  record TunnelWanted(String certificateSha256, boolean blockPort, RegionId caller, String callId)
      implements SiteMessage {
    @Override
    public String key() {
      return "tunnel-wanted";
    }
  }
}
