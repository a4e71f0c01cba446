package io.sealift.protocol.message;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.sealift.model.AccessRight;
import io.sealift.model.AgentId;
import io.sealift.model.ClusterId;
import io.sealift.model.CopyJobId;
import io.sealift.model.IdFormat;
import io.sealift.model.KeyId;
import io.sealift.model.KeyRingId;
import io.sealift.model.QualifiedAgentId;
import io.sealift.model.RegionId;
import io.sealift.model.StoreId;
import io.sealift.model.release.ReleaseNumber;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A message to all agents, on the compacted topic {@code sealift.directives}. For each key, the
 * last message is valid. Every agent reads the whole topic when it starts.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
public sealed interface DirectiveMessage {
  String key();

  /** The directives for the targets of a job. A target that is not listed runs without a limit. */
  record JobDirectives(CopyJobId jobId, Map<RegionId, TargetDirective> targets)
      implements DirectiveMessage {
    public JobDirectives {
      targets = Map.copyOf(targets);
    }

    @Override
    public String key() {
      return jobId.value();
    }
  }

  /**
   * A coordinator's public key for tickets, and its current time. Repeated each minute, so that
   * agents need not trust their own clocks. A coordinator has only one key: after a restart, its
   * new key replaces the old one.
   *
   * @param publicKey Ed25519, X.509 encoding in base64
   * @param at the monotonic time by which tickets expire
   * @param wallClock the coordinator's time of day; absent if it is about {@code at}
   * @param confirmed a time that has certainly been reached, even if the wall clock has jumped
   *     ahead; absent if it equals the wall clock
   * @param release the coordinator's Sealift release
   */
  record TicketKey(
      String coordinatorId,
      String publicKey,
      Instant at,
      Optional<Instant> wallClock,
      Optional<Instant> confirmed,
      ReleaseNumber release)
      implements DirectiveMessage {
    /** The prefix of the Kafka record keys for this type of directive. */
    public static final String KEY_PREFIX = "ticket-key/";

    /**
     * How many of its once-a-minute announcements a coordinator may miss before another coordinator
     * removes its ticket key.
     */
    public static final int MISSED_ANNOUNCEMENTS = 6;

    /**
     * Returns a copy with wall-clock times added. Redundant times are omitted to keep the message
     * small.
     *
     * @param now the coordinator's wall-clock time
     * @param confirmedTime a time that has certainly been reached, even if the clock has jumped
     *     ahead
     */
    public TicketKey withTimes(Instant now, Instant confirmedTime) {
      Optional<Instant> wallClockTime =
          Duration.between(at, now).abs().toSeconds() > 0 ? Optional.of(now) : Optional.empty();
      Optional<Instant> confirmedIfDifferent =
          confirmedTime.equals(now) ? Optional.empty() : Optional.of(confirmedTime);
      return new TicketKey(
          coordinatorId, publicKey, at, wallClockTime, confirmedIfDifferent, release);
    }

    @Override
    public String key() {
      return KEY_PREFIX + coordinatorId;
    }
  }

  /** The only store that a region's agents may use. */
  record StoreAccepted(RegionId region, StoreId storeId, ClusterId clusterId)
      implements DirectiveMessage {
    /** The prefix of the Kafka record keys for this type of directive. */
    public static final String KEY_PREFIX = "store/";

    @Override
    public String key() {
      return KEY_PREFIX + region;
    }
  }

  /**
   * A right was withdrawn, so agents refuse every ticket that needs it. The record is removed when
   * the right is restored, or when the last ticket that may need it has expired.
   */
  record RightWithdrawn(AccessRight right) implements DirectiveMessage {
    /** The prefix of the Kafka record keys for this type of directive. */
    public static final String KEY_PREFIX = "withdrawn/";

    @Override
    public String key() {
      return key(right);
    }

    public static String key(AccessRight right) {
      return KEY_PREFIX + right;
    }
  }

  /**
   * The only key ring that a region's agents may use.
   *
   * @param ringId empty while the region has none. The first ring that an agent reports becomes the
   *     region's
   * @param givenUpAt when an administrator last declared keys of the region lost
   * @param inOrder whether the journal knows of no problem with the ring
   * @param mayDestroy whether agents may destroy keys. False while a restore waits for its
   *     confirmation
   * @param mayRotate whether keys may be rotated. False while stored snapshots may use key versions
   *     that are unknown to both the journal and the key ring
   * @param needed the key versions that stored snapshots use, but that are missing from the journal
   * @param needsVault whether the region has disks that only Vault opens
   */
  record KeyRingAccepted(
      RegionId region,
      Optional<KeyRingId> ringId,
      Optional<Instant> givenUpAt,
      boolean inOrder,
      boolean mayDestroy,
      boolean mayRotate,
      List<KeyId> needed,
      boolean needsVault)
      implements DirectiveMessage {
    /** Returns the directive of a region that has no ring yet. */
    public static KeyRingAccepted none(RegionId region) {
      return new KeyRingAccepted(
          region, Optional.empty(), Optional.empty(), false, false, false, List.of(), false);
    }

    @Override
    public String key() {
      return "key-ring/" + region;
    }
  }

  /**
   * A key as the journal knows it. Agents compare their key ring with it.
   *
   * @param description the key's metadata, without the owner's free-text description
   * @param lostVersions the key versions that an administrator has declared lost. Their numbers are
   *     never used again
   * @param givenUpAt when keys of the region were last declared lost. This record is valid only
   *     while {@link KeyRingAccepted} has the same time
   */
  record KeyKnown(
      KeyDescription description, List<Integer> lostVersions, Optional<Instant> givenUpAt)
      implements DirectiveMessage {
    /** The prefix of the Kafka record keys for this type of directive. */
    public static final String KEY_PREFIX = "key/";

    public KeyKnown {
      lostVersions = List.copyOf(lostVersions);
    }

    @Override
    public String key() {
      return KEY_PREFIX + description.keyId();
    }
  }

  /**
   * Delivers a renewed certificate to a region. Only the agents with the matching private key
   * install it.
   *
   * @param certificate in PEM
   */
  record CertificateRenewed(RegionId region, String certificate) implements DirectiveMessage {
    @Override
    public String key() {

      return "certificate/" + region;
    }
  }

  /**
   * Where other agents find an agent, and its public keys. Sent only after a change. The record is
   * removed when the agent stops, or after an hour of silence.
   *
   * @param agent the agent's registration, with placeholders in the fields that other agents do not
   *     need
   * @param silent whether the agent's heartbeats have stopped; the agent may still serve blocks
   */
  record AgentAddress(AgentMessage.AgentRegistered agent, boolean silent)
      implements DirectiveMessage {
    /** The prefix of the Kafka record keys for this type of directive. */
    public static final String KEY_PREFIX = "address/";

    @Override
    public String key() {
      return KEY_PREFIX + agent.region() + "/" + agent.agentId();
    }

    /**
     * Parses a Kafka record key of the form {@code address/REGION/AGENT}. Returns empty for any
     * other key.
     */
    public static Optional<QualifiedAgentId> agentOf(String key) {
      if (!key.matches(KEY_PREFIX + IdFormat.NAME + "/" + IdFormat.NAME)) {
        return Optional.empty();
      }
      String[] parts = key.split("/", -1);
      return Optional.of(new QualifiedAgentId(new RegionId(parts[1]), new AgentId(parts[2])));
    }
  }

  /**
   * The region was removed from the cluster, so all other agents must refuse its agents. The record
   * is removed if the name is added again.
   */
  record RegionRemoved(RegionId region) implements DirectiveMessage {
    /** The prefix of the Kafka record keys for this type of directive. */
    public static final String KEY_PREFIX = "removed/";

    @Override
    public String key() {
      return KEY_PREFIX + region;
    }
  }

  /**
   * A region's rate limits and hub.
   *
   * @param bytesPerSecond for each agent; 0 while the region receives nothing, absent without a
   *     limit
   * @param via the region's hub
   * @param sendBytesPerSecond for each agent; 0 while the region sends nothing, absent without a
   *     limit
   */
  record RegionDirective(
      RegionId region,
      Optional<Long> bytesPerSecond,
      Optional<RegionId> via,
      Optional<Long> sendBytesPerSecond)
      implements DirectiveMessage {
    @Override
    public String key() {
      return "region/" + region;
    }
  }
}
