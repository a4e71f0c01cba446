package io.sealift.coordinator.decision.region;

import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.decision.lifecycle.Decider;
import io.sealift.coordinator.state.HighestUsedVersion;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.JournalRevision;
import io.sealift.coordinator.state.PastEngineTerms;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.JournalHistory;
import io.sealift.protocol.message.JournalPosition;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.SignedJournalPosition;
import io.sealift.protocol.view.SignedImage;
import io.sealift.protocol.view.SiteImage;
import java.util.Optional;

/**
 * Notices that the journal has lost decisions, and then treats it as a restored backup. The proof
 * of a loss is a {@link JournalPosition} that a coordinator or a site has seen, and that the
 * journal lacks. The journal then gets a start time after that position, so that the same proof
 * cannot trigger a second restore.
 */
public record JournalLossDetector(DecisionContext context) implements Decider {
  /**
   * The length of the random id of a term, the period in which one coordinator owns the engine. It
   * holds about 50 bits. Sites send the id each minute, so it is short.
   */
  private static final int TERM_ID_LENGTH = 10;

  /**
   * Starts a new term, the period in which one coordinator owns the engine. If the journal lacks
   * {@code lastSeen}, it is treated as a restored backup.
   *
   * @param lastSeen the newest journal position that this coordinator has ever seen
   */
  public void startTerm(JournalPosition lastSeen, String coordinatorId) {
    JournalHistory before = JournalRevision.history(state());
    if (before.lacks(lastSeen)) {
      suspend(
          lastSeen,
          "The head office has lost decisions: Kafka's files have fewer than coordinator %s has seen, so they are damaged or old."
              .formatted(coordinatorId));
    }
    String id = ids().next();
    JournalHistory after =
        before.inNewTerm(id.substring(Math.max(0, id.length() - TERM_ID_LENGTH)));
    changes().put(new PastEngineTerms(after.earlier()));
    changes().put(new JournalRevision(after.end().term(), after.end().revision()));
  }

  /**
   * Checks the signed journal position that a site has last seen. If the journal lacks that
   * position, treats the journal as a restored backup and returns true.
   */
  public boolean checkPosition(RegionId region, SignedJournalPosition seen) {
    boolean isProof =
        JournalRevision.history(state()).lacks(seen.position())
            && context
                .verifier()
                .verifies(SignedJournalPosition.PURPOSE, seen.position().text(), seen.signature());
    if (isProof) {
      suspend(
          seen.position(),
          "The head office has lost decisions: region %s has seen some that are missing, for example because the head office's VM was rolled back."
              .formatted(region));
    }
    return isProof;
  }

  private void suspend(JournalPosition lostPosition, String reason) {
    PostRestoreRecords records = new PostRestoreRecords();
    state().entities().forEach((key, entity) -> records.read(key, Optional.of(entity)));
    records
        .suspensionRecords(Restore.timeAfter(lostPosition.journal(), now()), Optional.of(reason))
        .forEach(
            (key, entity) -> entity.ifPresentOrElse(changes()::put, () -> changes().remove(key)));
  }

  /**
   * Records the highest version number of a name that a site reports during a rebuild, so that it
   * is never reused. The report must carry a coordinator's signature.
   */
  public void recordHighestNumber(ReportMessage.NumberSeen report) {
    if (!state().openWork().isRebuilding(report.region())
        || !new SignedImage(report.entry(), report.signature()).isSignedBy(context.verifier())) {
      return;
    }
    SiteImage.parse(report.entry())
        .map(siteImage ->
            new HighestUsedVersion(
                new ImageNameId(siteImage.image().owner(), siteImage.image().name()),
                siteImage.highestNumber()))
        .filter(used -> used.number() > HighestUsedVersion.of(state(), used.id()))
        .filter(used -> used.number() > new ImageVersions(state(), used.id()).highestNumber())
        .ifPresent(changes()::put);
  }
}
