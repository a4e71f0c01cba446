package io.sealift.coordinator.problem;

import io.sealift.api.BackupApi;
import io.sealift.api.BackupApi.BackupState;
import io.sealift.api.BackupApi.MachineBackupJson;
import io.sealift.api.Remedy;
import java.util.List;
import java.util.Optional;

/** The problems of backups and of the recovery key. Only administrators see them. */
final class BackupChecks {
  private static final String CLUSTER = "cluster";
  private static final Remedy AGAIN = Remedy.of("to try again now", "backup create");

  private BackupChecks() {}

  static void check(BackupApi.BackupsJson backups, List<Finding> found) {
    for (MachineBackupJson machine : backups.machines()) {
      if (machine.state().is(BackupState.FAILED)
          && found.stream()
              .anyMatch(
                  one ->
                      one.identity()
                          .equals(ProblemCode.SITE_CANNOT_WRITE + " " + machine.machine()))) {
        continue; // That problem names the cause.
      }
      Optional<Finding> finding =
          ofMachine(machine)
              .or(() -> machine.region().isEmpty() ? ofCluster(machine) : Optional.empty());
      finding.map(one -> machine.region().map(one::in).orElse(one)).ifPresent(found::add);
    }
    if (backups.recoveryKey().isPresent() && backups.checkedAt().isEmpty()) {
      String message = "The recovery key was never checked. Without it, no backup opens.";
      found.add(
          new Finding(ProblemCode.RECOVERY_KEY_UNCHECKED, CLUSTER, message)
              .warning()
              .remedy(
                  Remedy.of("to check your copy", "backup check", "--recovery-key", "KEYFILE")));
    }
  }

  private static Optional<Finding> ofMachine(MachineBackupJson machine) {
    if (machine.state().is(BackupState.FAILED)) {
      return Optional.of(finding(ProblemCode.BACKUP_FAILED, machine, "has failed").remedy(AGAIN));
    }
    if (machine.state().is(BackupState.OUTDATED)) {
      return Optional.of(
          finding(ProblemCode.BACKUP_OUTDATED, machine, "is outdated").remedy(AGAIN));
    }
    if (machine.state().is(BackupState.OTHER_KEY)) {
      return Optional.of(
          finding(ProblemCode.RECOVERY_KEY_DIFFERS, machine, "has stopped")
              .detail(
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

  /** A region has these states only together with the head office, so they are one problem. */
  private static Optional<Finding> ofCluster(MachineBackupJson headOffice) {
    if (headOffice.state().is(BackupState.UNSENT)) {
      return Optional.of(finding(ProblemCode.BACKUP_LOCAL, headOffice, "has not left its machine"));
    }
    if (headOffice.state().is(BackupState.LOCAL)) {
      String message =
          "The backups are only on this machine. Add a site, or set coordinator.backup-directory to"
              + " another drive.";
      return Optional.of(new Finding(ProblemCode.BACKUP_LOCAL, CLUSTER, message).warning());
    }
    if (headOffice.state().is(BackupState.OFF)) {
      String message = "The cluster makes no backups, because it has no recovery key.";
      return Optional.of(
          new Finding(ProblemCode.RECOVERY_KEY_MISSING, CLUSTER, message)
              .warning()
              .remedy(Remedy.of("to create one", "backup new-key")));
    }
    return Optional.empty();
  }

  private static Finding finding(ProblemCode code, MachineBackupJson machine, String event) {
    String name = machine.region().map(region -> "region " + region).orElse("the head office");
    return new Finding(
        code,
        machine.machine(),
        "The backup of %s %s: %s.".formatted(name, event, machine.reason().orElseThrow()));
  }
}
