package io.sealift.coordinator.state;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.sealift.protocol.api.Build;
import io.sealift.protocol.view.NameHistory;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The facts about a name that its images do not hold. A name with one version usually has no
 * record. The record of a name is never removed, so that no number is given twice, and no withdrawn
 * build comes back.
 *
 * @param deletedUpTo the highest number that was deleted while it was the newest; 0 if there is
 *     none
 * @param withdrawn in the order of their withdrawal, also if their versions are deleted
 * @param decided absent until a decision follows the release of the first version
 */
@JsonTypeName("name")
public record NameRecord(
    ImageNameId id,
    int deletedUpTo,
    Optional<ReplicationRule> rule,
    List<WithdrawnBuild> withdrawn,
    Optional<DecisionCounter> decided)
    implements Entity {
  public static final String KIND = "name/";

  /**
   * The most withdrawn builds, so that the record fits easily into a Kafka message. The oldest
   * withdrawals are forgotten.
   */
  public static final int MAX_WITHDRAWN = 500;

  /** The number and build of a withdrawn version. It is kept after the version's deletion. */
  public record WithdrawnBuild(int number, Build build) {}

  /**
   * Counts a name's release decisions, so that hosts can tell a new one from the replay of an old
   * one. See {@link NameHistory}.
   *
   * @param sequence grows with each release, and when a release is taken back
   */
  public record DecisionCounter(long sequence, int takenBackUpTo) {
    public static final DecisionCounter NOTHING = new DecisionCounter(0, 0);
  }

  public NameRecord {
    withdrawn =
        List.copyOf(
            withdrawn.subList(Math.max(0, withdrawn.size() - MAX_WITHDRAWN), withdrawn.size()));
  }

  public static NameRecord of(Entities state, ImageNameId id) {
    return state
        .find(NameRecord.class, KIND + id)
        .orElseGet(() -> new NameRecord(id, 0, Optional.empty(), List.of(), Optional.empty()));
  }

  @Override
  public String key() {
    return KIND + id;
  }

  public NameRecord with(Optional<ReplicationRule> other) {
    return new NameRecord(id, deletedUpTo, other, withdrawn, decided);
  }

  /**
   * Counts a decision. The sequence keeps up with the clock, so that it does not repeat itself if
   * Kafka's disk is put back to an earlier state.
   *
   * @param takenBack the version that hosts must leave for an older one; 0 if there is none
   */
  public NameRecord afterDecision(Instant now, int takenBack) {
    DecisionCounter last = decided.orElse(DecisionCounter.NOTHING);
    DecisionCounter next =
        new DecisionCounter(
            Math.max(last.sequence() + 1, now.getEpochSecond()),
            Math.max(last.takenBackUpTo(), takenBack));
    return new NameRecord(id, deletedUpTo, rule, withdrawn, Optional.of(next));
  }

  /** Returns a new version's status: waiting under a replication rule, and otherwise released. */
  public Version.Status firstStatus() {
    return rule.isPresent() ? Version.Status.WAITING : Version.Status.RELEASED;
  }

  public boolean hasWithdrawn(int number) {
    return withdrawn.stream().anyMatch(entry -> entry.number() == number);
  }

  /** Returns the numbers under which this build is withdrawn. */
  public Stream<Integer> withdrawnAs(Build build) {
    return withdrawn.stream()
        .filter(entry -> entry.build().isSameAs(build))
        .map(WithdrawnBuild::number);
  }

  /** Replaces the withdrawn builds of one version. With none, they may be imported again. */
  public NameRecord withWithdrawn(int number, Stream<Build> builds) {
    return new NameRecord(
        id,
        deletedUpTo,
        rule,
        Stream.concat(
                withdrawn.stream().filter(entry -> entry.number() != number),
                builds.distinct().map(build -> new WithdrawnBuild(number, build)))
            .toList(),
        decided);
  }
}
