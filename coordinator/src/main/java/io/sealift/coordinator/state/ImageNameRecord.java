package io.sealift.coordinator.state;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.sealift.protocol.api.Build;
import io.sealift.protocol.view.VersionWithdrawalHistory;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The state of an image name as a whole: its replication rule, used version numbers and withdrawn
 * builds. A name with one version usually has no record. The record is never removed, so that no
 * version number is reused, and no withdrawn build is imported again.
 *
 * @param deletedUpTo the high-water mark of version numbers, recorded when the newest version is
 *     deleted; 0 if there is none
 * @param withdrawn the withdrawn builds in order of withdrawal, including those of deleted versions
 * @param decided the counter of releases and withdrawals; absent while only the first version has
 *     been released
 * @param deletions absent until a finished image is deleted
 */
@JsonTypeName("name")
public record ImageNameRecord(
    ImageNameId id,
    int deletedUpTo,
    Optional<ReplicationRule> rule,
    List<WithdrawnBuild> withdrawn,
    Optional<DecisionCounter> decided,
    Optional<NameDeletions> deletions)
    implements Entity {
  public static final String KIND = "name/";

  /**
   * The maximum number of withdrawn builds to remember, so that the record fits into a Kafka
   * message. The oldest are dropped first.
   */
  public static final int MAX_WITHDRAWN = 500;

  /** The number and build of a withdrawn version. It is kept after the version's deletion. */
  public record WithdrawnBuild(int number, Build build) {}

  /**
   * Counts the releases and withdrawals of an image name, so that hosts can detect a replayed old
   * decision. See {@link VersionWithdrawalHistory}.
   *
   * @param sequence grows with each release or withdrawal
   * @param takenBackUpTo the highest version number that hosts must roll back from; 0 if there is
   *     none
   */
  public record DecisionCounter(long sequence, int takenBackUpTo) {
    public static final DecisionCounter NOTHING = new DecisionCounter(0, 0);
  }

  public ImageNameRecord {
    withdrawn =
        List.copyOf(
            withdrawn.subList(Math.max(0, withdrawn.size() - MAX_WITHDRAWN), withdrawn.size()));
  }

  /** Creates the record of a name without deletions. */
  public ImageNameRecord(
      ImageNameId id,
      int deletedUpTo,
      Optional<ReplicationRule> rule,
      List<WithdrawnBuild> withdrawn,
      Optional<DecisionCounter> decided) {
    this(id, deletedUpTo, rule, withdrawn, decided, Optional.empty());
  }

  public static ImageNameRecord of(EntityLookup state, ImageNameId id) {
    return state
        .find(ImageNameRecord.class, KIND + id)
        .orElseGet(() -> new ImageNameRecord(id, 0, Optional.empty(), List.of(), Optional.empty()));
  }

  @Override
  public String key() {
    return KIND + id;
  }

  public ImageNameRecord withRule(Optional<ReplicationRule> newRule) {
    return new ImageNameRecord(id, deletedUpTo, newRule, withdrawn, decided, deletions);
  }

  public ImageNameRecord withDeletedUpTo(int number) {
    return new ImageNameRecord(id, number, rule, withdrawn, decided, deletions);
  }

  public ImageNameRecord withDeletions(NameDeletions newDeletions) {
    return new ImageNameRecord(
        id, deletedUpTo, rule, withdrawn, decided, Optional.of(newDeletions));
  }

  /**
   * Returns a copy that counts one more release or withdrawal, so that hosts can tell newer
   * decisions from older ones. The counter rises at least to the current Unix time in seconds, so
   * that no value is used twice even if Kafka's data is rolled back.
   *
   * @param takenBack the number of the version that hosts must roll back from; 0 if there is none
   */
  public ImageNameRecord afterDecision(Instant now, int takenBack) {
    DecisionCounter last = decided.orElse(DecisionCounter.NOTHING);
    DecisionCounter next =
        new DecisionCounter(
            Math.max(last.sequence() + 1, now.getEpochSecond()),
            Math.max(last.takenBackUpTo(), takenBack));
    return new ImageNameRecord(id, deletedUpTo, rule, withdrawn, Optional.of(next), deletions);
  }

  /** Returns a new version's status: waiting under a replication rule, and otherwise released. */
  public Version.Status firstStatus() {
    return rule.isPresent() ? Version.Status.WAITING : Version.Status.RELEASED;
  }

  public boolean hasWithdrawn(int number) {
    return withdrawn.stream().anyMatch(entry -> entry.number() == number);
  }

  /** Returns the numbers of the withdrawn versions that have this build. */
  public Stream<Integer> withdrawnAs(Build build) {
    return withdrawn.stream()
        .filter(entry -> entry.build().isSameAs(build))
        .map(WithdrawnBuild::number);
  }

  /**
   * Returns a copy that records these builds as withdrawn for the version number. An empty stream
   * clears the version's entries, so that its builds may be imported again.
   */
  public ImageNameRecord withWithdrawn(int number, Stream<Build> builds) {
    return new ImageNameRecord(
        id,
        deletedUpTo,
        rule,
        Stream.concat(
                withdrawn.stream().filter(entry -> entry.number() != number),
                builds.distinct().map(build -> new WithdrawnBuild(number, build)))
            .toList(),
        decided,
        deletions);
  }
}
