package io.sealift.net.kafka;

import io.sealift.model.AccountId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The accounts and principals that may send copy requests directly through Kafka.
 *
 * @param accounts those that have a topic for their events
 * @param users the account of each principal that has access now
 */
public record AccountProducers(Set<AccountId> accounts, Map<String, AccountId> users) {
  public AccountProducers {
    accounts = Set.copyOf(accounts);
    users = Map.copyOf(users);
  }

  /** The topics that producers read; none without an account. */
  List<String> topics() {
    return accounts.isEmpty()
        ? List.of()
        : Stream.concat(Stream.of(Topics.UNAUTHENTICATED), accounts.stream().map(Topics::jobEvents))
            .toList();
  }

  /** Whether the principal belongs to an access key, and must have no access. */
  public boolean excludes(String principal) {
    return Principals.isOfAccessKey(principal) && !users.containsKey(principal);
  }
}
