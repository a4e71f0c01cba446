package io.sealift.net.kafka;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.resource.ResourceType;

/** Describes what an installation needs in Kafka, for the team that runs Kafka. */
public record KafkaRequirementsPrinter(KafkaRequirements required) {
  private static final String CONNECTION =
      " --bootstrap-server \"$BROKERS\" --command-config \"$ADMIN_CONFIG\"";

  /** Older brokers refuse this setting, so it gets a command of its own. */
  private static final String NEWEST_SETTING = TopicConfig.MAX_DECOMPRESSED_MESSAGE_BYTES_CONFIG;

  /** The output of {@code --json}. */
  public record Requirements(
      List<Topic> topics, List<Acl> acls, List<Quota> quotas, List<String> warnings) {}

  /**
   * A topic.
   *
   * @param optionalConfig the settings that may be left out if Kafka refuses them
   */
  public record Topic(
      String name,
      int partitions,
      int replicationFactor,
      Map<String, String> config,
      Map<String, String> optionalConfig) {}

  /** An ACL that allows an operation from any host. Types and operations have Kafka's names. */
  public record Acl(
      String principal,
      String resourceType,
      String patternType,
      String resourceName,
      String operation) {}

  /** An optional write quota, in bytes per second and broker. */
  public record Quota(String user, long producerByteRate) {}

  public Requirements json() {
    return new Requirements(topics(), acls(), quotas(), required.warnings());
  }

  /** Returns the lines of a shell script, which can run any number of times. */
  public List<String> commands() {
    List<String> lines = new ArrayList<>();
    lines.add(
        "# Set BROKERS, and ADMIN_CONFIG to a file with the client properties of an"
            + " administrator.");
    lines.add(
        "# Kafka %s or newer is needed, with the feature share.version at 1 or higher."
            .formatted(KafkaFeatureCheck.MIN_VERSION));
    required.warnings().forEach(warning -> lines.add("# Warning: " + warning));
    lines.addAll(List.of("set -e", "", "# Topics"));
    for (TopicDescription topic : required.topicDescriptions()) {
      lines.add(
          "kafka-topics.sh%s --create --if-not-exists --topic %s --partitions 1 --replication-factor %d%s"
              .formatted(
                  CONNECTION,
                  topic.name(),
                  required.replicationFactor(),
                  settings(topic, property -> !property.equals(NEWEST_SETTING)).entrySet().stream()
                      .map(setting -> " --config " + setting)
                      .collect(Collectors.joining())));
    }
    lines.addAll(
        List.of(
            "", "# ACLs. If a user replaces another, also delete the ACLs of the earlier one."));
    lines.addAll(aclCommands());
    lines.addAll(List.of("", "# Optional: write quotas. Leave out users that have other work."));
    for (Quota quota : quotas()) {
      lines.add(
          "kafka-configs.sh%s --alter --entity-type users --entity-name %s --add-config producer_byte_rate=%d"
              .formatted(CONNECTION, quote(quota.user()), quota.producerByteRate()));
    }
    lines.addAll(
        List.of(
            "",
            "# Optional. Without it, "
                + TopicDescription.lossWithout(NEWEST_SETTING).orElseThrow()
                + "."));
    for (TopicDescription topic : required.topicDescriptions()) {
      if (topic.config().containsKey(NEWEST_SETTING)) {
        lines.add(
            "kafka-configs.sh%s --alter --entity-type topics --entity-name %s --add-config %s=%s || echo 'warning: not set' >&2"
                .formatted(
                    CONNECTION, topic.name(), NEWEST_SETTING, topic.config().get(NEWEST_SETTING)));
      }
    }
    return lines;
  }

  /** Returns one command for each user, operation and pattern type, with all of its resources. */
  private Collection<String> aclCommands() {
    Map<String, String> commands = new LinkedHashMap<>();
    for (Acl acl : acls()) {
      String start =
          "kafka-acls.sh%s --add --allow-principal %s --operation %s --resource-pattern-type %s"
              .formatted(
                  CONNECTION,
                  quote(acl.principal()),
                  acl.operation().replace("_", "").toLowerCase(Locale.ROOT),
                  acl.patternType().toLowerCase(Locale.ROOT));
      String resource =
          " --"
              + acl.resourceType().replace('_', '-').toLowerCase(Locale.ROOT)
              + (acl.resourceType().equals(ResourceType.CLUSTER.name())
                  ? ""
                  : " " + acl.resourceName());
      commands.put(start, commands.getOrDefault(start, start) + resource);
    }
    return commands.values();
  }

  private List<Topic> topics() {
    return required.topicDescriptions().stream()
        .map(topic ->
            new Topic(
                topic.name(),
                1,
                required.replicationFactor(),
                settings(topic, property -> !TopicDescription.isOptional(property)),
                settings(topic, TopicDescription::isOptional)))
        .toList();
  }

  private static Map<String, String> settings(
      TopicDescription topic, Predicate<String> isIncluded) {
    return new TreeMap<>(topic.retaining(isIncluded).config());
  }

  private List<Acl> acls() {
    return required.acls().stream()
        .map(acl ->
            new Acl(
                acl.entry().principal(),
                acl.pattern().resourceType().name(),
                acl.pattern().patternType().name(),
                acl.pattern().name(),
                acl.entry().operation().name()))
        .toList();
  }

  private List<Quota> quotas() {
    return required.writeQuotas().entrySet().stream()
        .map(quota -> new Quota(quota.getKey(), quota.getValue().longValue()))
        .toList();
  }

  private static String quote(String word) {
    return word.matches("[\\w.:@-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
  }
}
