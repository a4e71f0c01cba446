package io.sealift.app.setup;

import io.sealift.app.broker.KafkaAdminOptions;
import io.sealift.cli.argument.RegionNameParser;
import io.sealift.cli.command.Subcommand;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.ClusterProvisioner;
import io.sealift.net.kafka.KafkaFeatureCheck;
import io.sealift.net.kafka.KafkaRequirements;
import io.sealift.net.kafka.KafkaRequirementsPrinter;
import io.sealift.net.kafka.KafkaRole;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.net.kafka.KafkaUser;
import io.sealift.net.kafka.Topics;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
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
      paramLabel = "ROLE=NAME",
      description =
          "The Kafka user of a role: coordinator, agent-REGION, producer:ACCOUNT, producer (all"
              + " accounts) or monitor. Repeat it for each role. A region's earlier users lose"
              + " their access.")
  private List<String> users = List.of();

  @Option(
      names = "--prefix",
      paramLabel = "PREFIX",
      defaultValue = Topics.DEFAULT_PREFIX,
      description =
          "Prefix of all topics and groups, as in the setting kafka.prefix; by default"
              + " ${DEFAULT-VALUE}")
  private String prefix = Topics.DEFAULT_PREFIX;

  @Option(
      names = "--dry-run",
      description =
          "Change nothing. Print the topics, ACLs and quotas as commands of Kafka's tools, or with"
              + " --json as JSON.")
  private boolean isDryRun;

  @Option(
      names = "--replication-factor",
      defaultValue = "3",
      paramLabel = "N",
      description = "Replicas of each topic, 1 to 9; by default 3.")
  private int replicas;

  @Option(
      names = "--remove",
      split = ",",
      paramLabel = "NAME",
      description =
          "Regions that no longer exist, or producer:ACCOUNT after its key is deleted: delete their"
              + " rules, and their topics with all records.")
  private List<String> toRemove = List.of();

  @Option(
      names = "--acls-deleted",
      description =
          "With --remove, for a user that may not manage ACLs: the team that runs Kafka has ended"
              + " the rights, so delete only the topics.")
  private boolean areAclsDeleted;

  @Override
  protected void run() throws IOException, InterruptedException, CommandFailure {
    CountOptionValidator.requireUpTo(MAX_REPLICAS, "--replication-factor", replicas);
    List<RegionId> activeRegions = RegionNameParser.parse("--regions", regions);
    List<RegionId> deletedRegions =
        RegionNameParser.parse(
            "--remove", toRemove.stream().filter(name -> !name.contains(":")).toList());
    List<KafkaRole.AccountProducer> deletedProducers = parseProducers();
    List<KafkaUser> namedUsers = parseUsers(activeRegions);
    if (activeRegions.isEmpty() && toRemove.isEmpty() && namedUsers.isEmpty()) {
      throw CommandFailure.usage("give --regions, --remove or both");
    }
    if (!Collections.disjoint(activeRegions, deletedRegions)) {
      throw CommandFailure.usage("--remove and --regions must not name the same region");
    }
    if (namedUsers.stream().anyMatch(user -> deletedProducers.contains(user.role()))) {
      throw CommandFailure.usage("--remove and --user must not name the same producer");
    }
    if (isDryRun && !toRemove.isEmpty()) {
      throw CommandFailure.usage("--dry-run and --remove: use only one of them");
    }
    Topics topics = parsePrefix();
    if (isDryRun) {
      printRequirements(topics, activeRegions, namedUsers);
      return;
    }
    KafkaSettings kafka = options.kafka().withTopics(topics);
    KafkaFeatureCheck.require(kafka);
    ClusterProvisioner provisioner = new ClusterProvisioner(kafka);
    // The topics tell a coordinator that the rights remain, so they must not go before the ACLs.
    if (!toRemove.isEmpty() && !areAclsDeleted && !provisioner.mayManageAcls()) {
      throw CommandFailure.refused(
          "this Kafka user may not manage ACLs, so the rights of %s would remain; ask the team that runs Kafka to delete the ACLs, or to change a password that the roles share, and then add --acls-deleted"
              .formatted(String.join(", ", toRemove)));
    }
    // Create first, so that a refused topic leaves the earlier users and regions as they were.
    ClusterProvisioner.Outcome outcome =
        activeRegions.isEmpty() && namedUsers.isEmpty()
            ? ClusterProvisioner.Outcome.NONE
            : provisioner.provision(
                provisioner.requirements(activeRegions, namedUsers, (short) replicas),
                activeRegions);
    print(
        outcome,
        provisioner.remove(deletedRegions, namedUsers),
        provisioner.removeProducers(deletedProducers));
  }

  private List<KafkaRole.AccountProducer> parseProducers() throws CommandFailure {
    List<KafkaRole.AccountProducer> producers = new ArrayList<>();
    for (String text : toRemove) {
      try {
        if (text.contains(":")
            && KafkaRole.parse(text) instanceof KafkaRole.AccountProducer producer) {
          producers.add(producer);
        }
      } catch (IllegalArgumentException e) {
        throw new CommandFailure(
            ExitCode.USAGE, "--remove %s: must be a region or producer:ACCOUNT".formatted(text), e);
      }
    }
    return producers;
  }

  /**
   * A dry run cannot look up who has a role already, so it must not guess the coordinator's user.
   */
  private void printRequirements(
      Topics topics, List<RegionId> activeRegions, List<KafkaUser> namedUsers)
      throws IOException, CommandFailure {
    boolean isDedicated = options.isGiven() && options.kafka().isDedicated();
    KafkaRequirements required =
        new KafkaRequirements(topics, activeRegions, namedUsers, (short) replicas, isDedicated);
    if (!activeRegions.isEmpty()) {
      if (!isDedicated
          && !namedUsers.isEmpty()
          && namedUsers.stream().noneMatch(user -> user.role().equals(KafkaRole.COORDINATOR))) {
        throw CommandFailure.usage(
            "--dry-run: the coordinator needs rights on each region's topics; add --user"
                + " coordinator=NAME");
      }
      required = required.withDefaultUsers(activeRegions, role -> List.of());
    }
    KafkaRequirementsPrinter printer = new KafkaRequirementsPrinter(required);
    commandOutput.result(printer.json());
    printer.commands().forEach(commandOutput::line);
  }

  private Topics parsePrefix() throws CommandFailure {
    try {
      return new Topics(prefix);
    } catch (IllegalArgumentException e) {
      throw new CommandFailure(ExitCode.USAGE, "--prefix: " + e.getMessage(), e);
    }
  }

  private List<KafkaUser> parseUsers(List<RegionId> activeRegions) throws CommandFailure {
    List<KafkaUser> parsed = new ArrayList<>();
    for (String text : users) {
      KafkaUser user;
      try {
        user = KafkaUser.parse(text);
      } catch (IllegalArgumentException e) {
        throw new CommandFailure(
            ExitCode.USAGE, "--user %s: %s".formatted(text, e.getMessage()), e);
      }
      if (user.role() instanceof KafkaRole.Agent agent && !activeRegions.contains(agent.region())) {
        throw CommandFailure.usage("--user: %s belongs to none of the regions".formatted(text));
      }
      parsed.add(user);
    }
    return parsed;
  }

  private void print(
      ClusterProvisioner.Outcome outcome,
      ClusterProvisioner.Outcome deletion,
      ClusterProvisioner.Outcome producers) {
    Map<String, List<String>> result = new LinkedHashMap<>();
    List<String> lines = new ArrayList<>();
    List<String> warnings = new ArrayList<>(outcome.warnings());
    if (!areAclsDeleted) {
      warnings.addAll(deletion.warnings());
    }
    report("topics", "created topic ", outcome.topics(), result, lines);
    report("rules", "created rule: ", outcome.acls(), result, lines);
    report(
        "deletedTopics",
        "deleted topic ",
        Stream.concat(deletion.topics().stream(), producers.topics().stream()).toList(),
        result,
        lines);
    report(
        "deletedRules",
        "deleted rule: ",
        Stream.concat(deletion.acls().stream(), producers.acls().stream()).toList(),
        result,
        lines);
    if (lines.isEmpty()) {
      lines.add(
          warnings.isEmpty()
              ? "nothing to do: all topics and access rules exist"
              : "nothing was changed");
    }
    List<String> kept = new ArrayList<>(outcome.unneededAcls());
    kept.removeAll(deletion.acls());
    report("others", "kept a rule that is not needed: ", kept, result, lines);
    report("warnings", "warning: ", warnings, result, lines);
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
