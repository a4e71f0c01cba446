package io.sealift.coordinator.state;

import io.sealift.api.Build;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The facts about a family that its images do not hold. Most families have no record. The record of
 * a name is never removed, so that no number is given twice, and no withdrawn build comes back.
 *
 * @param deletedUpTo the highest number that was deleted while it was the newest; 0 if there is
 *     none
 * @param withdrawn in the order of their withdrawal, also if their versions are deleted
 */
public record Family(
    FamilyId id, int deletedUpTo, Optional<ReplicationRule> rule, List<Withdrawn> withdrawn)
    implements Entity {
  public static final String KIND = "family/";

  /** Keeps the record far below the size of a message. The oldest withdrawals are forgotten. */
  public static final int MAX_WITHDRAWN = 500;

  /** What a withdrawn version has, or had. */
  public record Withdrawn(int number, Build build) {}

  public Family {
    withdrawn =
        List.copyOf(
            withdrawn.subList(Math.max(0, withdrawn.size() - MAX_WITHDRAWN), withdrawn.size()));
  }

  public static Family of(ClusterState state, FamilyId id) {
    return state
        .find(Family.class, KIND + id)
        .orElseGet(() -> new Family(id, 0, Optional.empty(), List.of()));
  }

  @Override
  public String key() {
    return KIND + id;
  }

  public Family with(Optional<ReplicationRule> other) {
    return new Family(id, deletedUpTo, other, withdrawn);
  }

  /** Under a rule, a new version waits. Otherwise it is released at once. */
  public Version.Status firstStatus() {
    return rule.isPresent() ? Version.Status.WAITING : Version.Status.RELEASED;
  }

  public boolean hasWithdrawn(int number) {
    return withdrawn.stream().anyMatch(entry -> entry.number() == number);
  }

  /** Returns the numbers under which this build is withdrawn. */
  public Stream<Integer> withdrawnAs(Build build) {
    return withdrawn.stream().filter(entry -> entry.build().isSameAs(build)).map(Withdrawn::number);
  }

  /** Replaces the withdrawn builds of one version. With none, they may be imported again. */
  public Family withWithdrawn(int number, Stream<Build> builds) {
    return new Family(
        id,
        deletedUpTo,
        rule,
        Stream.concat(
                withdrawn.stream().filter(entry -> entry.number() != number),
                builds.distinct().map(build -> new Withdrawn(number, build)))
            .toList());
  }
}
