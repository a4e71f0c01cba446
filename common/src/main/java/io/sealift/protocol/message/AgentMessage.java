package io.sealift.protocol.message;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.sealift.model.AgentId;
import io.sealift.model.QualifiedAgentId;
import io.sealift.model.RegionId;
import io.sealift.model.release.ProgramRelease;
import io.sealift.runtime.json.JsonFlag;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A message from an agent about itself, on its region's compacted topic {@code
 * sealift.agents.<region>}. Only coordinators read it. When the agent stops, a tombstone removes
 * the message.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
public sealed interface AgentMessage extends MessageFromRegion {
  /** The heartbeat timeout for a busy agent, which sends a heartbeat every two seconds. */
  Duration HEARTBEAT_TIMEOUT = Duration.ofSeconds(8);

  /**
   * How long after its heartbeat timeout a site counts as reconnecting, and not yet as offline. So
   * a busy site is offline after a minute of silence.
   */
  Duration RECONNECT_GRACE = Duration.ofMinutes(1).minus(HEARTBEAT_TIMEOUT);

  /**
   * The heartbeat interval of a resting (idle) agent. It is below the two minutes after which NAT
   * routers drop idle connections.
   */
  Duration RESTING_HEARTBEAT_INTERVAL = Duration.ofMinutes(1);

  /**
   * The heartbeat timeout for a resting (idle) agent. It is long enough to tolerate one lost
   * heartbeat.
   */
  Duration RESTING_HEARTBEAT_TIMEOUT = Duration.ofSeconds(150);

  /**
   * How often a resting (idle) agent repeats a status message that has not changed, such as its
   * certificate or a failed link probe.
   */
  Duration RESTING_REPEAT_INTERVAL = Duration.ofHours(1);

  /**
   * The seconds of silence after which other agents treat an agent as gone. The timeout is long
   * enough to tolerate a short outage.
   */
  int ADDRESS_TIMEOUT_SECONDS = 75;

  /**
   * How many rate-limited attempts an agent may run in addition to those in its regular slots. They
   * mostly wait, so they need memory but little processor time.
   */
  int EXTRA_RATE_LIMITED_ATTEMPTS = 3;

  AgentId agentId();

  /**
   * An agent's heartbeat. Sent at startup and then every two seconds, or every minute while the
   * agent is idle.
   *
   * @param store the agent's store, which a coordinator has accepted
   * @param blockEndpoint serves sealed segments to other agents, and carries users' transfers
   * @param controlEndpoint serves grants and announcements of transfers over TLS, with the
   *     certificate below
   * @param ownEndpoint the control port at the machine's own address, if that differs from the
   *     configured address. It distinguishes cloned machines, which have identical settings
   * @param certificateSha256 digest of the control endpoint's certificate, 64 hexadecimal digits;
   *     clients accept only this certificate
   * @param grantPublicKey X25519 key for HPKE, raw 32 bytes in base64
   * @param signingPublicKey Ed25519 key for the agent's signatures, X.509 encoding in base64
   * @param slots how many attempts can run at once
   * @param freeSlots how many of the slots are idle now
   * @param resting whether the agent takes tasks only after a roll call
   * @param storeTotalBytes 0 if the agent cannot tell; see also {@link StoreStatus#UNLIMITED_BYTES}
   * @param sealBytesPerSecond measured by the self-test at start
   * @param seen the newest journal position that the agent has seen. The head office checks it
   *     before using the agent, to detect lost journal records
   * @param tunnel absent if the agent does not know the head office's port
   * @param epoch the agent does no more work for a journal with a lower {@link
   *     JournalPosition#journal}; absent before release 0.3.0
   * @param kafkaProblem why the agent cannot take tasks from Kafka, although it can register
   */
  @RecordBuilder
  record AgentRegistered(
      AgentId agentId,
      RegionId region,
      StoreIdentity store,
      ProgramRelease program,
      Endpoint blockEndpoint,
      Endpoint controlEndpoint,
      Optional<Endpoint> ownEndpoint,
      String certificateSha256,
      String grantPublicKey,
      String signingPublicKey,
      int slots,
      int freeSlots,
      boolean resting,
      long storeFreeBytes,
      long storeTotalBytes,
      String sealEngine,
      long sealBytesPerSecond,
      StoreStatus storeStatus,
      KeyProtection keyProtection,
      Instant at,
      Optional<SignedJournalPosition> seen,
      Optional<OtherAddresses> others,
      Optional<TunnelAccess> tunnel,
      Optional<Long> epoch,
      Optional<UntrustedText> kafkaProblem)
      implements AgentMessage, AgentMessageAgentRegisteredBuilder.With {
    private static final int MAX_CHARACTERS = 200;

    public AgentRegistered {
      Stream.of(certificateSha256, grantPublicKey, signingPublicKey, sealEngine)
          .filter(text -> text.length() > MAX_CHARACTERS || !TextSanitizer.isPrintable(text))
          .forEach(text -> {
            throw new IllegalArgumentException(
                "an agent's keys and names have at most 200 characters each, all printable");
          });
    }

    /**
     * Returns the heartbeat timeout: the agent is considered gone unless it registers again within
     * this time.
     */
    public Duration heartbeatTimeout() {
      return resting ? RESTING_HEARTBEAT_TIMEOUT : HEARTBEAT_TIMEOUT;
    }

    public QualifiedAgentId qualifiedId() {
      return new QualifiedAgentId(region, agentId);
    }
  }

  /**
   * An agent has opened a store that is not the accepted store of its region. Either the region has
   * no store yet, or it has another one. The agent is not registered and takes no tasks until
   * {@link DirectiveMessage.StoreAccepted} names its store.
   *
   * @param store empty if the agent cannot read or write its store's directory
   */
  record StoreOffered(AgentId agentId, RegionId region, Optional<StoreIdentity> store, Instant at)
      implements AgentMessage {
    public QualifiedAgentId qualifiedId() {
      return new QualifiedAgentId(region, agentId);
    }
  }

  /**
   * A machine's request for the exclusive use of an agent id, which keeps a cloned machine from
   * running as the same agent. It is repeated each second, until a coordinator approves it.
   *
   * @param machine identifies the machine, and differs between a clone and its original
   * @param address the machine's own address, for messages
   * @param heldAt the address of the machine that already uses the id, if an earlier request was
   *     refused. It tells even a restarted coordinator that the sender is a clone
   */
  record IdClaimed(
      AgentId agentId, RegionId region, String machine, Endpoint address, Optional<Endpoint> heldAt)
      implements AgentMessage {
    public IdClaimed {
      machine = TextSanitizer.of(machine, 200);
    }
  }

  /**
   * Reports the agent's Kafka client certificate, so that coordinators can warn before it expires.
   * When renewal is due, a coordinator that holds the CA key responds with {@link
   * DirectiveMessage.CertificateRenewed}.
   *
   * @param certificate in PEM, at most 16,384 characters
   */
  record CertificateHeld(AgentId agentId, RegionId region, String certificate)
      implements AgentMessage {
    /** How often an agent sends this message, unless it is resting (idle). */
    public static final Duration INTERVAL = Duration.ofMinutes(1);

    private static final int MAX_CHARACTERS = 16 << 10;

    public CertificateHeld {
      if (certificate.length() > MAX_CHARACTERS) {
        throw new IllegalArgumentException("a certificate has at most 16,384 characters");
      }
    }
  }

  /**
   * Reports which view the agent serves, and the address and public key with which hosts reach and
   * authenticate it. Sent after each change, and then every minute. The record stays when the agent
   * stops.
   *
   * @param publicKey Ed25519; it lasts across restarts
   * @param viewId the id of the view that is saved on disk; empty before the first view
   * @param usedAccessKeys up to 100 keys that hosts have used since the last message
   * @param unsavedViewId a newer view that the agent serves, but cannot save
   * @param missingPages the pages of the last received head that the agent lacks
   */
  record ViewApplied(
      AgentId agentId,
      RegionId region,
      Endpoint controlEndpoint,
      String publicKey,
      Optional<String> viewId,
      List<String> usedAccessKeys,
      Optional<OtherAddresses> others,
      Optional<String> unsavedViewId,
      Optional<List<Integer>> missingPages)
      implements AgentMessage {
    public static final int PAGE_COUNT = 256;
    public static final int MAX_ACCESS_KEYS = 100;
    private static final int MAX_CHARACTERS = 128;

    public ViewApplied {
      List<Integer> pages = missingPages.orElse(List.of());
      if (pages.size() > PAGE_COUNT
          || pages.stream().anyMatch(page -> page < 0 || page >= PAGE_COUNT)) {
        throw new IllegalArgumentException("a view has the pages 0 to 255");
      }
      if (usedAccessKeys.size() > MAX_ACCESS_KEYS
          || Stream.concat(
                  Stream.of(publicKey, viewId.orElse(""), unsavedViewId.orElse("")),
                  usedAccessKeys.stream())
              .anyMatch(
                  text -> text.length() > MAX_CHARACTERS || !TextSanitizer.isPrintable(text))) {
        throw new IllegalArgumentException(
            "a report about a view has at most 100 access keys, and 128 characters in each text");
      }
    }
  }

  /**
   * The results of probing the network links from the region's sources. One agent of each region
   * sends it after a change, and whenever it receives its list of peers.
   */
  record LinksProbed(AgentId agentId, RegionId region, List<LinkProbeResult> links)
      implements AgentMessage {}

  /**
   * The state of a site's backups. Sent after each change, and then every minute. All ids and
   * hashes have 32 hexadecimal digits.
   *
   * @param bootId identifies the site's machine since its last boot. If the head office has the
   *     same id, both run on one machine, so their copies of each other's backups would be lost
   *     together
   * @param recoveryKey the fingerprint of the recovery key that the site trusts; absent until there
   *     is one
   * @param keyRing a hash that changes with the key ring; absent while the ring is missing or
   *     outdated
   * @param held the site's newest backup of the head office
   * @param receiving the id of the head office's backup that the site is receiving now
   * @param receivedBytes how many bytes of the incoming backup have arrived
   * @param wantsReceipt true while the site waits to learn that another machine has its key ring,
   *     because only then it binds the ring's password to its TPM
   */
  record BackupsChecked(
      AgentId agentId,
      RegionId region,
      String bootId,
      Optional<String> recoveryKey,
      Optional<String> keyRing,
      Optional<HeldBackup> held,
      Optional<String> receiving,
      int receivedBytes,
      Optional<UntrustedText> failure,
      @JsonFlag boolean wantsReceipt)
      implements AgentMessage {
    public BackupsChecked {
      if (receivedBytes < 0
          || !Stream.of(
                  Optional.of(bootId), recoveryKey, keyRing, held.map(HeldBackup::state), receiving)
              .flatMap(Optional::stream)
              .allMatch(text -> text.matches("[0-9a-f]{32}"))) {
        throw new IllegalArgumentException("a report about backups has a malformed id or size");
      }
    }
  }

  /**
   * Identifies a backup of the head office that a site stores: a hash of the backed-up state, and
   * when the backup was made.
   */
  record HeldBackup(String state, Instant at) {}

  /**
   * A backup of the region's key ring, which a coordinator has asked for.
   *
   * @param file in base64
   */
  record KeyRingSaved(AgentId agentId, RegionId region, String file) implements AgentMessage {
    /**
     * The largest backup of a key ring, enough for about 1,500 keys. In base64, it must fit into a
     * site's record of 1 MiB.
     */
    public static final int MAX_BYTES = 720 << 10;
  }

  /**
   * The results of an agent's {@code sealift doctor} checks, and its recent log lines. Sent on
   * request, when the agent starts, after it was offline, and when a check's verdict changes.
   *
   * @param request the number of the last request for a diagnosis that the agent has received, or 0
   * @param absences the periods in which the agent was offline, oldest first
   * @param zone the machine's time zone; absent for UTC
   */
  record SiteDiagnosed(
      AgentId agentId,
      RegionId region,
      long request,
      List<CheckResult> checks,
      List<OfflinePeriod> absences,
      List<UntrustedText> log,
      Optional<String> zone)
      implements AgentMessage {
    public static final int MAX_CHECKS = 40;
    public static final int MAX_ABSENCES = 5;
    public static final int MAX_LINES = 200;
    public static final int MAX_LOG_CHARACTERS = 32_000;

    public SiteDiagnosed {
      // Drop an unknown zone instead of refusing the report: the site's Java may know newer zones.
      zone = zone.filter(id -> ZoneId.getAvailableZoneIds().contains(id));
      if (checks.size() > MAX_CHECKS
          || absences.size() > MAX_ABSENCES
          || log.size() > MAX_LINES
          || log.stream().mapToInt(line -> line.text().length()).sum() > MAX_LOG_CHARACTERS) {
        throw new IllegalArgumentException(
            "a diagnosis has too many checks or absences, or too long a log");
      }
    }
  }
}
