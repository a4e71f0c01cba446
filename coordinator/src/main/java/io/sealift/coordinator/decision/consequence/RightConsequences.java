package io.sealift.coordinator.decision.consequence;

import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Account.StoredAccessKey;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.Region;
import io.sealift.coordinator.state.Share;
import io.sealift.coordinator.state.SuspendedRight;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.Consequence;
import io.sealift.protocol.api.Consequence.Kind;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/** Finds the access keys, shares and regions that begin or cease to work through a request. */
final class RightConsequences {
  private RightConsequences() {}

  /**
   * A right that works.
   *
   * @param granted the text for a right that begins to work
   * @param ended the text for a right that ceases to work
   */
  private record Right(String subject, String granted, String ended) {}

  static List<Consequence> since(BatchChanges changes, BatchChanges.Savepoint savepoint) {
    ClusterState state = changes.state();
    SortedSet<String> keys = new TreeSet<>();
    changes
        .touched(savepoint)
        .forEach(entity -> {
          switch (entity) {
            case Account _, Share _, Region _ -> keys.add(entity.key());
            case SuspendedRight.SuspendedRegion site -> keys.add(Region.KIND + site.region());
            default -> {}
          }
        });
    if (keys.isEmpty()) {
      return List.of();
    }
    Set<String> known = changes.readAt(savepoint, () -> knownIds(state, keys));
    Map<String, Right> before = changes.readAt(savepoint, () -> rights(state, keys, known));
    Map<String, Right> after = rights(state, keys, known);
    List<Consequence> list = new ArrayList<>();
    after.forEach((id, right) -> {
      if (!before.containsKey(id)) {
        list.add(Consequence.of(Kind.RIGHT_GRANTED, right.subject(), right.granted()));
      }
    });
    before.forEach((id, right) -> {
      if (!after.containsKey(id)) {
        list.add(Consequence.of(Kind.RIGHT_ENDS, right.subject(), right.ended()));
      }
    });
    return List.copyOf(list);
  }

  /**
   * Returns the journal keys that exist, and the ids of the access keys in them, suspended or not.
   */
  private static Set<String> knownIds(ClusterState state, Set<String> keys) {
    Set<String> known = new HashSet<>();
    for (Entity entity : keys.stream().flatMap(key -> state.find(key).stream()).toList()) {
      known.add(entity.key());
      if (entity instanceof Account account) {
        account.accessKeys().forEach(key -> known.add(key.id()));
      }
    }
    return known;
  }

  /** Returns the working rights of these entities, by an id that is unique in the cluster. */
  private static Map<String, Right> rights(
      ClusterState state, Set<String> keys, Set<String> known) {
    Map<String, Right> rights = new LinkedHashMap<>();
    for (Entity entity : keys.stream().flatMap(key -> state.find(key).stream()).toList()) {
      switch (entity) {
        case Account account ->
            account.accessKeys().stream()
                .filter(key -> key.enabled() && state.accessKeys().isValid(key.id()))
                .forEach(
                    key -> rights.put(key.id(), accessKey(account, key, known.contains(key.id()))));
        case Share share -> rights.put(share.key(), share(state, share));
        case Region region
            when known.contains(region.key())
                && !region.isRemoved()
                && !isSuspended(state, region) ->
            rights.put(
                region.principal(),
                new Right(
                    region.region().value(),
                    "a machine can work as region " + region.region(),
                    "the present machines of region %s lose their access"
                        .formatted(region.region())));
        default -> {}
      }
    }
    return rights;
  }

  private static boolean isSuspended(ClusterState state, Region region) {
    return state.find(SuspendedRight.SuspendedRegion.PREFIX + region.region()).isPresent();
  }

  /** The text for a new key omits its random id, so that a dry run and its request agree. */
  private static Right accessKey(Account account, StoredAccessKey key, boolean isKnown) {
    String rights =
        key.scope()
            .map(scope -> "the right to " + scope.describe())
            .orElse(
                "all rights of "
                    + (account.role() == AccountRole.ADMINISTRATOR
                        ? "an administrator"
                        : "the account"));
    String name = "access key %s of account %s".formatted(key.id(), account.accountId());
    String ended = name + " stops working";
    return isKnown
        ? new Right(key.id(), "%s works again, with %s".formatted(name, rights), ended)
        : new Right(
            account.accountId().value(),
            "account %s gets an access key with %s, which %s"
                .formatted(
                    account.accountId(),
                    rights,
                    key.expiresAt()
                        .map(at -> "expires on " + LocalDate.ofInstant(at, ZoneOffset.UTC))
                        .orElse("never expires")),
            ended);
  }

  private static Right share(ClusterState state, Share share) {
    String shared =
        share
            .subject()
            .imageId()
            .flatMap(state::image)
            .map(image -> "%s/%s in %s".formatted(image.account(), image.version(), image.region()))
            .orElse(
                (share.subject().number().isEmpty() ? "each version of " : "") + share.subject());
    return new Right(
        share.subject().toString(),
        "account %s can read %s".formatted(share.account(), shared),
        "account %s loses its share of %s".formatted(share.account(), shared));
  }
}
