package io.sealift.cli.command.version;

import io.sealift.cli.argument.DurationArgumentParser;
import io.sealift.cli.argument.EncryptionKeyChoice;
import io.sealift.cli.argument.RegionResolver;
import io.sealift.cli.argument.TargetRegionArgument;
import io.sealift.cli.argument.TrustedPublishersOption;
import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.command.DryRunOption;
import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.QuantityFormat;
import io.sealift.client.trust.TrustedKeysFile;
import io.sealift.model.Plurals;
import io.sealift.model.RegionId;
import io.sealift.model.ShortList;
import io.sealift.protocol.api.Consequence;
import io.sealift.protocol.api.NameJson;
import io.sealift.protocol.api.NameJson.RuleRegion;
import io.sealift.protocol.api.VersionApi;
import io.sealift.protocol.api.VersionApi.NameChoice;
import io.sealift.protocol.api.VersionApi.PlannedCopy;
import io.sealift.protocol.api.VersionApi.ReplicationPlan;
import io.sealift.protocol.api.VersionApi.RuleChange;
import io.sealift.protocol.api.VersionApi.RuleTarget;
import io.sealift.protocol.api.VersionApiRuleChangeBuilder;
import io.sealift.protocol.api.VersionJson;
import io.sealift.protocol.api.VersionJson.VersionCopy;
import io.sealift.protocol.message.TransferMode;
import io.sealift.protocol.publisher.PublisherKey;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code image replicate}: sets, changes, shows or stops the replication rule of an image name. */
@Command(
    name = "replicate",
    description = {
      "Copy each new version of an image to regions, by a replication rule.",
      "A version becomes the latest when all required regions have it.",
      "Options that you leave out keep their values."
    })
public final class ImageReplicateCommand extends ClientCommand {

  private static final String ALL = "all";
  private static final long FOREVER = Long.MAX_VALUE;

  @Parameters(paramLabel = "NAME", description = "The name of your image.")
  private String name = "";

  @Option(
      names = "--to",
      split = ",",
      paramLabel = "REGION[=KEY]",
      description =
          "The regions, as south,west=KEY. all includes later regions too, as in all,west=KEY."
              + " all=KEY takes the key of that name in each present region."
              + " Without KEY, a region keeps its key, at first the default key.")
  private @Nullable List<String> targets;

  @Option(
      names = "--add",
      split = ",",
      paramLabel = "REGION[=KEY]",
      description = "Add these regions, or change their keys. All others stay.")
  private @Nullable List<String> added;

  @Option(
      names = "--remove",
      split = ",",
      paramLabel = "REGION",
      description = "Take these regions out, also out of all. They get no new copies.")
  private @Nullable List<String> removed;

  @Option(
      names = "--optional",
      split = ",",
      paramLabel = "REGION",
      description = "Regions that the latest version does not wait for.")
  private @Nullable List<String> optional;

  @Option(names = "--no-optional", description = "Wait for all regions again.")
  private boolean noOptional;

  @Option(
      names = "--keep",
      paramLabel = "N|all[,REGION=N...]",
      description =
          "Keep the newest N released versions, and delete older ones; at first all. Regions with"
              + " another number follow, as in 12,shop-1=2.")
  private @Nullable String keep;

  @Option(
      names = "--max-wait",
      paramLabel = "TIME|forever",
      converter = MaxWaitConverter.class,
      description =
          "Releases wait this long after the last contact with a region, and then leave it out; at"
              + " first 24h.")
  private @Nullable Long maxWaitSeconds;

  @Option(
      names = "--grace",
      paramLabel = "TIME",
      converter = GracePeriodConverter.class,
      description = "Time until an old version is deleted, as 0s, 12h or 7d; at first 24h.")
  private @Nullable Long graceSeconds;

  @Mixin private final ApprovalOptions approval = new ApprovalOptions();

  @Option(
      names = "--transfer",
      paramLabel = "MODE",
      description =
          "How copies and imports send blocks. auto, as at first: the cluster's settings decide,"
              + " and by default sites get patches; compact: imports also send patches on fast"
              + " links; plain or full: see 'image copy'.")
  private @Nullable TransferMode transfer;

  @Option(
      names = "--trust",
      paramLabel = "FILE",
      description =
          "Copy and release only versions that one of the public SSH keys in this file has signed."
              + " The rule keeps the keys, not the file. none, as at first, needs no signature.")
  private @Nullable String trust;

  @Mixin private DryRunOption dryRun = new DryRunOption();

  @Option(names = "--stop", description = "Remove the rule. All images stay, and none is released.")
  private boolean stop;

  /** Parses a duration such as {@code 12h} into seconds. */
  static final class GracePeriodConverter implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
      return text.equals("0") ? 0 : DurationArgumentParser.parse(text, 0, 366).toSeconds();
    }
  }

  /** Parses {@code --max-wait} into seconds. {@code forever} becomes {@link Long#MAX_VALUE}. */
  static final class MaxWaitConverter implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
      return text.equals("forever") ? FOREVER : new GracePeriodConverter().convert(text);
    }
  }

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    boolean hasChanges =
        noOptional
            || approval.isGiven()
            || Stream.of(
                    targets,
                    added,
                    removed,
                    optional,
                    keep,
                    maxWaitSeconds,
                    graceSeconds,
                    transfer,
                    trust)
                .anyMatch(Objects::nonNull);
    if (stop && hasChanges) {
      throw CommandFailure.usage("--stop: takes no other option than --dry-run");
    }
    if (stop) {
      NameChoice choice = new NameChoice(ImageNameLookup.reference(client, name));
      if (dryRun.preview(client, commandOutput, VersionApi.STOP_REPLICATION, choice)) {
        return;
      }
      NameJson imageName = client.call(VersionApi.STOP_REPLICATION, choice);
      siteSync().await();
      commandOutput.result(imageName);
      commandOutput.line(
          "%s has no rule now; %s"
              .formatted(imageName.name(), ImageVersionTable.describeLatest(imageName)));
      return;
    }
    // Without an option, the command only shows the rule.
    RuleChange change = buildChange(client, dryRun.isSet() || !hasChanges);
    List<RegionId> before =
        targets == null && removed == null
            ? List.of()
            : ImageNameLookup.find(client, name, 1)
                .map(ImageReplicateCommand::ruleRegions)
                .orElse(List.of());
    ReplicationPlan plan = client.call(VersionApi.REPLICATE_NAME, change);
    if (hasChanges && !dryRun.isSet()) {
      siteSync().await();
    }
    commandOutput.result(plan);
    print(plan);
    // The plan has these in more detail.
    commandOutput.omitConsequences(Consequence.Kind.VERSION_EXPIRES);
    ApprovalNotes.pilotsWithoutHosts(plan.after()).ifPresent(this::printNote);
    List<RegionId> after = ruleRegions(plan.after());
    String effect =
        dryRun.isSet()
            ? " would leave the rule"
            : " is no longer in the rule, and gets no new copies";
    List<RegionId> droppedRegions =
        before.stream().filter(region -> !after.contains(region)).toList();
    if (ShortList.isLong(droppedRegions)) {
      printNote("each of " + ShortList.of(droppedRegions) + effect);
    } else {
      droppedRegions.forEach(region -> printNote(region + effect));
    }
    if (removed != null && !after.containsAll(before)) {
      printNote(
          "images there stay; --keep still deletes old versions, but never a region's newest");
    }
    if (targets != null
        && targets.stream()
            .anyMatch(text ->
                text.startsWith(ALL + "=") && !text.endsWith("=" + EncryptionKeyChoice.DEFAULT))) {
      printNote("a region that is added later gets its default key, until you repeat this command");
    }
    if (dryRun.isSet()) {
      commandOutput.endDryRun();
    } else if (!plan.copies().isEmpty()) {
      suggest("follow it", "image list", plan.after().name());
    }
  }

  private static List<RegionId> ruleRegions(NameJson imageName) {
    return imageName.rule().stream()
        .flatMap(rule -> rule.regions().stream())
        .map(RuleRegion::region)
        .toList();
  }

  private RuleChange buildChange(ApiClient client, boolean changesNothing)
      throws IOException, InterruptedException, CommandFailure {
    if (added != null && TargetRegionArgument.findWildcard(added).isPresent()) {
      throw CommandFailure.usage("--add: takes single regions; for all, use --to all");
    }
    if (optional != null && noOptional) {
      throw CommandFailure.usage("--optional and --no-optional: use only one of them");
    }
    if (keep != null && !keep.matches("(all|[0-9]{1,9})(,[^=,]+=[0-9]{1,9})*+")) {
      throw CommandFailure.usage("--keep: must be a number from 1, or all, as 3 or 12,shop-1=2");
    }
    Optional<String> count = Optional.ofNullable(keep).map(text -> text.split(",", -1)[0]);
    Optional<Long> maxWait = Optional.ofNullable(maxWaitSeconds);
    return VersionApiRuleChangeBuilder.builder()
        .name(ImageNameLookup.reference(client, name))
        .allRegions(
            targets == null
                ? Optional.empty()
                : Optional.of(TargetRegionArgument.findWildcard(targets).isPresent()))
        .targets(targets == null ? Optional.empty() : Optional.of(parseTargets(client, targets)))
        .optional(noOptional ? Optional.of(List.of()) : Optional.ofNullable(optional))
        .keep(count.filter(text -> !text.equals(ALL)).map(Integer::valueOf))
        .keepAll(count.equals(Optional.of(ALL)))
        .keepIn(keep == null ? Optional.empty() : Optional.of(parseKeepByRegion(keep)))
        .maxWaitSeconds(maxWait.filter(seconds -> seconds != FOREVER))
        .waitForever(maxWait.equals(Optional.of(FOREVER)))
        .graceSeconds(Optional.ofNullable(graceSeconds))
        .manual(approval.manual())
        .transfer(Optional.ofNullable(transfer).map(TransferMode::lowerCaseName))
        .dryRun(changesNothing)
        .trust(trust == null ? Optional.empty() : Optional.of(readTrustedKeys(trust)))
        .add(added == null ? Optional.empty() : Optional.of(parseTargets(client, added)))
        .remove(Optional.ofNullable(removed))
        .pilots(approval.pilots())
        .releaseAfterSeconds(approval.releaseAfterSeconds())
        .releaseAfterNever(approval.releaseAfterNever())
        .build();
  }

  private static List<String> readTrustedKeys(String file) throws IOException, CommandFailure {
    return file.equals(TrustedPublishersOption.NONE)
        ? List.of()
        : TrustedKeysFile.read(Path.of(file)).keys().stream().map(PublisherKey::line).toList();
  }

  private static Map<String, Integer> parseKeepByRegion(String text) throws CommandFailure {
    Map<String, Integer> keepByRegion = new LinkedHashMap<>();
    String[] tokens = text.split("[,=]", -1);
    for (int i = 1; i < tokens.length; i += 2) {
      if (keepByRegion.put(tokens[i], Integer.valueOf(tokens[i + 1])) != null) {
        throw CommandFailure.usage("--keep: names %s twice".formatted(tokens[i]));
      }
    }
    return keepByRegion;
  }

  private static List<RuleTarget> parseTargets(ApiClient client, List<String> values)
      throws IOException, InterruptedException, CommandFailure {
    Optional<String> wildcard = TargetRegionArgument.findWildcard(values);
    List<String> expanded =
        wildcard.isEmpty()
            ? values
            : TargetRegionArgument.expand(
                values,
                wildcard.get(),
                wildcard.get().equals(ALL) ? List.of() : RegionResolver.listRegions(client));
    List<RuleTarget> ruleTargets = new ArrayList<>();
    for (String text : expanded) {
      TargetRegionArgument argument = TargetRegionArgument.parse(text);
      Optional<String> key =
          text.contains("=")
              ? Optional.of(
                  EncryptionKeyChoice.resolveKeyId(client, argument.region(), argument.key()))
              : Optional.empty();
      ruleTargets.add(new RuleTarget(argument.region(), key));
    }
    return ruleTargets;
  }

  private void print(ReplicationPlan plan) {
    String name = plan.after().name();
    ImageVersionTable.describeRule(plan.after()).ifPresent(commandOutput::line);
    ApprovalNotes.of(plan.after(), hints(), Instant.now()).forEach(commandOutput::line);
    plan.after().rule().flatMap(NameJson.Rule::versionCost).ifPresent(this::printCost);
    String auxiliaryVerb = dryRun.isSet() ? "would" : "will";
    print(plan.copies(), auxiliaryVerb + " copy " + name, "to", "");

    List<String> deletions = new ArrayList<>();
    Set<Integer> deleted = new LinkedHashSet<>(plan.deletions());
    for (VersionJson version : plan.after().versions()) {
      if (deleted.remove(version.version())) {
        deletions.add(
            "%s delete %s:%s%s"
                .formatted(auxiliaryVerb, name, version.version(), formatDeletionDelay(version)));
      }
    }
    deleted.forEach(number -> deletions.add("deleted %s:%s".formatted(name, number)));
    ShortList.lines(deletions).forEach(commandOutput::line);
    print(
        plan.regionDeletions(), auxiliaryVerb + " delete " + name, "in", " after the grace period");
  }

  private void print(List<PlannedCopy> copies, String prefix, String preposition, String suffix) {
    Map<Integer, List<RegionId>> regions = new LinkedHashMap<>();
    for (PlannedCopy copy : copies) {
      regions.computeIfAbsent(copy.version(), version -> new ArrayList<>()).add(copy.region());
    }
    List<String> lines = new ArrayList<>();
    regions.forEach((version, versionRegions) ->
        lines.add(
            "%s:%s %s %s"
                .formatted(prefix, version, preposition, ShortList.of(versionRegions) + suffix)));
    ShortList.lines(lines).forEach(commandOutput::line);
  }

  /**
   * Formats the time until retention deletes a version, and each region's reason for keeping its
   * image, if any.
   */
  private String formatDeletionDelay(VersionJson version) {
    StringBuilder text = new StringBuilder();
    ImageVersionTable.timeUntilDeletion(version, Instant.now())
        .ifPresent(time -> text.append(" " + time));
    ShortList.grouped(
            version.regions().stream().filter(copy -> copy.reason().isPresent()).toList(),
            VersionCopy::region,
            copy -> hints().appendRemedy(copy.reason().orElseThrow(), copy.remedy()))
        .forEach(reason -> text.append("; ").append(reason));
    return text.toString();
  }

  private void printCost(NameJson.VersionCost cost) {
    commandOutput.line(
        "each version adds %s %s per region (%s); --keep N deletes old ones"
            .formatted(
                cost.upperBound() ? "up to" : "about",
                QuantityFormat.bytes(cost.storedBytes()),
                Plurals.of(cost.regionCount(), "region")));
    commandOutput.line(
        "at the head office, it adds %s of memory and %s of backup"
            .formatted(
                QuantityFormat.bytes(cost.memoryBytes()),
                QuantityFormat.bytes(cost.backupBytes())));
  }
}
