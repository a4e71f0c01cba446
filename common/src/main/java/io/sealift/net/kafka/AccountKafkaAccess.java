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
 */
public record AccountKafkaAccess(Set<AccountId> accounts, Map<String, AccountId> users) {
  public AccountKafkaAccess {
    accounts = Set.copyOf(accounts);
    users = Map.copyOf(users);
  }

  /**
   * Returns the topics from which the accounts' Kafka clients read responses and events. Empty if
   * there are no accounts.
   */
  List<String> topics() {
    return accounts.isEmpty()
        ? List.of()
        : Stream.concat(Stream.of(Topics.UNAUTHENTICATED), accounts.stream().map(Topics::jobEvents))
            .toList();
  }

  /** Whether the principal belongs to an access key that currently has no right to use Kafka. */
  public boolean excludes(String principal) {
    return Principals.isOfAccessKey(principal) && !users.containsKey(principal);
  }
}
