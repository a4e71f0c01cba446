package io.sealift.coordinator.problem;

import io.sealift.model.RegionId;
import io.sealift.protocol.api.BackupApi;
import io.sealift.protocol.api.BackupApi.BackupState;
import io.sealift.protocol.api.BackupApi.MachineBackupJson;
import io.sealift.protocol.api.Remedy;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** Finds the problems of backups and of the recovery key. Only administrators see them. */
final class BackupChecks {
  private static final String CLUSTER = "cluster";
  private static final Remedy RETRY_REMEDY = Remedy.of("to try again now", "backup create");

  private BackupChecks() {}

  /**
   * Adds the problems of backups and of the recovery key to {@code findings}.
   *
   * @param remoteSites the remote sites that could receive the head office's backup; their outages
   *     can explain why it is unsent
   * @param hasNoOtherLocation whether no backup can leave the head office's machine; this stays a
   *     problem while the next backup is pending
   * @param hasImages whether the cluster has anything to lose
   */
  static void check(
      BackupApi.BackupsJson backups,
      List<RegionId> remoteSites,
      boolean hasNoOtherLocation,
      BooleanSupplier hasImages,
      List<ProblemFinding> findings) {
    for (MachineBackupJson machine : backups.machines()) {

      Optional<ProblemFinding> finding =
          checkMachine(machine)
              .or(() ->
                  machine.region().isEmpty()
                      ? checkCluster(machine, remoteSites, hasNoOtherLocation, hasImages)
                      : Optional.empty());
      finding
          .map(problem -> machine.region().map(problem::in).orElse(problem))
          .ifPresent(findings::add);
    }
    if (backups.recoveryKey().isPresent()
        && (backups.checkedAt().isEmpty() || backups.recoveryKeyFile().isPresent())) {
      findings.add(
          new ProblemFinding(
                  ProblemCode.RECOVERY_KEY_UNCHECKED, CLUSTER, "The recovery key is unchecked")
              .detail(
                  backups
                      .recoveryKeyFile()
                      .map(
                          "Copy it from %s into your password manager. The check deletes that file."
                              ::formatted)
                      .orElse("Without it, no backup opens."))
              .warning()
              .remedy(
                  Remedy.of("to check your copy", "backup check", "--recovery-key", "KEYFILE")));
    }
  }

  private static Optional<ProblemFinding> checkMachine(MachineBackupJson machine) {
    if (machine.state() == BackupState.FAILED) {
      return Optional.of(
          finding(ProblemCode.BACKUP_FAILED, machine, "fails")
              .remedy(RETRY_REMEDY)
              .causedBy(causesAtSite(machine, ProblemCode.SITE_CANNOT_WRITE)));
    }
    if (machine.state() == BackupState.OUTDATED) {
      return Optional.of(
          finding(ProblemCode.BACKUP_OUTDATED, machine, "is outdated")
              .remedy(RETRY_REMEDY)
              .causedBy(
                  causesAtSite(machine, ProblemCode.NO_AGENT, ProblemCode.SITE_CANNOT_WRITE)
                      .or(ProblemFinding::cutsOffAll)));
    }
    if (machine.state() == BackupState.OTHER_KEY) {
      return Optional.of(
          finding(ProblemCode.RECOVERY_KEY_DIFFERS, machine, "is stopped")
              .forAdministrators(
                  "If the site has your newest key, restore its last backup at the head office.")
              .remedy(
                  Remedy.of(
                      "only if 'backup check' accepts your newest key, run at that site",
                      "join",
                      "URL",
                      "--force")));
    }
    return Optional.empty();
  }

  /**
   * Matches the problems at the machine's site that can explain a backup problem: those with the
   * given codes, and unavailable or missing keys.
   */
  private static Predicate<ProblemFinding> causesAtSite(
      MachineBackupJson machine, ProblemCode... codes) {
    return machine
        .region()
        .map(region ->
            RootCauseAnalysis.in(region, codes)
                .or(
                    RootCauseAnalysis.in(
                        region, ProblemCode.KEYS_UNAVAILABLE, ProblemCode.KEY_RING_MISSING)))
        .orElse(RootCauseAnalysis.NONE);
  }

  /**
   * Returns one problem for the whole cluster if the head office's backup has not reached a site,
   * has nowhere to go but this machine, or is turned off. The regions' backups suffer from the same
   * cause, so they get no problems of their own.
   */
  private static Optional<ProblemFinding> checkCluster(
      MachineBackupJson headOffice,
      List<RegionId> remoteSites,
      boolean hasNoOtherLocation,
      BooleanSupplier hasImages) {
    if (headOffice.state() == BackupState.UNSENT) {
      ProblemFinding unsent = finding(ProblemCode.BACKUP_LOCAL, headOffice, "is not sent");

      remoteSites.forEach(remoteSite ->
          unsent.causedBy(
              RootCauseAnalysis.in(
                  remoteSite, ProblemCode.NO_AGENT, ProblemCode.SITE_CANNOT_WRITE)));
      return Optional.of(unsent);
    }
    if (hasNoOtherLocation) {
      return Optional.of(
          new ProblemFinding(
                  ProblemCode.BACKUP_LOCAL, CLUSTER, "The backups are only on this machine")
              .detail("Add a site, or set coordinator.backup-directory to another drive.")
              .warning());
    }
    if (headOffice.state() == BackupState.OFF) {
      ProblemFinding missing =
          new ProblemFinding(
                  ProblemCode.RECOVERY_KEY_MISSING, CLUSTER, "The cluster makes no backups")
              .detail(
                  "This coordinator has no recovery key. If the cluster has one, copy recovery.json"
                      + " from another coordinator, or restore a backup.")
              .remedy(Remedy.of("otherwise, to create one", "backup new-key"));
      return Optional.of(hasImages.getAsBoolean() ? missing : missing.warning());
    }
    return Optional.empty();
  }

  private static ProblemFinding finding(ProblemCode code, MachineBackupJson machine, String event) {
    String name = machine.region().map(RegionId::value).orElse("the head office");
    return new ProblemFinding(code, machine.machine(), "The backup of %s %s".formatted(name, event))
        .detail("The reason: %s.".formatted(machine.reason().orElseThrow()));
  }
}
