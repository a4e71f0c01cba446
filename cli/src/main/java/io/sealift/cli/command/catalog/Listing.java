package io.sealift.cli.command.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.cli.command.JobWatcher;
import io.sealift.cli.command.region.RegionSet;
import io.sealift.cli.command.region.StoreAndKeys;
import io.sealift.cli.terminal.Wording;
import io.sealift.client.ImageNames;
import io.sealift.client.report.Amounts;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * What a {@code list} command lists. Names come first, and whole ids last, so that usual rows fit
 * into 80 columns.
 *
 * @param field of the answer that holds the list
 * @param filters options that become query parameters
 */
public record Listing(String field, List<Filter> filters, List<Column> columns) {
  /** An option that selects rows, and the API's query parameter with the same name. */
  public record Filter(String name, String label, String description) {}

  /** One column of the table for people. */
  public record Column(String head, Function<JsonNode, String> text) {}

  private static final int MOST_TARGETS = 3;
  private static final int SHORT_KEY = 12;

  private static final Filter REGION = new Filter("region", "REGION", "Only in this region.");
  private static final Filter LIMIT =
      new Filter("limit", "N", "At most this many; all by default.");
  private static final Column NAME = field("NAME", "name");
  private static final Column IN_REGION = field("REGION", "region");
  private static final Column KEY = new Column("KEY", Listing::key);
  private static final Column NAME_OF_KEY =
      new Column(
          "NAME",
          key -> key.path("name").equals(key.path("keyId")) ? "-" : key.path("name").asText("-"));
  private static final Column CREATED = new Column("CREATED", Listing::age);

  /** Jobs. */
  public static final Listing JOBS =
      new Listing(
          "jobs",
          List.of(
              new Filter(
                  "state",
                  "STATE",
                  "Only in this state: running, paused, succeeded, partially-succeeded, failed or"
                      + " cancelled; archived: those that ended long ago, which are not listed"
                      + " otherwise."),
              new Filter("region", "REGION", "Only from or to this region."),
              new Filter("account", "ACCOUNT", "The jobs of this account. Administrators only."),
              LIMIT),
          List.of(
              new Column("IMAGE", Listing::subject),
              new Column("STATE", Listing::state),
              new Column("TO", Listing::targets),
              CREATED,
              field("ID", "jobId")));

  /** Running operations. */
  public static final Listing OPERATIONS =
      new Listing(
          "operations",
          List.of(LIMIT),
          List.of(
              constant("KIND", "kind"),
              field("NAME", "subject"),
              IN_REGION,
              new Column(
                  "STATE", operation -> operation.has("waitingReason") ? "waiting" : "running"),
              CREATED,
              field("ID", "operationId")));

  /** Stored bytes and quotas. */
  public static final Listing USAGE =
      new Listing(
          "usage",
          List.of(new Filter("account", "ACCOUNT", "Only this account."), REGION),
          List.of(
              field("ACCOUNT", "accountId"),
              IN_REGION,
              new Column("STORED", row -> Amounts.bytes(row.path("storedBytes").asLong())),
              new Column(
                  "QUOTA",
                  row ->
                      row.has("quotaBytes")
                          ? Amounts.bytes(row.get("quotaBytes").asLong())
                          : "none")));

  /** Snapshots. */
  public static final Listing SNAPSHOTS =
      new Listing(
          "snapshots",
          List.of(
              REGION,
              new Filter("search", "TEXT", "Only with this text in the name or id."),
              LIMIT),
          List.of(
              NAME,
              IN_REGION,
              constant("STATUS", "status"),
              new Column("SIZE", snapshot -> Amounts.bytes(snapshot.path("sizeBytes").asLong())),
              KEY,
              field("ID", "snapshotId")));

  /** Keys. */
  public static final Listing KEYS =
      new Listing(
          "keys",
          List.of(REGION),
          List.of(
              NAME_OF_KEY,
              IN_REGION,
              new Column(
                  "STATE",
                  key ->
                      Wording.constant(key.path("state").asText())
                          + (key.has("missingVersions") ? ", versions missing" : "")),
              field("ID", "keyId"),
              new Column("DESCRIPTION", Listing::keyDescription)));

  /** Resource groups. */
  public static final Listing RESOURCE_GROUPS =
      new Listing(
          "resourceGroups", List.of(), List.of(NAME, CREATED, field("ID", "resourceGroupId")));

  /** Regions. */
  public static final Listing REGIONS =
      new Listing(
          "regions",
          List.of(),
          List.of(
              IN_REGION,
              field("AGENTS", "agents"),
              field("RUNNING", "running"),
              field("WAITING", "waiting"),
              new Column("STORAGE", StoreAndKeys::store),
              new Column("KEYS", StoreAndKeys::keys),
              new Column("FREE", region -> StoreAndKeys.space(region, "storeFreeBytes")),
              new Column("TOTAL", region -> StoreAndKeys.space(region, "storeTotalBytes")),
              new Column("VIA", region -> region.path("via").asText("-")),
              new Column("LIMIT", region -> RegionSet.limit(region.path("limitBytesPerSecond"))),
              new Column("SCRUB", region -> scrub(region.path("scrub")))));

  /** Agents. */
  public static final Listing AGENTS =
      new Listing(
          "agents",
          List.of(),
          List.of(
              field("AGENT", "agentId"),
              IN_REGION,
              new Column("STATE", agent -> agent.path("alive").asBoolean() ? "up" : "down"),
              field("ADDRESS", "blockEndpoint"),
              field("VERSION", "softwareVersion")));

  private static Column field(String head, String name) {
    return new Column(head, node -> node.path(name).asText("-"));
  }

  private static Column constant(String head, String name) {
    return new Column(head, node -> Wording.constant(node.path(name).asText("-")));
  }

  private static String scrub(JsonNode scrub) {
    if (scrub.path("running").asBoolean()) {
      return "running";
    }
    long every = scrub.path("everySeconds").asLong();
    return every == 0 ? "off" : "every " + Amounts.duration(every);
  }

  /** The image of a job. A repair says so, because it may have started by itself. */
  private static String subject(JsonNode job) {
    return ImageNames.version(job)
        + (job.path("kind").asText().equals("REPAIR") ? " (repair)" : "");
  }

  private static String state(JsonNode job) {
    return job.has("paused") ? "paused" : Wording.constant(job.path("state").asText());
  }

  private static String age(JsonNode node) {
    return node.has("createdAt")
        ? Amounts.age(Instant.parse(node.get("createdAt").asText()), Instant.now())
        : "-";
  }

  /** All data is encrypted: with the region's default key, or with the one named here. */
  private static String key(JsonNode object) {
    String key = object.path("keyName").asText("default");
    return key.startsWith("key-") && key.length() > SHORT_KEY ? key.substring(0, SHORT_KEY) : key;
  }

  private static String keyDescription(JsonNode key) {
    return key.has("owner") ? key.path("description").asText() : "the region's own key";
  }

  private static String targets(JsonNode job) {
    List<String> targets = new ArrayList<>();
    for (JsonNode target : job.path("targets")) {
      targets.add(target.path("region").asText() + progress(job, target));
    }
    return targets.size() > MOST_TARGETS ? targets.size() + " regions" : String.join(", ", targets);
  }

  /** The target's progress where the job's state does not say it. */
  private static String progress(JsonNode job, JsonNode target) {
    String state = target.path("state").asText();
    if (state.equals("CREATING")) {
      return " " + target.path("progress").asText() + "%" + JobWatcher.waitsFor(target);
    }
    boolean isClear =
        state.equals("AVAILABLE")
            || state.equals("CANCELLED")
            || "FAILED".equals(job.path("state").asText());
    return isClear ? "" : " " + Wording.constant(state) + JobWatcher.waitsFor(target);
  }

  /** The columns for a list of several accounts. */
  List<Column> columnsWithAccount() {
    return Stream.concat(Stream.of(field("ACCOUNT", "account")), columns.stream()).toList();
  }

  /** The path of the API that lists it. */
  String path() {
    return field.equals("resourceGroups") ? "/v1/resource-groups" : "/v1/" + field;
  }
}
