package io.sealift.cli.command.recovery;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.terminal.Printout;
import io.sealift.cli.terminal.Wording;
import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.protocol.StrictJson;
import io.sealift.schedule.Backoff;
import io.sealift.schedule.Retries;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code confirm-restore}: lists the access keys and shares of a backup, and lets them work again.
 */
@Command(
    name = "confirm-restore",
    description = {
      "Confirm a restore or a rebuild.",
      "Lists the access keys, shares and replication rules first. They do not work until you"
          + " confirm.",
      "Some of them may have been withdrawn after the backup. Name these with --except.",
      "Administrators only."
    })
public final class ConfirmRestoreCommand extends ClientCommand {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @Option(
      names = "--except",
      split = ",",
      paramLabel = "NAME",
      description = "An access key, share or region from the list that stays withdrawn.")
  private List<String> except = new ArrayList<>();

  @Option(
      names = {"-y", "--yes"},
      description = "Confirm. Without this option, the command only lists.")
  private boolean yes;

  /** Creates a command that finds its cluster in this environment. */
  public ConfirmRestoreCommand(Map<String, String> environment) {
    super(environment);
  }

  @Override
  protected ExitCode run(ApiClient client, Printout printout)
      throws IOException, InterruptedException, CommandFailure {
    ObjectNode restore = compared(client);
    if (!restore.has("restoredAt") && !restore.path("regions").isEmpty()) {
      printout.line("The report of the last restore; sealift status shows the present state:");
    }
    restore.path("regions").forEach(region -> print(region, printout));
    for (JsonNode change : restore.path("keyChanges")) {
      printout.line(
          "%s: \"%s %s\" of account %s was unfinished; check the key, and repeat the change"
              .formatted(
                  change.path("region").asText(),
                  Wording.constant(change.path("kind").asText()),
                  change.path("subject").asText(),
                  change.path("account").asText()));
    }
    ObjectNode body = StrictJson.mapper().createObjectNode();
    except.forEach(body.putArray("except")::add);
    if (restore.path("confirmed").asBoolean() && (yes || except.isEmpty())) {
      if (!except.isEmpty()) {
        // Refused if one of them works.
        client.post("/v1/restore/confirm", body);
      }
      printout.line("No restore waits for a confirmation.");
      printout.result(restore);
      return ExitCode.DONE;
    }
    List<List<String>> rights = rights(restore);
    if (!rights.isEmpty()) {
      printout.line("");
      printout.table(List.of("SUSPENDED", "NAME", "ACCOUNT", "GIVES"), rights);
      printout.line("");
    }
    printRules(restore.path("rules"), printout);
    if (!yes) {
      printout.result(restore);
      throw new CommandFailure(
          ExitCode.REFUSED,
          "nothing was confirmed: check the list, then add --yes, and --except NAME for each right"
              + " that was withdrawn after the backup");
    }

    client.post("/v1/restore/confirm", body);
    int withdrawn = Set.copyOf(except).size();
    printout.line(
        "The restore is confirmed. Rights that work again: %d. Withdrawn: %d."
            .formatted(rights.size() - withdrawn, withdrawn));
    printout.result(restore.put("confirmed", true).setAll(body));
    return ExitCode.DONE;
  }

  /** Waits a while for running comparisons, so that their results are listed. */
  private static ObjectNode compared(ApiClient client) throws IOException, InterruptedException {
    Retries retries = new Retries(Backoff.POLL, TIMEOUT);
    while (true) {
      JsonNode restore = client.get("/v1/restore", Map.of());
      boolean runs =
          restore
              .path("regions")
              .valueStream()
              .anyMatch(region -> region.at("/operation/state").asText().equals("RUNNING"));
      if (!runs || retries.isOver()) {
        return (ObjectNode) restore;
      }
      retries.pause();
    }
  }

  private static void print(JsonNode region, Printout printout) {
    String name = region.path("region").asText() + ": ";
    JsonNode operation = region.path("operation");
    operation.path("lines").forEach(line -> printout.line(name + line.asText()));
    String unfinished =
        operation.isMissingNode()
            ? "not compared with its storage yet: start its agent, and confirm if the region is"
                + " suspended"
            : "is being compared with its storage: run this command again later";
    printout.line(
        name
            + (region.path("compared").asBoolean()
                ? operation.path("result").asText("compared with its storage")
                : operation.path("failure").asText(unfinished)));
  }

  private static void printRules(JsonNode rules, Printout printout) {
    printout.line(
        "If the journal was lost, so are recent pins, rollbacks and changes of rules: repeat them"
            + " first.");
    printout.line("Recent holds may be lost, too: pin the versions of such linked disks first.");
    printout.line("Without a rule, the newest version that came back is the latest already.");
    if (!rules.isEmpty()) {
      printout.line("");
      printout.table(
          List.of("RULE OF", "LATEST", "WAITING", "KEEP", "WILL DELETE"),
          rules
              .valueStream()
              .map(
                  rule ->
                      List.of(
                          rule.path("owner").asText() + "/" + rule.path("name").asText(),
                          rule.path("latest").asText("-"),
                          numbers(rule.path("waiting")),
                          rule.path("keep").asText("all"),
                          numbers(rule.path("expiring"))))
              .toList());
    }
    printout.line("");
  }

  private static String numbers(JsonNode versions) {
    return versions.isEmpty()
        ? "-"
        : versions.valueStream().map(JsonNode::asText).collect(Collectors.joining(", "));
  }

  private static String gives(JsonNode key) {
    return (key.has("scope")
            ? Wording.scope(key.get("scope"))
            : "role " + Wording.constant(key.path("role").asText()))
        + (key.has("expiresAt")
            ? ", expiry: " + Wording.expiry(key.get("expiresAt"), Instant.now())
            : "")
        + (key.has("description") ? " (%s)".formatted(key.get("description").asText()) : "");
  }

  private static List<List<String>> rights(JsonNode restore) {
    List<List<String>> rows = new ArrayList<>();
    for (JsonNode key : restore.path("accessKeys")) {
      rows.add(
          List.of(
              "access key",
              key.path("accessKeyId").asText(),
              key.path("accountId").asText(),
              gives(key)));
    }
    for (JsonNode share : restore.path("shares")) {
      rows.add(
          List.of(
              "share",
              share.path("share").asText(),
              share.path("sharedWith").asText(),
              "image %s of %s in %s"
                  .formatted(
                      share.path("name").asText(),
                      share.path("owner").asText(),
                      share.path("region").asText("all regions"))));
    }
    restore
        .path("suspendedRegions")
        .forEach(
            region ->
                rows.add(
                    List.of(
                        "region",
                        "region:" + region.asText(),
                        "-",
                        "its site's access to the cluster")));
    return rows;
  }
}
