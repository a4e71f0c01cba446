package io.sealift.net.kafka;

import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What a Kafka user does for Sealift. The role decides which ACLs the user needs. Immutable. */
public sealed interface KafkaRole {
  KafkaRole COORDINATOR = new Coordinator();
  KafkaRole SHARED_PRODUCER = new SharedProducer();
  KafkaRole MONITOR = new Monitor();

  /** Returns the role's name, as {@link #parse} reads it. */
  String name();

  /** All coordinators of the installation. */
  record Coordinator() implements KafkaRole {
    @Override
    public String name() {
      return Principals.COORDINATOR;
    }
  }

  /** All agents of one region. */
  record Agent(RegionId region) implements KafkaRole {
    @Override
    public String name() {
      return Principals.agent(region);
    }
  }

  /** A producer that sends copy requests, and reads the events of all accounts. */
  record SharedProducer() implements KafkaRole {
    @Override
    public String name() {
      return Principals.PRODUCER;
    }
  }

  /** A monitoring tool. It describes the installation's topics and groups, and reads no record. */
  record Monitor() implements KafkaRole {
    @Override
    public String name() {
      return Principals.MONITOR;
    }
  }

  /**
   * A producer that sends copy requests, and reads the events of one account.
   *
   * @param accessKeyId present if its access key is limited to some regions or images, so that it
   *     reads only the events of that key
   */
  record AccountProducer(AccountId account, Optional<String> accessKeyId) implements KafkaRole {
    @Override
    public String name() {
      return Principals.PRODUCER + ":" + account + accessKeyId.map(id -> "." + id).orElse("");
    }

    /** Returns the producer that reads its events from this topic, if it is such a topic. */
    static Optional<AccountProducer> reading(Topics topics, String topic) {
      String prefix = topics.accountEventsPrefix();
      try {
        return topic.startsWith(prefix)
            ? Optional.of(
                (AccountProducer)
                    parse(Principals.PRODUCER + ":" + topic.substring(prefix.length())))
            : Optional.empty();
      } catch (IllegalArgumentException _) {
        return Optional.empty();
      }
    }

    /** Returns the topic from which the producer reads its events. */
    public String eventTopic(Topics topics) {
      return accessKeyId
          .map(id -> topics.jobEvents(account, id))
          .orElseGet(() -> topics.jobEvents(account));
    }
  }

  /**
   * Reads {@code coordinator}, {@code agent-REGION}, {@code producer:ACCOUNT}, {@code
   * producer:ACCOUNT.KEY}, {@code producer} or {@code monitor}.
   *
   * @throws IllegalArgumentException for any other text
   */
  static KafkaRole parse(String text) {
    if (text.startsWith(Principals.AGENT_PREFIX)) {
      return new Agent(new RegionId(text.substring(Principals.AGENT_PREFIX.length())));
    }
    Matcher producer =
        Pattern.compile(Principals.PRODUCER + ":([^.]+)(?:\\.(ak-[a-z0-9]{20}))?").matcher(text);
    if (producer.matches()) {
      return new AccountProducer(
          new AccountId(producer.group(1)), Optional.ofNullable(producer.group(2)));
    }
    return Stream.of(COORDINATOR, SHARED_PRODUCER, MONITOR)
        .filter(role -> role.name().equals(text))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "the role must be coordinator, agent-REGION, producer:ACCOUNT, producer or"
                    + " monitor"));
  }
}
