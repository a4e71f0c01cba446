package io.sealift.net.kafka;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The accounts and users that may send copy requests directly through Kafka. Immutable.
 *
 * @param producers the producers that have a topic for their events, also while they have no access
 * @param users the Kafka users of Sealift's own certificates that have access now
 */
public record AccountKafkaAccess(Set<KafkaRole.AccountProducer> producers, Set<KafkaUser> users) {
  public AccountKafkaAccess {
    producers = Set.copyOf(producers);
    users = Set.copyOf(users);
  }

  /** Returns the same topics without any user that has access. */
  public AccountKafkaAccess withoutUsers() {
    return new AccountKafkaAccess(producers, Set.of());
  }

  /**
   * Returns the topics from which the producers read responses and events. Empty without producers.
   */
  public List<String> topics(Topics topics) {
    return producers.stream()
        .flatMap(producer ->
            Stream.of(
                topics.unauthenticated(),
                topics.jobEvents(producer.account()),
                producer.eventTopic(topics)))
        .distinct()
        .sorted()
        .toList();
  }

  /** Whether the user belongs to an access key that currently has no right to use Kafka. */
  public boolean excludes(String userName) {
    return Principals.belongsToAccessKey(userName)
        && users.stream().noneMatch(user -> user.name().equals(userName));
  }
}
