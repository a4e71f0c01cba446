package io.sealift.cli.context;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.command.region.LinkTable;
import io.sealift.cli.command.region.StoreAndKeys;
import io.sealift.cli.terminal.Printout;
import io.sealift.cli.terminal.Wording;
import io.sealift.client.ApiClient;
import io.sealift.client.report.Amounts;
import io.sealift.client.report.ExitCode;
import io.sealift.copy.Counted;
import io.sealift.protocol.StrictJson;
import io.sealift.tls.Expiry;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;

/** {@code status}: the cluster that commands use, its regions and running jobs. */
@Command(name = "status", description = "Show the current cluster, its regions and its warnings.")
public final class StatusCommand extends ClientCommand {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /** Creates a command that finds its cluster in this environment. */
  public StatusCommand(Map<String, String> environment) {
    super(environment);
  }

  private void printRestore(JsonNode restore, Printout printout) {
    if (!restore.path("confirmed").asBoolean(true)) {
      printout.line(
          "Restore   releases, and access keys and shares from a backup, wait for: %s confirm-restore"
              .formatted(spec().root().name()));
    }
    List<String> waiting =
        restore
            .path("regions")
            .valueStream()
            .filter(region -> !region.path("compared").asBoolean())
            .map(region -> region.path("region").asText())
            .toList();
    if (!waiting.isEmpty()) {
      printout.line(
          "Restore   jobs wait until agents have checked the storage of "
              + String.join(", ", waiting));
    }
  }

  @Override
  protected ExitCode run(ApiClient client, Printout printout)
      throws IOException, InterruptedException {
    printout.line("Address   %s  (%s)".formatted(client.endpoint(), clusterSource()));
    ApiClient hurried = client.withTimeout(TIMEOUT);
    JsonNode session = hurried.get("/v1/sessions/current", Map.of());
    JsonNode regions = hurried.get("/v1/regions", Map.of()).path("regions");
    ObjectNode result = StrictJson.mapper().createObjectNode();
    result
        .put("endpoint", client.endpoint().toString())
        .put("source", clusterSource())
        .put("accountId", session.path("accountId").asText())
        .put("role", session.path("role").asText())
        .set("regions", regions);
    result.setAll(session.<ObjectNode>deepCopy().retain("scope", "keyExpiresAt"));
    if (!session.has("scope")) {
      result.set("links", hurried.get("/v1/links", Map.of()).path("links"));
      result.put(
          "runningJobs",
          hurried.get("/v1/jobs", Map.of("state", "RUNNING", "limit", "1")).path("total").asInt());
      result.put(
          "runningOperations",
          hurried.get("/v1/operations", Map.of("limit", "1")).path("total").asInt());
    }
    if (session.path("role").asText().equals("ADMINISTRATOR")) {
      result.set("restore", hurried.get("/v1/restore", Map.of()));
      result.set("certificates", hurried.get("/v1/certificates", Map.of()).path("certificates"));
    }
    printout.result(result);
    printout.line("Console   " + consoleAddress());
    printAccount(result, printout);
    printRestore(result.path("restore"), printout);
    printout.line("");
    List<List<String>> rows = new ArrayList<>();
    for (JsonNode region : regions) {
      rows.add(
          List.of(
              region.path("region").asText(),
              region.path("agents").asText(),
              region.path("running").asText(),
              StoreAndKeys.store(region),
              StoreAndKeys.keys(region),
              StoreAndKeys.space(region, "storeFreeBytes")));
    }
    printout.table(List.of("REGION", "AGENTS", "COPIES", "STORAGE", "KEYS", "FREE"), rows);
    LinkTable.print(result.path("links"), printout);
    for (JsonNode region : regions) {
      printWarnings(region, printout);
    }
    printStuckVersions(hurried.get("/v1/families", Map.of("versions", "1")), printout);
    if (session.path("role").asText().equals("ADMINISTRATOR")) {
      printBackupWarnings(regions, printout);
      result.path("certificates").forEach(certificate -> printExpiry(certificate, printout));
    }
    return ExitCode.DONE;
  }

  private void printExpiry(JsonNode certificate, Printout printout) {
    if (!certificate.path("needsUser").asBoolean()) {
      return;
    }
    Instant end = Instant.parse(certificate.path("expiresAt").asText());
    Instant now = Instant.now();
    String advice = "Replace its files; no restart is needed for Sealift's processes.";
    if (certificate.path("renews").asBoolean()) {
      advice =
          certificate.hasNonNull("region") && end.isBefore(now)
              ? "Join the machine again: %s region add %s"
                  .formatted(spec().root().name(), certificate.path("region").asText())
              : "It was not renewed: check that the process runs, and search the logs for"
                  + " \"certificate\".";
    }
    printout.line(
        "Warning: the certificate of %s %s. %s"
            .formatted(certificate.path("holder").asText(), Expiry.words(end, now), advice));
  }

  private void printAccount(JsonNode status, Printout printout) {
    printout.line(
        "Account   %s (%s)"
            .formatted(
                status.path("accountId").asText(),
                status.has("scope")
                    ? "this key may only " + Wording.scope(status.get("scope"))
                    : Wording.constant(status.path("role").asText())));
    if (status.has("keyExpiresAt")) {
      printout.line("Expires   " + Wording.expiry(status.get("keyExpiresAt"), Instant.now()));
    }
    if (status.has("runningJobs")) {
      int jobs = status.get("runningJobs").asInt();
      printout.line(
          jobs == 0
              ? "Jobs      0 running"
              : "Jobs      %d running or paused; see: %s job list"
                  .formatted(jobs, spec().root().name()));
    }
    int operations = status.path("runningOperations").asInt();
    if (operations > 0) {
      printout.line(
          "Pending   %s; see: sealift operation list"
              .formatted(Counted.of(operations, "operation")));
    }
  }

  private void printStuckVersions(JsonNode families, Printout printout) {
    for (JsonNode family : families.path("families")) {
      for (JsonNode version : family.path("versions")) {
        if (version.path("needsUser").asBoolean()) {
          printout.line(
              "Warning: the replication of %1$s:%2$s needs you. See why: %3$s image list %1$s"
                  .formatted(
                      family.path("name").asText(),
                      version.path("version").asText(),
                      spec().root().name()));
        }
      }
    }
  }

  private void printWarnings(JsonNode region, Printout printout) {
    String name = region.path("region").asText();
    if (region.path("agents").asInt() == 0) {
      printout.line(
          "Warning: region %s has no running agent. See why in its agent's log, or in the output of sealift up."
              .formatted(name));
    }
    StoreAndKeys.printWarnings(region, spec().root().name(), printout);
    keyRingWarning(region).ifPresent(printout::line);
    String repair = "%s image repair NAME --region %s".formatted(spec().root().name(), name);
    int damaged = region.path("damagedSnapshots").asInt();
    if (damaged > 0) {
      printout.line(
          "Warning: region %s has %s. To repair an image, or to see why that fails, its owner runs: %s"
              .formatted(name, Counted.of(damaged, "damaged disk"), repair));
    }
    int lost = region.path("lostImages").asInt();
    if (lost > 0) {
      printout.line(
          "Warning: region %s has lost %s. Delete each, or run: %s"
              .formatted(name, Counted.of(lost, "image"), repair));
    }
    for (JsonNode image : region.path("brokenImages")) {
      printout.line(
          "  %s: %s (%s) of account %s"
              .formatted(
                  Wording.constant(image.path("status").asText()),
                  image.path("name").asText(),
                  image.path("imageId").asText(),
                  image.path("owner").asText()));
    }
    unknownStore(region).ifPresent(line -> printout.line("Warning: " + line));
  }

  private void printBackupWarnings(JsonNode regions, Printout printout) {
    List<String> never = new ArrayList<>();
    String advice =
        "Run on its machine: %s backup BACKUPS --passphrase-file FILE"
            .formatted(spec().root().name());
    for (JsonNode region : regions) {
      JsonNode backup = region.path("keyRingBackup");
      int unsaved = backup.path("unsavedKeys").asInt();
      if (unsaved > 0 && backup.hasNonNull("lastAt")) {
        printout.line(
            "Warning: region %s has %s newer than the last backup of its key ring (%s). %s"
                .formatted(
                    region.path("region").asText(),
                    Counted.of(unsaved, "key"),
                    Amounts.age(Instant.parse(backup.path("lastAt").asText()), Instant.now()),
                    advice));
      } else if (unsaved > 0) {
        never.add(region.path("region").asText());
      }
    }
    if (!never.isEmpty()) {
      printout.line(
          "Warning: no backup of the key ring of %s. %s"
              .formatted(String.join(", ", never), advice));
    }
  }

  /** Returns a line if the region, as the REST API shows it, has images of a lost journal. */
  public static Optional<String> unknownStore(JsonNode region) {
    return Optional.of(
            "the storage of region %1$s has images that the catalogue does not know. If the region was added again, or without a backup: sealift rebuild --region %1$s. If the journal was lost: stop the coordinators, and run sealift restore BACKUPS --replace-journal"
                .formatted(region.path("region").asText()))
        .filter(line -> region.path("storeUnknown").asBoolean());
  }

  private static Optional<String> keyRingWarning(JsonNode region) {
    String name = region.path("region").asText();
    if (region.has("keyRingProblem")) {
      return Optional.of(
          "Warning: region %s cannot use its key ring: %s. Then start agents that have stopped (or sealift up) again."
              .formatted(name, region.get("keyRingProblem").asText()));
    }
    return switch (region.path("keyRing").asText()) {
      case "MISSING" ->
          Optional.of(
              "Warning: the key ring of region %s is missing, or does not open. Administrators see the reason here."
                  .formatted(name));
      case "OUTDATED" ->
          Optional.of(
              "Warning: the key ring of region %s is outdated and lacks keys. Put the newest one back, or run sealift restore BACKUPS. Then start agents that have stopped (or sealift up) again. If it is lost: sealift region accept-key-ring %s"
                  .formatted(name, name));
      default -> Optional.empty();
    };
  }
}
