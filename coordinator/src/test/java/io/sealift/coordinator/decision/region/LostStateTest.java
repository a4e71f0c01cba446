package io.sealift.coordinator.decision.region;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.CommandMessage;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.decision.TestName;
import io.sealift.coordinator.decision.TestRule;
import io.sealift.coordinator.decision.TestStores;
import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.progress.ProgressAggregator;
import io.sealift.coordinator.query.CatalogReader;
import io.sealift.coordinator.query.RestoreStatusReader;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.JournalRevision;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.TestSigner;
import io.sealift.model.AccountId;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.ImageJson;
import io.sealift.protocol.api.RestoreJson;
import io.sealift.protocol.api.VersionJson;
import io.sealift.protocol.message.JournalHistory;
import io.sealift.protocol.message.JournalPosition;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.SignedJournalPosition;
import io.sealift.protocol.view.DecisionSequenceNumber;
import io.sealift.protocol.view.SignedImage;
import io.sealift.protocol.view.SiteImage;
import io.sealift.protocol.view.VersionWithdrawalHistory;
import io.sealift.security.signature.TextSigner;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** When the engine notices that its journal has lost decisions, and when it must not. */
class LostStateTest {
  private static final AccountId ADMIN = Account.FIRST_ADMINISTRATOR;
  private static final Command CONFIRM = TestStores.enablingAll();
  private final TestName web = new TestName();
  private final FakeRegions cluster = web.cluster;
  private final Map<String, Entity> older;

  LostStateTest() {
    changes()
        .put(
            new Account(
                ADMIN,
                AccountRole.ADMINISTRATOR,
                List.of(new Account.StoredAccessKey("ak-stolen", "sealed", true)),
                cluster.now));
    start(JournalPosition.START);
    web.imported();
    web.set(TestRule.to(SOUTH));
    older = cluster.state.entities();
  }

  private BatchChanges changes() {
    return new BatchChanges(cluster.state, cluster.now);
  }

  private void start(JournalPosition marked) {
    cluster.decider().startTerm(changes(), marked, "one", cluster.now);
  }

  /** Returns what a site has after so many further decisions. */
  private SignedJournalPosition decide(int count) {
    JournalRevision last = JournalRevision.of(cluster.state);
    changes().put(new JournalRevision(last.term(), last.revision() + count));
    JournalPosition end = JournalRevision.history(cluster.state).end();
    return new SignedJournalPosition(
        end, TestSigner.SIGNER.sign(SignedJournalPosition.PURPOSE, end.text()));
  }

  private void rollBack(Map<String, Entity> files) {
    web.stores.replaceJournal(files);
    start(JournalPosition.START);
  }

  private boolean alarms(SignedJournalPosition seen) {
    BatchChanges changes = changes();
    cluster.decider().checkJournalPosition(changes, SOUTH, seen, cluster.now);
    return !changes.isEmpty();
  }

  private void confirm() {
    web.work();
    cluster.done(ADMIN, CONFIRM);
  }

  private SignedJournalPosition noticeARollback() {
    SignedJournalPosition seen = decide(1);
    rollBack(older);
    assertThat(alarms(seen)).isTrue();
    return seen;
  }

  @Test
  void olderFilesAreNoticedAlsoAfterMoreDecisionsAndRestarts() {
    SignedJournalPosition seen = decide(1);
    rollBack(older);
    decide(500);
    start(JournalPosition.START);

    assertThat(alarms(seen)).isTrue();

    RestoreJson shown = new RestoreStatusReader(cluster.state).read();
    assertThat(shown.confirmed()).isFalse();
    assertThat(shown.loss().orElseThrow()).contains("region " + SOUTH);
    assertThat(shown.accessKeys()).anyMatch(key -> key.accessKeyId().equals("ak-stolen"));
  }

  @Test
  void aCutJournalIsNoticedAtTheStart() {
    JournalPosition marked = decide(1).position();
    web.stores.replaceJournal(older);

    start(marked);

    assertThat(Restore.unconfirmedLoss(cluster.state).orElseThrow()).contains("Kafka's files");
  }

  @Test
  void noNumberOfTakeoversRaisesAnAlarm() {
    SignedJournalPosition seen = decide(1);
    for (int count = 0; count < 2 * JournalHistory.MAX_TERMS; count++) {
      start(decide(count % 2).position());
      assertThat(alarms(seen)).isFalse();
    }
    assertThat(Restore.of(cluster.state)).isEmpty();
  }

  @Test
  void aSiteCannotForgeAPosition() {
    SignedJournalPosition real = decide(1);
    JournalPosition at = real.position();

    assertThat(
            List.of(
                new JournalPosition(at.journal() + 1, at.term(), at.revision()),
                new JournalPosition(at.journal(), "other", at.revision()),
                new JournalPosition(at.journal(), at.term(), at.revision() + 1)))
        .noneMatch(forged -> alarms(new SignedJournalPosition(forged, real.signature())));
  }

  @Test
  void aProofWorksOnceAlsoIfTheClockWentBack() {
    cluster.now = cluster.now.minus(Duration.ofDays(9));
    SignedJournalPosition seen = noticeARollback();

    assertThat(alarms(seen)).isFalse();
    confirm();
    assertThat(alarms(seen)).isFalse();
  }

  @Test
  void aSiteThatReturnsAfterTheConfirmationRaisesNoSecondAlarm() {
    SignedJournalPosition first = decide(1);
    SignedJournalPosition absent = decide(5);
    rollBack(older);
    assertThat(alarms(first)).isTrue();
    confirm();

    assertThat(alarms(absent)).isFalse();
  }

  @Test
  void aSecondRollbackToTheSameFilesIsNoticed() {
    noticeARollback();
    confirm();

    SignedJournalPosition second = noticeARollback();

    assertThat(alarms(second)).isFalse();
  }

  @Test
  void aRollbackToFilesFromAfterAConfirmationIsNoticed() {
    noticeARollback();
    confirm();
    Map<String, Entity> confirmed = cluster.state.entities();
    SignedJournalPosition seen = decide(1);

    rollBack(confirmed);

    assertThat(alarms(seen)).isTrue();
  }

  @Test
  void theRestoreOfABackupRaisesNoAlarmAlsoIfTheClockWentBack() {
    web.stores.backUp();
    SignedJournalPosition seen = decide(1);
    cluster.now = cluster.now.minus(Duration.ofDays(9));

    web.stores.restore();
    start(seen.position());

    assertThat(Restore.unconfirmedLoss(cluster.state)).isEmpty();
    confirm();
    assertThat(alarms(seen)).isFalse();
  }

  @Test
  void aCommandThatWasOnItsWayCannotConfirmTheLoss() {
    noticeARollback();

    cluster.command(new CommandMessage("c-thief", ADMIN, CONFIRM, Optional.of("ak-stolen")));

    assertThat(Restore.isUnconfirmed(cluster.state)).isTrue();
  }

  @Test
  void lostVersionsComeBackAndNumbersGoOnWithoutAGap() {
    web.imports(2);
    noticeARollback();
    confirm();

    assertThat(web.availableIn(SOUTH)).containsExactly(1, 2, 3);
    assertThat(web.imported().version()).hasToString("web:4");
  }

  @Test
  void aNumberThatWasUsedAgainBeforeTheFirstContactIsReported() {
    web.imported();
    SignedJournalPosition seen = decide(1);
    rollBack(older);
    web.down.add(SOUTH);
    web.imported();
    web.down.clear();

    assertThat(alarms(seen)).isTrue();
    web.work();

    assertThat(new RestoreStatusReader(cluster.state).read().regions().toString())
        .contains("web:2 is another image now");
  }

  @Test
  void onlyASignedEntryKeepsTheNumberOfADeletedVersion() {
    noticeARollback();
    cluster.agents(SOUTH, 1, 1);

    showDeleted(3, TestSigner.SIGNER);
    showDeleted(70, new TextSigner(List.of(new byte[] {7})));
    confirm();

    assertThat(web.imported().version()).hasToString("web:4");
  }

  private void showDeleted(int number, TextSigner signer) {
    ImageJson image =
        new CatalogReader(new ProgressAggregator(), new LiveAgents())
            .image(cluster.state, ACME, web.image(1, SOUTH).imageId(), cluster.now)
            .orElseThrow();
    var history =
        new VersionWithdrawalHistory(
            new DecisionSequenceNumber(1, 1), List.of(), number, List.of());
    SignedImage entry =
        SignedImage.of(
            new SiteImage(
                image,
                List.of(),
                VersionJson.VersionState.RELEASED,
                true,
                Optional.empty(),
                List.of(),
                Optional.of(history),
                List.of(),
                Optional.empty()),
            signer);
    cluster.report(
        new ReportMessage.NumberSeen(TestStores.AGENT, SOUTH, entry.text(), entry.signature()));
  }
}
