package io.sealift.cli.command.image;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.cli.command.JobWatcher;
import io.sealift.cli.command.version.Families;
import io.sealift.cli.terminal.Waits;
import io.sealift.cli.terminal.Wording;
import io.sealift.client.ApiClient;
import io.sealift.client.report.Amounts;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.client.report.ProgressDisplay;
import io.sealift.schedule.Backoff;
import io.sealift.schedule.Retries;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Follows a version until its rule has brought it to all required regions.
 *
 * @param notes takes a line whenever a region waits for another reason
 */
record ReleaseWatcher(
    ApiClient client,
    String name,
    int number,
    ProgressDisplay display,
    Consumer<String> notes,
    Waits waits) {

  /** Far more versions than are imported while one is copied. */
  private static final int VERSIONS = 100;

  /**
   * Returns the version when it is released, or ready under a manual rule. Its field {@code rule}
   * contains the rule.
   *
   * @throws CommandFailure if it will not get there by itself
   */
  JsonNode await() throws IOException, InterruptedException, CommandFailure {
    Map<String, String> reasons = new HashMap<>();
    Retries retries = new Retries(Backoff.POLL);
    while (true) {
      JsonNode family = Families.own(client.withTimeout(JobWatcher.TIMEOUT), name, VERSIONS);
      JsonNode version =
          family
              .path("versions")
              .valueStream()
              .filter(each -> each.path("version").asInt() == number)
              .findFirst()
              .orElseThrow(() -> failure("was deleted"));
      if (isDone(family.path("rule"), version, reasons)) {
        // Otherwise the last line would be above the remaining bars.
        display.close();
        notes.accept(end(family, version));
        return version.<ObjectNode>deepCopy().set("rule", family.get("rule"));
      }
      if (version.path("state").asText().equals("WAITING")) {
        showTurn(family);
      } else {
        waits.set(unfinished(version));
      }
      retries.pause();
    }
  }

  /** Names the candidate that this version waits for, and what holds that one up. */
  private void showTurn(JsonNode family) {
    StringBuilder line = new StringBuilder("%s:%d waits for its turn".formatted(name, number));
    for (JsonNode other : family.path("versions")) {
      if (other.path("state").asText().equals("CANDIDATE")) {
        line.append(" after %s:%s".formatted(name, other.path("version").asText()));
        other
            .path("regions")
            .valueStream()
            .filter(copy -> copy.has("reason"))
            .forEach(copy -> line.append("; ").append(reason(copy)));
      }
    }
    waits.print(line.toString());
  }

  private String unfinished(JsonNode version) {
    List<String> regions =
        awaited(version).stream()
            .map(
                copy ->
                    copy.has("reason")
                        ? reason(copy)
                        : "%s: %d %%"
                            .formatted(copy.path("region").asText(), copy.path("progress").asInt()))
            .toList();
    return "%s:%d waits for %s"
        .formatted(name, number, regions.isEmpty() ? "its release" : String.join("; ", regions));
  }

  private static List<JsonNode> awaited(JsonNode version) {
    return version
        .path("regions")
        .valueStream()
        .filter(
            copy -> version.path("waitsFor").valueStream().anyMatch(copy.path("region")::equals))
        .toList();
  }

  private String end(JsonNode family, JsonNode version) {
    if (!family.has("rule")) {
      return "%1$s has no replication rule; to set one: sealift image replicate %1$s --to REGION"
              .formatted(name)
          + (number == 1 ? "; for a version of another image, import it with --name" : "");
    }
    return (version.path("state").asText().equals("READY")
            ? "%1$s:%2$d is ready; after your test: sealift image release %1$s:%2$d"
            : "%s:%d is released")
        .formatted(name, number);
  }

  private boolean isDone(JsonNode rule, JsonNode version, Map<String, String> reasons)
      throws CommandFailure {
    String state = version.path("state").asText();
    if (state.equals("SKIPPED")) {
      throw failure("was skipped, because a newer version took its turn");
    }
    if (state.equals("WITHDRAWN")) {
      throw failure("was withdrawn");
    }
    List<JsonNode> awaited = awaited(version);
    if (version.path("needsUser").asBoolean()) {
      throw failure(
          "needs you: "
              + awaited.stream()
                  .filter(copy -> copy.has("reason"))
                  .map(ReleaseWatcher::reason)
                  .collect(Collectors.joining("; ")));
    }
    show(version, awaited, reasons);
    boolean isManual = rule.path("manual").asBoolean();
    if (state.equals("READY") && !isManual && rule.path("held").asBoolean()) {
      throw failure("is not released until an administrator runs: sealift confirm-restore");
    }
    return awaited.isEmpty() && (state.equals("RELEASED") || (state.equals("READY") && isManual));
  }

  private void show(JsonNode version, List<JsonNode> awaited, Map<String, String> reasons) {
    long total =
        version
            .path("regions")
            .valueStream()
            .mapToLong(copy -> copy.path("bytesTotal").asLong())
            .max()
            .orElse(0);
    for (JsonNode copy : version.path("regions")) {
      String region = copy.path("region").asText();
      if (awaited.contains(copy) || reasons.containsKey(region)) {
        String reason = copy.path("reason").asText("");
        if (!reason.equals(reasons.put(region, reason)) && !reason.isEmpty()) {
          notes.accept(reason(copy));
        }
        String state = copy.path("state").asText();
        display.report(
            region,
            state.equals("MISSING") ? "WAITING" : state,
            total * copy.path("progress").asLong() / 100,
            total);
        if (state.equals("AVAILABLE")
            && copy.has("bytesTransferred")
            && reasons.remove(region) != null) {
          display.remove(region);
          notes.accept(region + ": " + Amounts.sent(copy.path("bytesTransferred").asLong(), total));
        }
      }
    }
  }

  private static String reason(JsonNode copy) {
    return copy.path("region").asText() + ": " + Wording.reason(copy);
  }

  private CommandFailure failure(String text) {
    return new CommandFailure(ExitCode.FAILED, "%s:%d %s".formatted(name, number, text));
  }
}
