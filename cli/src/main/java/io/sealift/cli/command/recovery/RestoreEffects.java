package io.sealift.cli.command.recovery;

import io.sealift.cli.terminal.CommandOutput;
import io.sealift.cli.terminal.DisplayText;
import io.sealift.model.RegionId;
import io.sealift.model.ShortList;
import io.sealift.protocol.api.RestoreJson;
import io.sealift.protocol.api.RestoreJson.HeldRule;
import io.sealift.protocol.api.RestoreJson.ReturnedVersions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Prints what a restore has brought back, and what its confirmation will release and delete. */
record RestoreEffects(RestoreJson restore) {
  /** After a rebuild, all names come back, so only so many without a special case are listed. */
  private static final int MAX_ORDINARY_NAMES = 20;

  boolean isSameAs(RestoreEffects other) {
    return restore.rules().equals(other.restore.rules())
        && restore.returned().equals(other.restore.returned());
  }

  void print(CommandOutput commandOutput) {
    printReturned(commandOutput);
    if (!restore.rules().isEmpty()) {
      commandOutput.line("");
      commandOutput.table(
          List.of("RULE OF", "LATEST", "WAITING", "KEEP", "WILL DELETE", "PROOF"),
          withProofColumn(restore.rules().stream().map(RestoreEffects::row).toList(), 0, restore));
    }
    commandOutput.line("");
    for (RestoreJson.ScheduledKeyDeletion key : restore.keyDeletions()) {
      commandOutput.line(
          "%s: encryption key %s will be deleted, at the earliest seven days after the confirmation; to keep it: %s"
              .formatted(
                  key.region(),
                  key.keyId(),
                  commandOutput.hints().command("key cancel-deletion", key.keyId())));
    }
    List<RegionId> unreportedRegions =
        restore.regions().stream()
            .filter(site -> !site.compared())
            .map(RestoreJson.RegionComparison::region)
            .toList();
    if (!unreportedRegions.isEmpty()) {
      commandOutput.line(
          "Still waiting for %s. More versions may come back from there, which can change these lists."
              .formatted(ShortList.of(unreportedRegions)));
    }
  }

  private void printReturned(CommandOutput commandOutput) {
    List<ReturnedVersions> returned = restore.returned();
    List<ReturnedVersions> listed =
        Stream.concat(
                returned.stream().filter(name -> !name.unreleased().isEmpty()),
                returned.stream()
                    .filter(name -> name.unreleased().isEmpty())
                    .limit(MAX_ORDINARY_NAMES))
            .toList();
    if (listed.isEmpty()) {
      return;
    }
    commandOutput.line("");
    commandOutput.table(
        List.of("CAME BACK", "VERSIONS", "STAY UNRELEASED"),
        listed.stream()
            .map(name ->
                List.of(
                    name.owner() + "/" + name.name(),
                    formatVersions(name.versions()),
                    formatVersions(name.unreleased())))
            .toList());
    if (listed.size() < returned.size()) {
      commandOutput.line(
          "... and %d more names; --json lists all".formatted(returned.size() - listed.size()));
    }
  }

  private static List<String> row(HeldRule rule) {
    return List.of(
        rule.owner() + "/" + rule.name(),
        rule.latest().map(String::valueOf).orElse("-"),
        formatVersions(rule.waiting()),
        rule.keep().map(String::valueOf).orElse("all"),
        formatVersions(rule.expiring()));
  }

  private static String formatVersions(List<Integer> versions) {
    return versions.isEmpty() ? "-" : DisplayText.list(versions);
  }

  /**
   * Appends a cell to each table row that says whether its access key, share or rule may have been
   * revoked after the backup.
   *
   * @param column the index of the cell with the name of the key, share or rule
   */
  static List<List<String>> withProofColumn(
      List<List<String>> rows, int column, RestoreJson restore) {
    List<List<String>> result = new ArrayList<>();
    for (List<String> row : rows) {
      boolean isDoubtful = restore.doubtful().contains(row.get(column));
      result.add(
          Stream.concat(row.stream(), Stream.of(isDoubtful ? "doubtful" : "sites agree")).toList());
    }
    return result;
  }
}
