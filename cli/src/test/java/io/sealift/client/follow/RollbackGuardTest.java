package io.sealift.client.follow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.client.report.UserMessages;
import io.sealift.protocol.view.DecisionSequenceNumber;
import io.sealift.protocol.view.SiteImage;
import io.sealift.protocol.view.VacantName;
import io.sealift.protocol.view.VersionWithdrawalHistory;
import io.sealift.runtime.file.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A site's agent replays, mixes and omits the entries that coordinators have signed. */
final class RollbackGuardTest {
  private static final SiteImage FIRST = latest(1, at(5, 0), 0);
  private static final SiteImage SECOND = latest(2, at(5, 1), 0);
  private static final SiteImage ROLLED_BACK = latest(1, at(5, 2), 2, 2);
  private static final SiteImage RELEASED_AGAIN = latest(2, at(5, 3), 2);
  private static final String LATER = "this host has seen a later decision";
  private static final String UNEXPLAINED = "shows no rollback, withdrawal or deletion of web:2";

  private final TemplateReconcilerTest.MemoryPlatform platform =
      new TemplateReconcilerTest.MemoryPlatform();
  private final List<String> notes = new ArrayList<>();
  private final ImageFollowConfig config =
      new ImageFollowConfig(
          "web",
          TestSite.SOUTH,
          "web",
          "incus",
          "",
          2,
          Map.of(),
          Optional.empty(),
          Optional.of(0L),
          Optional.empty());
  private Path cache;
  private TestSite site;

  @BeforeEach
  void createCache(@TempDir Path directory) throws IOException {
    cache = Files.createDirectory(directory.resolve("web-incus"));
    site = new TestSite(cache);
  }

  private static DecisionSequenceNumber at(long journal, long sequence) {
    return new DecisionSequenceNumber(journal, sequence);
  }

  private static SiteImage latest(
      int version, DecisionSequenceNumber sequence, int takenBackUpTo, Integer... withdrawn) {
    return TestSite.with(
        TestSite.image(version, true, 1),
        new VersionWithdrawalHistory(sequence, List.of(withdrawn), takenBackUpTo, List.of()));
  }

  private void pass(boolean acceptsOlder, SiteImage... answer) throws Exception {
    site.images = List.of(answer);
    UserMessages to = UserMessages.to(notes::add);
    new TemplateReconciler(new TemplateDiskCache(cache, config), platform, Optional.empty(), to)
        .run(site, site.seen(config, acceptsOlder, to));
  }

  private void passes(SiteImage... inTurn) throws Exception {
    for (SiteImage each : inTurn) {
      pass(false, each);
    }
  }

  private void assertRefused(SiteImage offer, String reason) {
    List<String> before = platform.names();
    assertThatThrownBy(() -> passes(offer))
        .isInstanceOf(OutdatedVersionException.class)
        .hasMessageContaining(reason);
    assertThat(platform.names()).isEqualTo(before);
  }

  @Test
  void aWithdrawnOlderVersionDoesNotComeBack() throws Exception {
    passes(latest(2, at(5, 2), 0, 1));

    assertRefused(FIRST, "region south offers web:1, but " + LATER);
  }

  @Test
  void aRollbackCountsOnlyUntilTheVersionIsReleasedAgain() throws Exception {
    passes(FIRST, SECOND, ROLLED_BACK);
    assertThat(notes).contains("removed the withdrawn template web.v2");
    passes(RELEASED_AGAIN);

    assertRefused(ROLLED_BACK, LATER);
  }

  @Test
  void aWithdrawnNewerVersionDoesNotComeBackAlsoAfterTheCacheIsLost() throws Exception {
    passes(FIRST, SECOND, ROLLED_BACK);
    Directories.delete(cache);
    Files.createDirectory(cache);

    assertRefused(SECOND, LATER);
  }

  @Test
  void aHostWithoutItsFilesStillKnowsTheDecisionsInItsMarks() throws Exception {
    passes(FIRST, SECOND, ROLLED_BACK, RELEASED_AGAIN);
    Files.writeString(site.decisionsFile(), "damaged");

    assertRefused(SECOND, LATER);
    assertRefused(ROLLED_BACK, LATER);
  }

  @Test
  void aDecisionCountsAlsoIfItsDownloadFails() throws Exception {
    passes(SECOND);
    platform.isFull = true;
    assertThatThrownBy(() -> passes(ROLLED_BACK)).hasMessage("no space");
    platform.isFull = false;

    assertRefused(SECOND, LATER);
    passes(ROLLED_BACK);
    assertThat(platform.names()).containsExactly("1*");
  }

  @Test
  void oldEntriesBesideTheLatestOneRemoveNothing() throws Exception {
    passes(FIRST, SECOND);

    pass(false, SECOND, TestSite.image(1, false, 1), FIRST);

    assertThat(platform.names()).containsExactly("1", "2*");
  }

  /** A share or a copy is no decision, so the entries before and after it have one stamp. */
  @Test
  void anEntryThatDoesNotKnowTheHostsVersionTakesItNotBack() throws Exception {
    passes(SECOND);

    assertRefused(latest(1, at(5, 1), 0), UNEXPLAINED);
  }

  @Test
  void aVersionBelowARollbackStaysIfItStillStands() throws Exception {
    var history = new VersionWithdrawalHistory(at(5, 4), List.of(3), 3, List.of(2));
    passes(latest(2, at(5, 4), 3, 3));

    assertRefused(TestSite.with(FIRST, history), UNEXPLAINED);
  }

  @Test
  void theLastVersionCountsWhileNoTemplateHasTheName() throws Exception {
    passes(SECOND);
    platform.templates.clear();

    assertRefused(latest(1, at(5, 1), 0), UNEXPLAINED);
  }

  @Test
  void aDeletedVersionIsNotCalledWithdrawnAndDoesNotComeBack() throws Exception {
    passes(FIRST, SECOND, latest(1, at(5, 2), 2));

    assertThat(notes).contains("removed the deleted or skipped template web.v2");
    assertRefused(SECOND, LATER);
  }

  @Test
  void onlyANewHostSaysThatItCannotKnow() throws Exception {
    passes(FIRST, SECOND);

    assertThat(notes)
        .filteredOn(note -> note.contains("cannot know"))
        .singleElement()
        .asString()
        .contains("web:1");
  }

  @Test
  void aRestoreStartsANewSequenceAndEndsTheOldOne() throws Exception {
    passes(FIRST, SECOND, ROLLED_BACK, latest(1002, at(6, 0), 0));

    assertThat(platform.names()).containsExactly("1", "1002*");
    assertRefused(RELEASED_AGAIN, "a later restore");
  }

  @Test
  void aReleaseThatARestoreHasForgottenTakesNoHostBack() throws Exception {
    passes(FIRST, SECOND);

    assertRefused(latest(1, at(6, 0), 0), "a restore of the head office may have forgotten");
    passes(latest(1, at(6, 1), 0, 2));
    assertThat(platform.names()).as("after a withdrawal").containsExactly("1*");
  }

  @Test
  void theUserCanAcceptARestoreWithAWrongClockAndOpensNoReplay() throws Exception {
    passes(FIRST, SECOND);
    SiteImage restored = latest(1, at(3, 0), 0);
    assertRefused(restored, "clock was wrong");

    pass(true, restored);
    passes(restored, latest(1002, at(3, 1), 0));

    assertThat(platform.names()).contains("1002*");
    assertRefused(latest(2000, at(5, 9), 0), "overruled");
    assertRefused(latest(2000, at(4, 9), 0), "overruled");
    passes(latest(3000, at(6, 0), 0));
  }

  @Test
  void anAcceptedReplayCanBeUndone() throws Exception {
    passes(FIRST, SECOND);
    pass(true, FIRST);
    assertRefused(SECOND, "overruled");

    pass(true, SECOND);
    passes(SECOND);

    assertThat(platform.names()).containsExactly("1", "2*");
    assertRefused(FIRST, LATER);
  }

  /** The site offers no version, and shows that these are deleted. */
  private void passWithDeleted(DecisionSequenceNumber stamp, Integer... deleted) throws Exception {
    site.vacantNames =
        List.of(
            new VacantName(site.catalog().account(), "web", stamp, List.of(), List.of(deleted)));
    pass(false);
  }

  private void assertUntouched(String... names) {
    assertThat(platform.names()).containsExactly(names);
    assertThat(cache.resolve("web.qcow2")).exists();
  }

  @Test
  void theLastVersionsGoWithTheirCacheAndNoReplayBringsThemBack() throws Exception {
    passes(FIRST, SECOND);

    passWithDeleted(at(5, 2), 1, 2);

    assertThat(platform.names()).isEmpty();
    assertThat(cache).isEmptyDirectory();
    assertRefused(SECOND, LATER);
  }

  @Test
  void aSiteThatHidesTheNameRemovesNothing() throws Exception {
    passes(FIRST);

    assertThatThrownBy(() -> pass(false)).hasMessageContaining("has no image");
    assertThatThrownBy(() -> pass(false, TestSite.image(1, false, 1)))
        .hasMessageContaining("no released version");

    assertUntouched("1*");
  }

  @Test
  void aReplayedEndOfAVersionThatIsOfferedAgainRemovesNothing() throws Exception {
    passes(SECOND);
    passWithDeleted(at(5, 2), 2);
    passes(RELEASED_AGAIN);

    assertThatThrownBy(() -> passWithDeleted(at(5, 2), 2)).hasMessageContaining(LATER);

    assertUntouched("2*");
  }

  @Test
  void aRestoreThatBringsBackAnEndedDecisionRemovesNothingUntilTheUserAcceptsIt() throws Exception {
    passes(RELEASED_AGAIN);

    for (int attempt = 0; attempt < 2; attempt++) {
      assertThatThrownBy(() -> passWithDeleted(at(6, 2), 2))
          .hasMessageContaining("a restore of the head office has forgotten");
    }
    assertUntouched("2*");

    pass(true);
    assertThat(platform.names()).isEmpty();
  }

  @Test
  void aVersionThatARestoreHasForgottenOutlastsTheDeletionOfOthers() throws Exception {
    passes(FIRST, SECOND);

    assertThatThrownBy(() -> passWithDeleted(at(6, 9), 1, 1002))
        .hasMessageContaining("has no image");

    assertThat(platform.names()).containsExactly("2*");
  }

  @Test
  void aVersionThatThePlatformKeepsLosesOnlyItsName() throws Exception {
    passes(FIRST);
    platform.refusesRemovals = true;

    passWithDeleted(at(5, 1), 1);

    assertThat(platform.names()).containsExactly("1");
    assertThat(cache).isEmptyDirectory();
  }

  @Test
  void theNextPassFinishesARemovalThatWasKilled() throws Exception {
    passes(FIRST);
    platform.stepsLeft = 1;
    assertThatThrownBy(() -> passWithDeleted(at(5, 1), 1)).hasMessage("killed");

    passWithDeleted(at(5, 1), 1);

    assertThat(platform.names()).isEmpty();
  }

  @Test
  void aNewHostFailsForANameWithoutAVersion() {
    for (int attempt = 0; attempt < 2; attempt++) {
      assertThatThrownBy(() -> passWithDeleted(at(5, 1), 1)).hasMessageContaining("has no image");
    }
  }

  @Test
  void aWithdrawnVersionGoesAlsoIfItsReplacementFails() throws Exception {
    passes(SECOND);
    platform.isFull = true;

    assertThatThrownBy(() -> passes(ROLLED_BACK)).hasMessage("no space");

    assertThat(platform.names()).isEmpty();
    assertThat(cache).isEmptyDirectory();
  }

  @Test
  void aRollbackToAKeptTemplateDeletesTheCachedDisksOfTheWithdrawnVersion() throws Exception {
    passes(FIRST, SECOND, ROLLED_BACK);

    assertThat(cache).isEmptyDirectory();
  }

  @Test
  void aMarkKeepsItsDecision() {
    TemplateOwnershipTag tag =
        new TemplateOwnershipTag(
            "acme/web", 2, "web", "content", at(1_767_225_600_000L, 1_767_225_601));

    assertThat(TemplateOwnershipTag.parse(tag.text("uuid") + "\nmore", "uuid")).contains(tag);
  }

  @Test
  void theFileOfANewerReleaseDoesNotCountAsNone() throws Exception {
    pass(false, FIRST);
    Files.writeString(site.decisionsFile(), "{\"needsRelease\":\"99.0.0\"}");

    assertThatThrownBy(() -> pass(false, SECOND)).hasMessageContaining("needs Sealift 99.0.0");
  }

  @Test
  void aNumberThatNoMarkCanHoldAddsNoTemplate() {
    for (SiteImage offer :
        List.of(
            latest(1, at(-1, 0), 0),
            latest(1_000_000_000, at(5, 0), 0),
            latest(1, at(5, Long.MAX_VALUE), 0))) {
      assertThatThrownBy(() -> passes(offer)).hasMessageContaining("impossible number or time");
    }
    assertThat(platform.names()).isEmpty();
  }
}
