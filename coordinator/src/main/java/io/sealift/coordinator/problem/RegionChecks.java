package io.sealift.coordinator.problem;

import io.sealift.api.KeyProtectionJson;
import io.sealift.api.KeyRingCondition;
import io.sealift.api.RegionJson;
import io.sealift.api.Remedy;
import io.sealift.api.StoreJson;
import io.sealift.coordinator.progress.KnownViews;
import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.state.ClusterState;
import io.sealift.coordinator.state.KeyRingRecord;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.Region;
import io.sealift.coordinator.state.RegionStore;
import io.sealift.model.RegionId;
import io.sealift.protocol.AgentMessage;
import io.sealift.protocol.KeyProtection;
import io.sealift.protocol.StoreStatus;
import io.sealift.protocol.TaskMessage.KeyAction;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The problems of a region's agents, store and keys. Every caller that may use it sees them. */
record RegionChecks(
    ClusterState state, RegionJson region, boolean isAtHeadOffice, List<Finding> found) {
  /** The alert SealiftStoreNearlyFull has the same limit. */
  private static final double NEARLY_FULL = 0.1;

  /** A trial has no command that starts one agent. */
  private static final String IN_A_TRIAL = " In a trial, restart 'up' for that.";

  /** A change reaches a connected site sooner, so it causes no problem. */
  private static final Duration PROPAGATION = Duration.ofSeconds(10);

  void run(LiveAgents agents, Instant now) {
    store();
    keys();
    if (region.agents() == 0) {
      noAgent(agents);
    }
    agents.cloneIn(region.region(), now).ifPresent(this::cloned);
    // A key changes in the site's ring first, so the view does not show its pending withdrawal.
    Stream.concat(
            agents.views().behind(region.region(), now).stream(),
            state.work().keyChangesIn(region.region()).stream()
                .filter(RegionChecks::withdrawsKey)
                .map(
                    change ->
                        new KnownViews.Behind("it has not disabled a key yet", change.createdAt())))
        .min(Comparator.comparing(KnownViews.Behind::since))
        .filter(behind -> behind.since().plus(PROPAGATION).isBefore(now))
        .ifPresent(this::behind);
  }

  private static boolean withdrawsKey(Operation operation) {
    return operation.kind() instanceof Operation.KeyChange change
        && (change.action() == KeyAction.DISABLE || change.action() == KeyAction.SCHEDULE_DELETION);
  }

  private void behind(KnownViews.Behind behind) {
    add(
            ProblemCode.SITE_BEHIND,
            "Region %s is behind%s. Until it catches up, releases, rollbacks and disabled keys do"
                + " not reach its hosts.",
            // NO_AGENT gives the reason.
            region.agents() == 0 ? "" : ", because " + behind.reason())
        .since(behind.since())
        .warning();
  }

  /** Either machine can be the copy, because the copy may have started first. */
  private void cloned(AgentMessage.IdClaimed second) {
    add(
        ProblemCode.AGENT_CLONED,
        "Region %s has two machines that run agent %s: the first at %s, and a second at %s, which"
            + " takes no work. Stop the one that is a clone. If you stop the first, reboot the"
            + " second.",
        second.agentId(),
        second.heldAt().orElseThrow(),
        second.address());
  }

  private void noAgent(LiveAgents agents) {
    RegionId id = region.region();
    // The journal learns of the store from the region's first agent.
    if (RegionStore.of(state, id).isEmpty()
        && Region.of(state, id).filter(own -> own.status() == Region.Status.ADDED).isPresent()) {
      add(
              ProblemCode.NO_AGENT,
              "Region %s has no running agent yet. Join a machine, and start its agent.")
          .remedy(Remedy.of("to get the command that joins it", "region add", id));
      return;
    }
    Finding finding =
        add(
                ProblemCode.NO_AGENT,
                "Region %s has no running agent that reaches the head office, so its copies wait."
                    + " If only the link is down, its hosts still read. Otherwise run 'sealift"
                    + " doctor' on its machine.")
            .remedy(Remedy.of("to see its last checks and log", "region logs", id));
    agents.lastHeard(id).ifPresent(finding::since);
  }

  private void store() {
    RegionStore.missing(state, region.region())
        .ifPresent(
            missing ->
                add(
                        ProblemCode.STORE_MISSING,
                        "The store of region %s is missing, so its images cannot be used. Mount it."
                            + " The agent's service then starts by itself."
                            + IN_A_TRIAL)
                    .since(missing.since())
                    .remedy(
                        Remedy.of(
                            "if it is lost, start them with an empty store, and run",
                            "region accept-store",
                            region.region())));
    Optional<String> outage = region.store().flatMap(StoreJson::problem);
    if (outage.isPresent()) {
      add(
          ProblemCode.STORE_UNAVAILABLE,
          "The store of region %s is unavailable: %s. Copies wait. Check its %s.",
          outage.get(),
          region.store().orElseThrow().kind().is(StoreStatus.Kind.S3) ? "S3 server" : "disk");
    }
    if (region.storeUnknown()) {
      add(
              ProblemCode.STORE_UNKNOWN,
              "The store of region %s has images that the head office does not know. If the journal"
                  + " was lost, stop the coordinators and restore a backup with --replace-journal.")
          .remedy(
              Remedy.of(
                  "without a backup, or if the region was added again",
                  "rebuild",
                  "--region",
                  region.region()));
    }
    if (region.storeFreeBytes() < region.storeTotalBytes() * NEARLY_FULL) {
      add(
              ProblemCode.STORE_NEARLY_FULL,
              "The store of region %s is almost full: %d %% is free. Delete old images or add"
                  + " space.",
              100 * region.storeFreeBytes() / region.storeTotalBytes())
          .warning();
    }
  }

  private void keys() {
    Optional<String> outage = region.keyProtection().flatMap(KeyProtectionJson::problem);
    if (outage.isPresent()) {
      add(
          ProblemCode.KEYS_UNAVAILABLE,
          "The keys of region %s are unavailable: %s. Copies wait. Check %s.",
          outage.get(),
          region.keyProtection().orElseThrow().kind().is(KeyProtection.Kind.VAULT)
              ? "that Vault is unsealed, and that the agents' token is valid"
              : "the agent's keys.* settings");
    }
    KeyRingCondition ring = KeyRingRecord.of(state, region.region()).condition();
    if (ring == KeyRingCondition.MISSING) {
      Finding finding =
          add(
              ProblemCode.KEY_RING_MISSING,
              "The key ring of region %s is missing or does not open, so its images cannot be used."
                  + " Put it back, and start the region's agents."
                  + IN_A_TRIAL);
      finding.remedy(restore());
      region.keyRingProblem().ifPresent(why -> finding.detail("The cause: " + why + "."));
    } else if (ring == KeyRingCondition.OUTDATED) {
      add(
              ProblemCode.KEY_RING_OUTDATED,
              "The key ring of region %s is outdated and lacks keys. Put the newest one back, and"
                  + " start the region's agents. If it is lost, use 'region accept-key-ring'.")
          .remedy(restore());
    }
  }

  /** The first place in the message is for the region's name. */
  private Finding add(ProblemCode code, String message, Object... details) {
    Object[] all = Stream.concat(Stream.of(region.region()), Stream.of(details)).toArray();
    Finding finding =
        new Finding(code, region.region(), message.formatted(all))
            .in(region.region())
            .shownTo(caller -> caller.covers(region.region()));
    found.add(finding);
    return finding;
  }

  /** The recovery key must never reach a branch, so only the head office's machine may restore. */
  private Remedy restore() {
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
