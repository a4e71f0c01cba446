package io.sealift.net.kafka;

import io.sealift.model.AccountId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The accounts and principals that may send copy requests directly through Kafka.
 *
 * @param accounts the accounts that have a topic for their events
 * @param users maps each Kafka principal that has access now to its account
 * @param dedicatedTopics maps each principal that must not read its account's topic to its own one,
 *     also while the principal has no access
 */
public record AccountKafkaAccess(
    Set<AccountId> accounts, Map<String, AccountId> users, Map<String, String> dedicatedTopics) {
  public AccountKafkaAccess {
    accounts = Set.copyOf(accounts);
    users = Map.copyOf(users);
    dedicatedTopics = Map.copyOf(dedicatedTopics);
  }

  /** Returns the same topics without any principal that has access. */
  public AccountKafkaAccess withoutUsers() {
    return new AccountKafkaAccess(accounts, Map.of(), dedicatedTopics);
  }

  /** Returns the topic from which a principal of the account reads its events. */
  public String eventTopic(String principal, AccountId account) {
    return dedicatedTopics.getOrDefault(principal, Topics.jobEvents(account));
  }

  /**
   * Returns the topics from which the accounts' Kafka clients read responses and events. Empty if
   * there are no accounts.
   */
  List<String> topics() {
    return accounts.isEmpty()
        ? List.of()
        : Stream.of(
                Stream.of(Topics.UNAUTHENTICATED),
                accounts.stream().map(Topics::jobEvents),
                dedicatedTopics.values().stream())
            .flatMap(topics -> topics)
            .toList();
  }

  /** Whether the principal belongs to an access key that currently has no right to use Kafka. */
  public boolean excludes(String principal) {
    return Principals.belongsToAccessKey(principal) && !users.containsKey(principal);
  }
}
