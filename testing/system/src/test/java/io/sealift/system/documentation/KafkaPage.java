package io.sealift.system.documentation;

import static java.util.Map.entry;
import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toCollection;

import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.KafkaRequirements;
import io.sealift.net.kafka.KafkaRole;
import io.sealift.net.kafka.KafkaUser;
import io.sealift.net.kafka.TopicDescription;
import io.sealift.net.kafka.Topics;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.resource.PatternType;

/** Writes the tables of Kafka's topics and ACLs, from what {@code init kafka} creates. */
final class KafkaPage {
  private static final RegionId REGION = new RegionId("region");
  private static final AccountId ACCOUNT = new AccountId("account");
  private static final String KEY = "ak-" + "0".repeat(20);
  private static final KafkaUser PRODUCER =
      new KafkaUser(new KafkaRole.AccountProducer(ACCOUNT, Optional.empty()), "producer-" + KEY);
  private static final KafkaUser SCOPED_PRODUCER =
      new KafkaUser(new KafkaRole.AccountProducer(ACCOUNT, Optional.of(KEY)), "producer-" + KEY);

  private static final Map<String, String> CONTENTS =
      Map.ofEntries(
          entry("copy-requests", "signed copy requests and cancels"),
          entry("dead-letters", "[records that could not be decided](#dead-letters)"),
          entry("commands", "commands of the APIs for the engine"),
          entry("nonces", "nonces of signed requests"),
          entry("job-events", "the events of all accounts"),
          entry("directives", "instructions for all agents"),
          entry("journal", "the cluster's state"),
          entry("archive", "ended jobs and operations"),
          entry("copy-tasks.REGION", "tasks for agents"),
          entry("views.REGION", "the site's [view](#views), its peers, backups and requests to it"),
          entry("reports.REGION", "reports of agents"),
          entry("agents.REGION", "agents' registrations, probes, logs and backups"),
          entry("unauthenticated", "refusals of records without a valid signature"),
          entry("job-events.ACCOUNT", "the account's events, while it has a producer's key"),
          entry("job-events.ACCOUNT.KEY", "a limited producer's answers, and copies in its scope"));

  private KafkaPage() {}

  static String topics() {
    return "| topic | content | cleanup | retention | size limit | largest record |\n"
        + "|---|---|---|---|---|---|\n"
        + requirements(PRODUCER, SCOPED_PRODUCER).topicDescriptions().stream()
            .map(KafkaPage::row)
            .collect(joining());
  }

  static String rights() {
    Map<String, TreeSet<String>> operations =
        requirements(PRODUCER).acls().stream()
            .collect(
                groupingBy(
                    KafkaPage::userAndResource,
                    TreeMap::new,
                    mapping(acl -> acl.entry().operation().name(), toCollection(TreeSet::new))));
    return "| principal | resource | operations |\n|---|---|---|\n"
        + operations.entrySet().stream()
            .map(row -> "| %s | %s |\n".formatted(row.getKey(), String.join(", ", row.getValue())))
            .collect(joining());
  }

  private static KafkaRequirements requirements(KafkaUser... users) {
    return new KafkaRequirements(Topics.DEFAULT, List.of(REGION), List.of(users), (short) 1, true)
        .withDefaultUsers(List.of(REGION), _ -> List.of());
  }

  private static String row(TopicDescription topic) {
    String name = withPlaceholders(topic.name());
    Function<String, Optional<Long>> number =
        setting -> Optional.ofNullable(topic.config().get(setting)).map(Long::valueOf);
    return "| `%s` | %s | %s | %s | %s | %s |\n"
        .formatted(
            name,
            requireNonNull(CONTENTS.get(name.substring(Topics.DEFAULT.prefix().length())), name),
            topic.config().get("cleanup.policy"),
            number.apply("retention.ms").map(KafkaPage::time).orElse(""),
            number.apply("retention.bytes").map(KafkaPage::size).orElse(""),
            number.apply("max.message.bytes").map(KafkaPage::size).orElse(""));
  }

  private static String userAndResource(AclBinding acl) {
    return "`%s` | %s `%s%s`"
        .formatted(
            withPlaceholders(acl.entry().principal().replace("User:", "")),
            acl.pattern().resourceType().name().toLowerCase(Locale.ROOT).replace('_', ' '),
            withPlaceholders(acl.pattern().name()),
            acl.pattern().patternType() == PatternType.PREFIXED ? "*" : "");
  }

  private static String withPlaceholders(String name) {
    return name.replace("region", "REGION").replaceAll("account\\b", "ACCOUNT").replace(KEY, "KEY");
  }

  private static String time(long millis) {
    Duration time = Duration.ofMillis(millis);
    return time.toDays() > 0 ? time.toDays() + " d" : time.toHours() + " h";
  }

  private static String size(long bytes) {
    return (bytes >> 20) + " MiB";
  }
}
