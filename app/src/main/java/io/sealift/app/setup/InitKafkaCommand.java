package io.sealift.app.setup;

import io.sealift.app.broker.KafkaAdminOptions;
import io.sealift.cli.argument.RegionNameParser;
import io.sealift.cli.command.Subcommand;
import io.sealift.client.report.CommandFailure;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.ClusterProvisioner;
import io.sealift.net.kafka.KafkaVersionCheck;
import io.sealift.net.kafka.Principals;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code init kafka}: creates the topics, and the access rules of each role. */
@Command(
    name = "kafka",
    description = "Create the topics and the access rules of all roles. Existing ones are kept.")
public final class InitKafkaCommand extends Subcommand {
  private static final int MAX_REPLICAS = 9;

  @Mixin private KafkaAdminOptions options = new KafkaAdminOptions();

  @Option(
      names = "--regions",
      split = ",",
      paramLabel = "REGION",
      description = "The regions that need topics and rules.")
  private List<String> regions = List.of();

  @Option(
      names = "--user",
      paramLabel = "NAME",
      description =
          "Kafka user of a region that was removed before, as 'region add' names it. Its earlier"
              + " users lose their access.")
  private List<String> users = List.of();

  @Option(
      names = "--replication-factor",
      defaultValue = "3",
      paramLabel = "N",
      description = "Replicas of each topic, 1 to 9; by default 3.")
  private int replicas;

  @Option(
      names = "--remove",
      split = ",",
      paramLabel = "REGION",
      description =
          "Regions that no longer exist: delete their topics with all records, and their rules.")
  private List<String> regionsToRemove = List.of();

  @Override
  protected void run() throws IOException, InterruptedException, CommandFailure {
    CountOptionValidator.requireUpTo(MAX_REPLICAS, "--replication-factor", replicas);
    List<RegionId> activeRegions = RegionNameParser.parse("--regions", regions);
    List<RegionId> deletedRegions = RegionNameParser.parse("--remove", regionsToRemove);
    if (activeRegions.isEmpty() && deletedRegions.isEmpty()) {
      throw CommandFailure.usage("give --regions, --remove or both");
    }
    Map<RegionId, String> userByRegion = Principals.agents(activeRegions);
    for (String user : users) {
      userByRegion.put(
          activeRegions.stream()
              .filter(region -> Principals.isAgent(user, region))
              .findFirst()
              .orElseThrow(
                  () ->
                      CommandFailure.usage(
                          "--user: %s belongs to none of the regions".formatted(user))),
          user);
    }
    if (!Collections.disjoint(activeRegions, deletedRegions)) {
      throw CommandFailure.usage("--remove and --regions must not name the same region");
    }
    KafkaVersionCheck.require(options.kafka());
    ClusterProvisioner provisioner = new ClusterProvisioner(options.kafka());
    for (RegionId region : activeRegions) {
      if (users.contains(userByRegion.get(region))) {
        provisioner.revoke(
            principal -> Principals.isAgent(principal, region) && !users.contains(principal));
      }
    }
    ClusterProvisioner.Removed deletion = provisioner.remove(deletedRegions);
    ClusterProvisioner.Outcome outcome =
        activeRegions.isEmpty()
            ? new ClusterProvisioner.Outcome(List.of(), List.of(), List.of(), List.of())
            : provisioner.provision(activeRegions, userByRegion, (short) replicas);
    Map<String, List<String>> result = new LinkedHashMap<>();
    List<String> lines = new ArrayList<>();
    report("topics", "created topic ", outcome.topics(), result, lines);
    report("rules", "created rule: ", outcome.acls(), result, lines);
    report("deletedTopics", "deleted topic ", deletion.topics(), result, lines);
    report("deletedRules", "deleted rule: ", deletion.acls(), result, lines);
    if (lines.isEmpty()) {
      lines.add("nothing to do: all topics and access rules exist");
    }
    report("others", "kept a rule that is not needed: ", outcome.unneededAcls(), result, lines);
    report("warnings", "warning: ", outcome.warnings(), result, lines);
    commandOutput.result(result);
    lines.forEach(commandOutput::line);
  }

  private static void report(
      String field,
      String prefix,
      List<String> names,
      Map<String, List<String>> result,
      List<String> lines) {
    result.put(field, names);
    names.forEach(name -> lines.add(prefix + name));
  }
}
