package io.sealift.cli.command.catalog;

import io.sealift.cli.command.JobWatcher;
import io.sealift.cli.command.region.RegionHealthText;
import io.sealift.cli.command.region.RegionSetCommand;
import io.sealift.cli.terminal.DisplayText;
import io.sealift.client.ImageNames;
import io.sealift.client.report.QuantityFormat;
import io.sealift.model.KeyId;
import io.sealift.model.Plurals;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.AccountApi;
import io.sealift.protocol.api.AccountApi.ResourceGroupJson;
import io.sealift.protocol.api.AccountApi.ResourceGroupsJson;
import io.sealift.protocol.api.AccountApi.StorageUsage;
import io.sealift.protocol.api.AccountApi.UsageListJson;
import io.sealift.protocol.api.AccountApi.WebhookJson;
import io.sealift.protocol.api.AccountApi.WebhooksJson;
import io.sealift.protocol.api.AgentJson;
import io.sealift.protocol.api.ApiRoute;
import io.sealift.protocol.api.ImageApi;
import io.sealift.protocol.api.ImageApi.SnapshotsJson;
import io.sealift.protocol.api.JobApi;
import io.sealift.protocol.api.JobApi.JobsJson;
import io.sealift.protocol.api.JobApi.OperationsJson;
import io.sealift.protocol.api.JobJson;
import io.sealift.protocol.api.JobKind;
import io.sealift.protocol.api.JobState;
import io.sealift.protocol.api.KeyApi;
import io.sealift.protocol.api.KeyApi.KeysJson;
import io.sealift.protocol.api.KeyJson;
import io.sealift.protocol.api.ListFilter;
import io.sealift.protocol.api.OperationJson;
import io.sealift.protocol.api.ProgramJson;
import io.sealift.protocol.api.RegionApi;
import io.sealift.protocol.api.RegionApi.AgentsJson;
import io.sealift.protocol.api.RegionApi.RegionsJson;
import io.sealift.protocol.api.RegionJson;
import io.sealift.protocol.api.ScrubJson;
import io.sealift.protocol.api.SnapshotJson;
import io.sealift.protocol.api.TargetJson;
import io.sealift.protocol.api.TargetStateName;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/**
 * Defines a {@code list} command: its API route, filters and columns. Name columns come first and
 * id columns last, so that typical rows fit an 80-character terminal.
 *
 * @param <A> the coordinator's answer
 * @param <T> one row
 * @param filters options that become query parameters
 */
public record ListCommandDefinition<A, T>(
    ApiRoute<ListFilter, A> route,
    Function<A, List<T>> rows,
    List<Filter> filters,
    List<Column<T>> columns) {
  /**
   * An option {@code --NAME} that selects rows, and is sent as the query parameter {@code NAME}.
   * {@code label} is the value's placeholder in the help, such as {@code REGION}.
   */
  public record Filter(String name, String label, String description) {}

  /** One column of the human-readable table. */
  public record Column<T>(String header, Function<T, Object> value) {
    String text(T row) {
      return value.apply(row).toString();
    }
  }

  private static final int MAX_TARGETS = 3;
  private static final int SHORT_KEY_LENGTH = 12;

  private static final Filter REGION = new Filter("region", "REGION", "Only in this region.");
  private static final Filter LIMIT =
      new Filter("limit", "N", "At most this many; all by default.");

  public static ListCommandDefinition<JobsJson, JobJson> jobs() {
    return jobs(MAX_TARGETS);
  }

  static ListCommandDefinition<JobsJson, JobJson> jobs(int maxTargets) {
    return new ListCommandDefinition<>(
        JobApi.LIST_JOBS,
        JobsJson::jobs,
        List.of(
            new Filter(
                "state",
                "STATE",
                "Only in this state: running, paused, succeeded, partially-succeeded, failed or"
                    + " cancelled; archived: those that ended long ago, which are not listed"
                    + " otherwise."),
            new Filter("region", "REGION", "Only from or to this region."),
            LIMIT),
        List.of(
            new Column<>("ACCOUNT", JobJson::account),
            new Column<>("IMAGE", ListCommandDefinition::imageLabel),
            new Column<>("STATE", DisplayText::state),
            new Column<>("TO", job -> targets(job, maxTargets)),
            createdColumn(JobJson::createdAt),
            new Column<>("ID", ListCommandDefinition::id)));
  }

  public static ListCommandDefinition<OperationsJson, OperationJson> operations() {
    return new ListCommandDefinition<>(
        JobApi.LIST_OPERATIONS,
        OperationsJson::operations,
        List.of(LIMIT),
        List.of(
            new Column<>("ACCOUNT", OperationJson::account),
            new Column<>("KIND", operation -> DisplayText.constant(operation.kind())),
            new Column<>("NAME", operation -> operation.subject().orElse("-")),
            new Column<>("REGION", OperationJson::region),
            new Column<>(
                "STATE", operation -> operation.waitingReason().isEmpty() ? "running" : "waiting"),
            createdColumn(OperationJson::createdAt),
            new Column<>("ID", OperationJson::operationId)));
  }

  public static ListCommandDefinition<UsageListJson, StorageUsage> usage() {
    return new ListCommandDefinition<>(
        AccountApi.LIST_USAGE,
        UsageListJson::usage,
        List.of(new Filter("account", "ACCOUNT", "Only this account."), REGION),
        List.of(
            new Column<>("ACCOUNT", StorageUsage::accountId),
            new Column<>("REGION", StorageUsage::region),
            new Column<>("STORED", usage -> QuantityFormat.bytes(usage.storedBytes())),
            new Column<>(
                "QUOTA", usage -> usage.quotaBytes().map(QuantityFormat::bytes).orElse("none"))));
  }

  public static ListCommandDefinition<SnapshotsJson, SnapshotJson> snapshots() {
    return new ListCommandDefinition<>(
        ImageApi.LIST_SNAPSHOTS,
        SnapshotsJson::snapshots,
        List.of(
            REGION, new Filter("search", "TEXT", "Only with this text in the name or id."), LIMIT),
        List.of(
            new Column<>("NAME", SnapshotJson::name),
            new Column<>("REGION", SnapshotJson::region),
            new Column<>("STATUS", snapshot -> DisplayText.constant(snapshot.status())),
            new Column<>("SIZE", snapshot -> QuantityFormat.bytes(snapshot.sizeBytes())),
            new Column<>("STORED", snapshot -> QuantityFormat.bytes(snapshot.storedBytes())),
            new Column<>("KEY", snapshot -> shortKey(snapshot.keyName())),
            new Column<>("ID", SnapshotJson::snapshotId)));
  }

  public static ListCommandDefinition<KeysJson, KeyJson> keys() {
    return new ListCommandDefinition<>(
        KeyApi.LIST_KEYS,
        KeysJson::keys,
        List.of(REGION),
        List.of(
            new Column<>("NAME", key -> key.name().equals(key.keyId().value()) ? "-" : key.name()),
            new Column<>("REGION", KeyJson::region),
            new Column<>("STATE", ListCommandDefinition::state),
            new Column<>("ID", KeyJson::keyId),
            new Column<>("DESCRIPTION", ListCommandDefinition::description)));
  }

  public static ListCommandDefinition<ResourceGroupsJson, ResourceGroupJson> resourceGroups() {
    return new ListCommandDefinition<>(
        AccountApi.LIST_RESOURCE_GROUPS,
        ResourceGroupsJson::resourceGroups,
        List.of(),
        List.of(
            new Column<>("NAME", ResourceGroupJson::name),
            createdColumn(ResourceGroupJson::createdAt),
            new Column<>("ID", ResourceGroupJson::resourceGroupId)));
  }

  public static ListCommandDefinition<WebhooksJson, WebhookJson> webhooks() {
    return new ListCommandDefinition<>(
        AccountApi.LIST_WEBHOOKS,
        WebhooksJson::webhooks,
        List.of(),
        List.of(
            new Column<>("TO", WebhookJson::origin),
            new Column<>(
                "FORMAT",
                webhook ->
                    webhook
                        .format()
                        .map(format -> format.name().toLowerCase(Locale.ROOT))
                        .orElse("json")),
            new Column<>("PENDING", WebhookJson::pendingEvents),
            new Column<>("FAILURE", webhook -> webhook.failure().orElse("-")),
            new Column<>("ID", WebhookJson::webhookId)));
  }

  public static ListCommandDefinition<RegionsJson, RegionJson> regions() {
    return new ListCommandDefinition<>(
        RegionApi.LIST_REGIONS,
        RegionsJson::regions,
        List.of(),
        List.of(
            new Column<>("REGION", RegionJson::region),
            new Column<>("AGENTS", RegionJson::agents),
            new Column<>("RUNNING", RegionJson::running),
            new Column<>("WAITING", RegionJson::waiting),
            new Column<>("STORAGE", RegionHealthText::store),
            new Column<>("KEYS", RegionHealthText::keys),
            new Column<>(
                "USED",
                region -> region.storeUsedBytes().map(QuantityFormat::bytes).orElse("unknown")),
            new Column<>("FREE", region -> RegionHealthText.space(region, region.storeFreeBytes())),
            new Column<>(
                "TOTAL", region -> RegionHealthText.space(region, region.storeTotalBytes())),
            new Column<>("VIA", region -> region.via().map(RegionId::value).orElse("-")),
            new Column<>(
                "LIMIT",
                region ->
                    RegionSetCommand.formatLimit(region.limitBytesPerSecond())
                        + region
                            .sendLimit()
                            .map(sendLimit ->
                                "; sends "
                                    + RegionSetCommand.formatLimit(sendLimit.bytesPerSecond()))
                            .orElse("")),
            new Column<>("SCRUB", region -> scrub(region.scrub())),
            new Column<>("MAX OFFLINE", RegionSetCommand::offlineLimit),
            new Column<>(
                "SEALIFT",
                region -> region.program().map(ProgramJson::displayText).orElse("unknown"))));
  }

  public static ListCommandDefinition<AgentsJson, AgentJson> agents() {
    return new ListCommandDefinition<>(
        RegionApi.LIST_AGENTS,
        AgentsJson::agents,
        List.of(),
        List.of(
            new Column<>("AGENT", AgentJson::agentId),
            new Column<>("REGION", AgentJson::region),
            new Column<>("STATE", agent -> agent.alive() ? "up" : "down"),
            new Column<>("ADDRESS", AgentJson::blockEndpoint),
            new Column<>("SEALIFT", agent -> agent.program().displayText())));
  }

  private static <T> Column<T> createdColumn(Function<T, Instant> time) {
    return new Column<>("CREATED", row -> QuantityFormat.age(time.apply(row), Instant.now()));
  }

  private static String scrub(ScrubJson scrub) {
    if (scrub.running()) {
      return "running";
    }
    return scrub.everySeconds() == 0
        ? "off"
        : "every " + QuantityFormat.duration(scrub.everySeconds());
  }

  /**
   * Returns the job's image for the table, as {@code web:7} or {@code web:7 (repair)}. The suffix
   * explains jobs that the cluster has started by itself.
   */
  private static String imageLabel(JobJson job) {
    return ImageNames.version(job) + (job.kind() == JobKind.REPAIR ? " (repair)" : "");
  }

  private static String shortKey(String key) {
    return key.startsWith(KeyId.PREFIX) && key.length() > SHORT_KEY_LENGTH
        ? key.substring(0, SHORT_KEY_LENGTH)
        : key;
  }

  private static String state(KeyJson key) {
    return DisplayText.constant(key.state())
        + (key.missingVersions().isPresent() ? ", versions missing" : "");
  }

  private static String description(KeyJson key) {
    return key.owner().isPresent() ? key.description() : "the region's own key";
  }

  /** Shows an id for a version's jobs only if it is clear which job a user would act on. */
  private static String id(JobJson job) {
    return job.group()
        .filter(group -> group.openJobs() != 1)
        .map(group -> group.jobs() + " jobs")
        .orElse(job.jobId().value());
  }

  private static String targets(JobJson job, int max) {
    List<String> targets =
        job.targets().stream().map(target -> target.region() + progress(job, target)).toList();
    if (job.group().isPresent()) {
      JobJson.JobGroup group = job.group().get();
      int pendingRegions = group.regions() - group.available();
      String regions = Plurals.of(group.regions(), "region");
      return pendingRegions == 0
          ? regions
          : "%s%s; %s"
              .formatted(
                  group.available() == 0 ? "" : group.available() + " of ",
                  regions,
                  pendingRegions > max
                      ? "%s and %d more".formatted(targets.get(0), pendingRegions - 1)
                      : String.join(", ", targets));
    }
    return targets.size() > max ? targets.size() + " regions" : String.join(", ", targets);
  }

  /**
   * Formats a target's percentage or state for the job list. Empty if the job's state column
   * already implies it.
   */
  private static String progress(JobJson job, TargetJson target) {
    if (target.state() == TargetStateName.CREATING) {
      return " " + target.progress() + "%" + JobWatcher.waitingSuffix(target);
    }
    boolean isImplied =
        EnumSet.of(TargetStateName.AVAILABLE, TargetStateName.CANCELLED).contains(target.state())
            || job.state() == JobState.FAILED;
    return isImplied && job.group().isEmpty()
        ? ""
        : (target.waitingReason().isPresent() ? "" : " " + DisplayText.state(target))
            + JobWatcher.waitingSuffix(target);
  }
}
