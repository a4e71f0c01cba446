package io.sealift.coordinator.decision.lifecycle;

import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.ImageNameRecord;
import io.sealift.coordinator.state.JournalRevision;
import io.sealift.coordinator.state.Revocations;
import io.sealift.coordinator.state.Revocations.Kind;
import io.sealift.coordinator.state.Share;
import io.sealift.coordinator.state.VersionId;
import io.sealift.model.digest.Hashes;
import io.sealift.protocol.view.DecisionSequenceNumber;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * Records revoked access keys, ended shares and withdrawn versions in the {@link Revocations}, so
 * that no restore forgets them.
 */
public record RevocationLog(DecisionContext context) implements Decider {
  /** Records that an access key was disabled or deleted, or that it was enabled again. */
  public void recordAccessKey(String id, boolean revoked) {
    recordEntry(Optional.empty(), Kind.ACCESS_KEY, id, Optional.empty(), revoked);
  }

  /**
   * Records that a share was revoked. The revocation is permanent, because sharing again creates a
   * share with a new id.
   */
  public void recordShare(Share share) {
    recordEntry(Optional.of(share.name(state())), Kind.SHARE, share.id(), Optional.empty(), true);
  }

  /**
   * Records that a version was withdrawn ({@code revoked}) or reinstated. It reads the name's list
   * of withdrawn builds, so call it after a withdrawal, but before a reinstatement.
   */
  public void recordVersion(VersionId id, boolean revoked) {
    for (ImageNameRecord.WithdrawnBuild withdrawn :
        ImageNameRecord.of(state(), id.nameId()).withdrawn()) {
      if (withdrawn.number() == id.number()) {
        // Hash with a fixed version number (1), because a withdrawn build stays withdrawn under any
        // version number.
        byte[] statement =
            id.nameId()
                .version(1)
                .statement(withdrawn.build())
                .text()
                .getBytes(StandardCharsets.UTF_8);
        recordEntry(
            Optional.of(id.nameId()),
            Kind.BUILD,
            Hashes.shortSha256Hex(Hashes.newSha256().digest(statement)),
            Optional.of(withdrawn),
            revoked);
      }
    }
  }

  /**
   * Records a revocation again with a new timestamp, so that it supersedes any older entry that a
   * site may still report.
   */
  public void renew(Optional<ImageNameId> name, Revocations.Entry entry) {
    recordEntry(name, entry.kind(), entry.id(), entry.build(), true);
  }

  private void recordEntry(
      Optional<ImageNameId> name,
      Kind kind,
      String id,
      Optional<ImageNameRecord.WithdrawnBuild> build,
      boolean revoked) {
    Revocations revocations = Revocations.of(state(), name);
    if (revoked || revocations.find(kind, id).isPresent()) {
      changes()
          .put(
              revocations.with(
                  new Revocations.Entry(
                      kind,
                      id,
                      build,
                      revoked,
                      nextSequenceNumber(revocations),
                      Optional.empty())));
    }
  }

  /**
   * Returns a timestamp later than that of every revocation in the list. It comes from the wall
   * clock where possible: a plain counter would repeat values that sites have seen if the head
   * office lost its last journal records.
   */
  private DecisionSequenceNumber nextSequenceNumber(Revocations revocations) {
    DecisionSequenceNumber byClock =
        new DecisionSequenceNumber(JournalRevision.journalEpoch(state()), now().toEpochMilli());
    if (revocations.entries().isEmpty() || revocations.entries().get(0).stamp().isBefore(byClock)) {
      return byClock;
    }
    DecisionSequenceNumber newest = revocations.entries().get(0).stamp();
    return new DecisionSequenceNumber(newest.journal(), newest.sequence() + 1);
  }
}
