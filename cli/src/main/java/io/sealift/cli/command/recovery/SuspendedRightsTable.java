package io.sealift.cli.command.recovery;

import io.sealift.cli.terminal.CommandOutput;
import io.sealift.cli.terminal.DisplayText;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.AccessScopeJson;
import io.sealift.protocol.api.RestoreJson;
import io.sealift.protocol.api.RestoreJson.SuspendedAccessKey;
import io.sealift.protocol.api.RestoreJson.SuspendedShare;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Prints the rights that a restore has suspended, and the command that enables them. */
record SuspendedRightsTable(RestoreJson restore) {
  private static final int NAME_COLUMN = 1;

  List<String> names() {
    return rows().stream().map(row -> row.get(NAME_COLUMN)).toList();
  }

  void print(CommandOutput output) {
    if (rows().isEmpty()) {
      return;
    }
    output.line("");
    output.table(
        List.of(
            restore.confirmed() ? "STAYS SUSPENDED" : "SUSPENDED",
            "NAME",
            "ACCOUNT",
            "GIVES",
            "PROOF"),
        RestoreEffects.withProofColumn(rows(), NAME_COLUMN, restore));
    output.line("");
    List<String> doubtful = names().stream().filter(restore.doubtful()::contains).toList();
    if (!doubtful.isEmpty()) {
      output.line(
          "A doubtful right may have been withdrawn after the backup. It stays suspended until you"
              + " name it, or the sites' lists clear it.");
      output.line("Move each withdrawn one to --except, and enable the others:");
      output.line(
          "  "
              + output
                  .hints()
                  .command("confirm-restore", "--yes", "--enable", String.join(",", doubtful)));
    }
  }

  private List<List<String>> rows() {
    List<List<String>> rows = new ArrayList<>();
    for (SuspendedAccessKey key : restore.accessKeys()) {
      rows.add(
          List.of("access key", key.accessKeyId(), key.accountId().value(), describeRights(key)));
    }
    for (SuspendedShare share : restore.shares()) {
      String regionLabel = share.region().map(RegionId::value).orElse("all regions");
      String image = "image %s of %s in %s".formatted(share.name(), share.owner(), regionLabel);
      rows.add(List.of("share", share.share(), share.sharedWith().value(), image));
    }
    for (RegionId region : restore.suspendedRegions()) {
      rows.add(List.of("region", "region:" + region, "-", "its site's access to the cluster"));
    }
    for (RestoreJson.SuspendedWebhook webhook : restore.webhooks()) {
      rows.add(List.of("webhook", webhook.webhookId(), "-", "messages to " + webhook.origin()));
    }
    return rows;
  }

  private static String describeRights(SuspendedAccessKey key) {
    return key.scope()
            .map(AccessScopeJson::describe)
            .orElse("all rights, role " + DisplayText.constant(key.role()))
        + key.expiresAt().map(at -> ", expiry: " + DisplayText.expiry(at, Instant.now())).orElse("")
        + key.description().map(text -> " (" + text + ")").orElse("");
  }
}
