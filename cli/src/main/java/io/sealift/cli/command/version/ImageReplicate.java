package io.sealift.cli.command.version;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.cli.argument.KeyChoice;
import io.sealift.cli.argument.RegionAndKey;
import io.sealift.cli.argument.Regions;
import io.sealift.cli.argument.TimeArgument;
import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.terminal.Printout;
import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.protocol.StrictJson;
import io.sealift.protocol.Transfer;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code image replicate}: sets, changes, shows or stops the replication rule of a name. */
@Command(
    name = "replicate",
    description = {
      "Copy each new version of an image to regions, by a replication rule.",
      "A version becomes the latest when all required regions have it.",
      "Options that you leave out keep their values."
    })
public final class ImageReplicate extends ClientCommand {

  private static final String ALL = "all";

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
      names = "--optional",
      split = ",",
      paramLabel = "REGION",
      description = "Regions that the latest version does not wait for.")
  private @Nullable List<String> optional;

  @Option(names = "--no-optional", description = "Wait for all regions again.")
  private boolean noOptional;

  @Option(
      names = "--keep",
      paramLabel = "N|all",
      description =
          "Keep the newest N released versions, and delete older ones in all regions; at first"
              + " all.")
  private @Nullable String keep;

  @Option(
      names = "--grace",
      paramLabel = "TIME",
      converter = Grace.class,
      description = "Time until an old version is deleted, as 0s, 12h or 7d; at first 24h.")
  private @Nullable Long graceSeconds;

  @Option(
      names = "--manual",
      negatable = true,
      description = "A complete version waits for 'image release', so that you can test it.")
  private @Nullable Boolean manual;

  @Option(
      names = "--transfer",
      paramLabel = "MODE",
      description =
          "How copies and imports send blocks. compact: finds moved data and compresses, also on"
              + " fast links; plain or full: see 'image copy'; auto, as at first: the cluster's"
              + " settings decide.")
  private @Nullable Transfer transfer;

  @Option(
      names = "--dry-run",
      description = "Show what would be copied, released and deleted, and change nothing.")
  private boolean dryRun;

  @Option(names = "--stop", description = "Remove the rule. All images stay.")
  private boolean stop;

  /** Reads a time as seconds. */
  static final class Grace implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
      return text.equals("0") ? 0 : TimeArgument.parse(text, 0, 366).toSeconds();
    }
  }

  /** Creates a command that finds its cluster in this environment. */
  public ImageReplicate(Map<String, String> environment) {
    super(environment);
  }

  @Override
  protected ExitCode run(ApiClient client, Printout printout)
      throws IOException, InterruptedException, CommandFailure {
    ObjectNode changes = changes(client);
    if (stop && (dryRun || !changes.isEmpty())) {
      throw new CommandFailure(ExitCode.USAGE, "--stop: takes no other option");
    }
    // Without an option, the command only shows the rule.
    boolean changesNothing = dryRun || changes.isEmpty();
    changes.put("name", Families.reference(client, name));
    if (stop) {
      JsonNode family = client.postRepeatable("/v1/families/stop", changes);
      printout.result(family);
      printout.line(
          "%s has no rule now; %s"
              .formatted(family.path("name").asText(), FamilyTable.latest(family)));
      return ExitCode.DONE;
    }
    List<String> before = targets == null ? List.of() : ruleRegions(Families.own(client, name, 1));
    JsonNode plan =
        client.postRepeatable("/v1/families/replicate", changes.put("dryRun", changesNothing));
    printout.result(plan);
    print(plan, printout);
    List<String> after = ruleRegions(plan.path("family"));
    before.stream()
        .filter(region -> !after.contains(region))
        .forEach(
            region ->
                note(
                    region
                        + (dryRun
                            ? " would leave the rule"
                            : " is no longer in the rule, and gets no new copies")));
    if (targets != null
        && targets.stream()
            .anyMatch(
                text -> text.startsWith(ALL + "=") && !text.endsWith("=" + KeyChoice.DEFAULT))) {
      note("a region that is added later gets its default key, until you repeat this command");
    }
    if (dryRun) {
      printout.line("Dry run: nothing was changed.");
    } else if (!plan.path("copies").isEmpty()) {
      suggest("follow it", "image list " + plan.at("/family/name").asText());
    }
    return ExitCode.DONE;
  }

  private static List<String> ruleRegions(JsonNode family) {
    return family.at("/rule/regions").findValuesAsText("region");
  }

  private ObjectNode changes(ApiClient client)
      throws IOException, InterruptedException, CommandFailure {
    ObjectNode body = StrictJson.mapper().createObjectNode();
    if (targets != null) {
      addTargets(client, targets, body);
    }
    if (optional != null && noOptional) {
      throw new CommandFailure(
          ExitCode.USAGE, "--optional and --no-optional: use only one of them");
    }
    if (optional != null || noOptional) {
      Objects.requireNonNullElse(optional, List.<String>of())
          .forEach(body.putArray("optional")::add);
    }
    if (ALL.equals(keep)) {
      body.put("keepAll", true);
    } else if (keep != null && keep.matches("[0-9]{1,9}")) {
      body.put("keep", Integer.parseInt(keep));
    } else if (keep != null) {
      throw new CommandFailure(ExitCode.USAGE, "--keep: must be a number from 1, or all");
    }
    Optional.ofNullable(graceSeconds).ifPresent(seconds -> body.put("graceSeconds", seconds));
    Optional.ofNullable(manual).ifPresent(value -> body.put("manual", value));
    Optional.ofNullable(transfer).ifPresent(mode -> body.put("transfer", mode.word()));
    return body;
  }

  private void addTargets(ApiClient client, List<String> typed, ObjectNode body)
      throws IOException, InterruptedException, CommandFailure {
    Optional<String> all = RegionAndKey.allIn(typed);
    List<String> single =
        all.isEmpty()
            ? typed
            : RegionAndKey.expand(
                typed, all.get(), all.get().equals(ALL) ? List.of() : Regions.all(client));
    ArrayNode named = body.put("allRegions", all.isPresent()).putArray("targets");
    for (String text : single) {
      RegionAndKey to = RegionAndKey.parse(text);
      ObjectNode target = named.addObject().put("region", to.region());
      if (text.contains("=")) {
        target.put("keyId", KeyChoice.id(client, to.region(), to.key()));
      }
    }
  }

  private void print(JsonNode plan, Printout printout) {
    String family = plan.at("/family/name").asText();
    printout.line(FamilyTable.rule(plan.path("family")));
    Map<String, List<String>> regions = new LinkedHashMap<>();
    plan.path("copies")
        .forEach(
            copy ->
                regions
                    .computeIfAbsent(copy.path("version").asText(), version -> new ArrayList<>())
                    .add(copy.path("region").asText()));
    regions.forEach(
        (version, to) ->
            printout.line(
                "%s %s:%s to %s"
                    .formatted(
                        dryRun ? "would copy" : "will copy",
                        family,
                        version,
                        String.join(", ", to))));
    for (JsonNode number : plan.path("releases")) {
      printout.line(
          "%s %s:%s".formatted(dryRun ? "would release" : "released", family, number.asText()));
    }
    for (JsonNode version : plan.at("/family/versions")) {
      if (plan.path("deletions").valueStream().anyMatch(version.path("version")::equals)) {
        String stays =
            version
                .path("regions")
                .valueStream()
                .filter(copy -> copy.has("reason"))
                .map(
                    copy ->
                        "; %s: %s"
                            .formatted(copy.path("region").asText(), copy.path("reason").asText()))
                .collect(Collectors.joining());
        printout.line(
            "%s %s:%s%s%s"
                .formatted(
                    dryRun ? "would delete" : "will delete",
                    family,
                    version.path("version").asText(),
                    FamilyTable.timeUntilDeletion(version, Instant.now())
                        .map(time -> " " + time)
                        .orElse(""),
                    stays));
      }
    }
    List<String> left = plan.at("/family/versions").findValuesAsText("version");
    plan.path("deletions")
        .valueStream()
        .map(JsonNode::asText)
        .filter(number -> !left.contains(number))
        .forEach(number -> printout.line("deleted %s:%s".formatted(family, number)));
  }
}
