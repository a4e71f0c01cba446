package io.sealift.coordinator.problem;

import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.progress.SiteContacts;
import io.sealift.coordinator.progress.ViewSyncTracker;
import io.sealift.coordinator.query.RegionJsonMapper;
import io.sealift.coordinator.query.VersionGrowth;
import io.sealift.coordinator.state.KeyRingRecord;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.RegionStore;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.RegionId;
import io.sealift.model.release.ProgramRelease;
import io.sealift.model.release.ProtocolVersion;
import io.sealift.protocol.api.KeyProtectionJson;
import io.sealift.protocol.api.KeyRingCondition;
import io.sealift.protocol.api.RegionJson;
import io.sealift.protocol.api.Remedy;
import io.sealift.protocol.api.SiteContact;
import io.sealift.protocol.api.StoreJson;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.KeyProtection;
import io.sealift.protocol.message.StoreStatus;
import io.sealift.protocol.message.UntrustedText;
import io.sealift.protocol.message.WriteProblem;
import io.sealift.runtime.config.ByteSize;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the problems of a region's agents, store and keys. They are visible to every caller that
 * may use the region.
 *
 * @param largestRule the rule whose versions add the most, of those that keep all in this region
 */
record RegionChecks(
    ClusterState state,
    RegionJson region,
    boolean isAtHeadOffice,
    Optional<VersionGrowth> largestRule,
    List<ProblemFinding> findings) {
  /** A store is nearly full below this free fraction. */
  private static final double NEARLY_FULL_FRACTION = 0.1;

  /**
   * Appended to advice about starting an agent. A trial cluster ({@code sealift up}) can only be
   * restarted as a whole.
   */
  private static final String TRIAL_HINT = " In a trial, restart 'up' for that.";

  /**
   * The grace period before a site with an outdated view is reported as behind. Changes normally
   * reach a connected site sooner.
   */
  private static final Duration PROPAGATION_GRACE_PERIOD = Duration.ofSeconds(10);

  void run(LiveAgents agents, Instant now) {
    Optional<WriteProblem> writeProblem =
        RegionJsonMapper.writeProblem(agents.aliveIn(region.region(), now));
    checkStore(writeProblem);
    checkKeys();
    Optional<ProtocolVersion.Mismatch> mismatch = agents.mismatch(region.region(), now);
    mismatch.ifPresent(this::reportMismatch);
    if (region.agents() == 0 && mismatch.isEmpty()) {
      reportNoAgent(agents, now);
    }
    agents.cloneIn(region.region(), now).ifPresent(this::reportClone);
    agents.aliveIn(region.region(), now).stream()
        .flatMap(agent -> agent.kafkaProblem().stream())
        .findFirst()
        .ifPresent(this::reportKafkaProblem);
    // Also count the site as behind while a request to disable one of its keys is pending. The view
    // shows such a change only after the site has updated its key ring.
    Optional<ViewSyncTracker.SiteLag> lag =
        Stream.concat(
                agents.views().behind(region.region(), now).stream(),
                state.openWork().keyChangesIn(region.region()).stream()
                    .filter(RegionChecks::withdrawsKey)
                    .map(change ->
                        new ViewSyncTracker.SiteLag(
                            "it has not disabled a key yet", change.createdAt())))
            .min(Comparator.comparing(ViewSyncTracker.SiteLag::since))
            .filter(siteLag -> siteLag.since().plus(PROPAGATION_GRACE_PERIOD).isBefore(now));
    writeProblem.ifPresent(this::reportCannotWrite);
    lag.ifPresent(this::reportBehind);
  }

  private void reportKafkaProblem(UntrustedText reason) {
    add(ProblemCode.AGENT_CANNOT_TAKE_TASKS, "An agent of %s cannot take tasks from Kafka")
        .detail(
            "Its imports and copies wait. The %s. Run 'sealift doctor' on its machine."
                .formatted(reason.attributedTo(region.region())))
        .causedBy(RootCauseAnalysis.any(ProblemCode.KAFKA_UNAVAILABLE));
  }

  private void reportCannotWrite(WriteProblem problem) {
    boolean isBucket = problem.target() == WriteProblem.Target.BUCKET;
    add(ProblemCode.SITE_CANNOT_WRITE, "%s cannot write")
        .detail(
            "The reason: %s. It still serves its images and disk keys, but %s. %s."
                .formatted(
                    problem.describe(),
                    switch (problem.target()) {
                      case BUCKET, STORE -> "takes no copies or imports";
                      case KEY_RING -> "saves no key changes or backups";
                      case AUDIT_LOG -> "its audit records go into its log";
                      case OTHER -> "other work may wait";
                    },
                    switch (problem.cause()) {
                      case FULL ->
                          isBucket
                              ? "Delete old images, or raise the bucket's quota"
                              : "Free some space or inodes on that disk";
                      case READ_ONLY ->
                          isBucket
                              ? "Check its S3 server"
                              : "Repair the file system, and mount it writable. If this problem"
                                  + " stays, restart the agent";
                      case DENIED -> "Give the agent the right to write there";
                      case OTHER -> "Run 'sealift doctor' on its machine";
                    }));
  }

  private static boolean withdrawsKey(Operation operation) {
    return operation.kind() instanceof Operation.KeyChange change && change.action().withdraws();
  }

  private void reportBehind(ViewSyncTracker.SiteLag siteLag) {
    add(ProblemCode.SITE_BEHIND, "%s is behind")
        .detail(
            ("The reason: %s. Until it catches up, releases, rollbacks and disabled keys do not"
                    + " reach its hosts.")
                .formatted(siteLag.reason()))
        .causedBy(
            RootCauseAnalysis.in(
                    region.region(),
                    ProblemCode.NO_AGENT,
                    ProblemCode.SITE_CANNOT_WRITE,
                    ProblemCode.STORE_UNKNOWN)
                .or(ProblemFinding::cutsOffAll)
                .or(ClusterChecks.suspensionOf(state, region.region()))
                .or(
                    Restore.isUnconfirmed(state)
                        ? RootCauseAnalysis.any(ProblemCode.RESTORE_UNCONFIRMED)
                        : RootCauseAnalysis.NONE)
                .or(
                    Restore.awaitsComparison(state, region.region())
                        ? RootCauseAnalysis.any(ProblemCode.RESTORE_COMPARING)
                        : RootCauseAnalysis.NONE))
        .textUnderCause(cause ->
            region.agents() == 0
                ? Optional.of(
                    region.region()
                        + " is behind: releases, rollbacks and disabled keys do not reach it")
                : Optional.empty())
        .since(siteLag.since())
        .warning();
  }

  /**
   * Reports that two machines use one agent id. The text does not say which is the clone, because
   * the clone might have started before the original.
   */
  private void reportClone(AgentMessage.IdClaimed claim) {
    add(ProblemCode.AGENT_CLONED, "%s has a cloned machine")
        .detail(
            ("Two machines run agent %s: the first at %s, and a second at %s, which takes no work."
                    + " Stop the one that is a clone. If you stop the first, reboot the second.")
                .formatted(claim.agentId(), claim.heldAt().orElseThrow(), claim.address()));
  }

  private void reportMismatch(ProtocolVersion.Mismatch mismatch) {
    (mismatch.isPeerNewer()
            ? add(ProblemCode.PROGRAM_TOO_NEW, "%s waits for an upgrade of the head office")
            : add(
                ProblemCode.PROGRAM_TOO_OLD,
                "%s needs Sealift " + ProgramRelease.CURRENT.version()))
        .detail(
            "Its hosts still read, but it counts as offline: %s."
                .formatted(mismatch.advice("the head office", "region " + region.region())));
  }

  private void reportNoAgent(LiveAgents agents, Instant now) {
    RegionId id = region.region();
    if (region.contact() == SiteContact.NOT_JOINED) {
      add(ProblemCode.NO_AGENT, "%s waits for its first agent")
          .detail("Join a machine, and start its agent.")
          .remedy(Remedy.of("to get the command that joins it", "region add", id));
      return;
    }
    SiteContacts contacts = agents.contacts();
    SiteContact contact = contacts.of(id, now);
    String portAdvice =
        isAtHeadOffice ? "" : ClusterChecks.directPortAdvice(agents.links(), List.of(id));
    Predicate<ProblemFinding> widerOutage =
        RootCauseAnalysis.any(ProblemCode.HEAD_OFFICE_CUT_OFF)
            .or(
                contacts
                    .silentHubOf(state, id, now)
                    .map(hub -> RootCauseAnalysis.in(hub, ProblemCode.NO_AGENT))
                    .orElse(RootCauseAnalysis.NONE));
    ProblemFinding finding =
        add(ProblemCode.NO_AGENT, "%s is offline")
            .tentative(contact == SiteContact.RECONNECTING || contact == SiteContact.ONLINE)
            .detail("If only its link is down, its hosts still read." + portAdvice)
            .causedBy(cause ->
                cause.cutsOff(id)
                    || ClusterChecks.suspensionOf(state, id).test(cause)
                    || (contact == SiteContact.UNKNOWN && widerOutage.test(cause)))
            .textUnderCause(cause ->
                Optional.of(
                    cause.isIn(id)
                        ? id + " is offline"
                        : "The state of %s is unknown".formatted(id)))
            .remedy(Remedy.of("to see its last checks and log", "region logs", id));
    region.lastSeenAt().ifPresent(finding::since);
    // A heartbeat has ended any earlier outage, also one that this coordinator has saved.
    agents.lastHeard(id).filter(at -> !at.isAfter(now)).ifPresent(finding::exactlySince);
  }

  private void checkStore(Optional<WriteProblem> writeProblem) {
    RegionStore.missing(state, region.region())
        .ifPresent(missing ->
            add(ProblemCode.STORE_MISSING, "The store of %s is missing")
                .detail(
                    "Its images cannot be used. Mount it."
                        + " The agent's service then starts by itself."
                        + TRIAL_HINT)
                .since(missing.since())
                .cuttingOff()
                .remedy(
                    Remedy.of(
                        "if it is lost, start them with an empty store, and run",
                        "region accept-store",
                        region.region())));
    Optional<String> outage = region.store().flatMap(StoreJson::problem);
    if (outage.isPresent()) {
      add(ProblemCode.STORE_UNAVAILABLE, "The store of %s is unavailable")
          .detail(
              "The reason: %s. Copies wait. Check its %s."
                  .formatted(
                      outage.get(),
                      region.store().orElseThrow().kind() == StoreStatus.Kind.S3
                          ? "S3 server"
                          : "disk"));
    }
    if (region.storeUnknown()) {
      add(ProblemCode.STORE_UNKNOWN, "The store of %s has unknown images")
          .detail(
              "It has images that the head office does not know. If the journal"
                  + " was lost, stop the coordinators and restore a backup with --replace-journal.")
          .remedy(
              Remedy.of(
                  "without a backup, or if the region was added again",
                  "rebuild",
                  "--region",
                  region.region()));
    }
    checkSpace(writeProblem);
  }

  /** Warns before a copy is refused. The free space that agents report excludes their reserve. */
  private void checkSpace(Optional<WriteProblem> writeProblem) {
    long free = region.storeFreeBytes();
    long total = region.storeTotalBytes();
    // No deletion makes room for a version that is larger than the disk.
    long nextVersionBytes =
        largestRule
            .map(rule -> rule.addedBytesIn(region.region()))
            .filter(bytes -> bytes <= total)
            .orElse(0L);
    if (free < total * NEARLY_FULL_FRACTION || free < nextVersionBytes) {
      ProblemFinding finding = add(ProblemCode.STORE_NEARLY_FULL, "The store of %s is almost full");
      largestRule.ifPresent(rule ->
          finding.forAdministrators(
              "The rule of %s in account %s keeps all versions, and the newest added %s."
                  .formatted(
                      rule.name().name(),
                      rule.name().account(),
                      ByteSize.formatRounded(rule.addedBytesIn(region.region())))));
      finding
          .detail(
              "Only %s is left for images, and copies that add more are refused. Keep fewer versions with --keep, delete images, or add space."
                  .formatted(ByteSize.formatRounded(free)))
          .remedy(
              Remedy.of("to delete all but the newest N", "image replicate", "NAME", "--keep", "N"))
          .causedBy(
              writeProblem
                  .filter(problem -> problem.target() == WriteProblem.Target.STORE)
                  .map(any -> RootCauseAnalysis.in(region.region(), ProblemCode.SITE_CANNOT_WRITE))
                  .orElse(RootCauseAnalysis.NONE))
          .warning();
    }
  }

  private void checkKeys() {
    Optional<String> outage = region.keyProtection().flatMap(KeyProtectionJson::problem);
    if (outage.isPresent()) {
      add(ProblemCode.KEYS_UNAVAILABLE, "The keys of %s are unavailable")
          .detail(
              "The reason: %s. Copies wait. Check %s."
                  .formatted(
                      outage.get(),
                      region.keyProtection().orElseThrow().kind() == KeyProtection.Kind.VAULT
                          ? "that Vault is unsealed, and that the agents' token is valid"
                          : "the agent's keys.* settings"));
    }
    KeyRingCondition condition = KeyRingRecord.of(state, region.region()).condition();
    if (condition == KeyRingCondition.MISSING) {
      ProblemFinding finding =
          add(ProblemCode.KEY_RING_MISSING, "The key ring of %s is unusable")
              .detail(
                  "It is missing or does not open, so the region's images cannot be used."
                      + " Put it back, and start the region's agents."
                      + TRIAL_HINT);
      finding.remedy(restoreRemedy()).cuttingOff();
      region
          .keyRingProblem()
          .ifPresent(reason -> finding.forAdministrators("The cause: " + reason + "."));
    } else if (condition == KeyRingCondition.OUTDATED) {
      add(ProblemCode.KEY_RING_OUTDATED, "The key ring of %s is outdated")
          .detail(
              "It lacks keys. Put the newest one back, and"
                  + " start the region's agents. If it is lost, use 'region accept-key-ring'.")
          .remedy(restoreRemedy());
    }
  }

  /** Adds a finding for this region. The message has one {@code %s}, for the region's name. */
  private ProblemFinding add(ProblemCode code, String message) {
    ProblemFinding finding =
        new ProblemFinding(code, region.region(), message.formatted(region.region()))
            .in(region.region())
            .shownTo(caller -> caller.covers(region.region()));
    findings.add(finding);
    return finding;
  }

  /**
   * Suggests how to restore the region's key ring: directly if the region runs at the head office,
   * and otherwise by joining again, because the recovery key must never reach a remote site.
   */
  private Remedy restoreRemedy() {
    return isAtHeadOffice
        ? Remedy.restore("to restore it on the head office's machine")
        : Remedy.of(
            "to get a join line with its backup",
            "region add",
            region.region(),
            "--recovery-key",
            "KEYFILE");
  }
}
