package io.sealift.coordinator.site;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.BOLD;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.TestAgents;
import io.sealift.coordinator.account.SecretSealer;
import io.sealift.coordinator.command.CatalogCommand;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.ImageVersionCommand;
import io.sealift.coordinator.command.ImageVersionCommand.VersionAction;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.decision.TestName;
import io.sealift.coordinator.decision.TestRule;
import io.sealift.coordinator.engine.CommandSender;
import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.progress.ViewSyncTracker;
import io.sealift.coordinator.query.TestStateReader;
import io.sealift.coordinator.state.AccessScope;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Account.StoredAccessKey;
import io.sealift.coordinator.state.CommandOutcome;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.FinishedRestore;
import io.sealift.coordinator.state.ImageNameRecord;
import io.sealift.coordinator.state.JournalRevision;
import io.sealift.coordinator.state.KeyRingRecord;
import io.sealift.coordinator.state.PreexistingSnapshotsMarker;
import io.sealift.coordinator.state.Restore;
import io.sealift.model.AccountId;
import io.sealift.model.AgentId;
import io.sealift.model.KeyRingId;
import io.sealift.model.QualifiedAgentId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.KeyPermission;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.AgentMessage.ViewApplied;
import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.view.DecisionSequenceNumber;
import io.sealift.protocol.view.HostAccessKey;
import io.sealift.protocol.view.HostAccessKeyProof;
import io.sealift.protocol.view.SiteImage;
import io.sealift.protocol.view.SiteMessage;
import io.sealift.protocol.view.VacantName;
import io.sealift.protocol.view.VersionWithdrawalHistory;
import io.sealift.protocol.view.ViewMessage.ImageWithReaders;
import io.sealift.protocol.view.ViewMessage.ViewHead;
import io.sealift.protocol.view.ViewMessage.ViewPage;
import io.sealift.runtime.json.StrictJson;
import io.sealift.runtime.schedule.ManualRuntime;
import io.sealift.runtime.schedule.SystemRuntime;
import io.sealift.runtime.telemetry.TraceParentFactory;
import io.sealift.security.signature.AccessKey;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What the site in the south is sent, and when it counts as behind. */
class SiteViewTest {
  private static final String SECRET = "the-secret-of-a-host";

  private final TestName web = new TestName();
  private final FakeRegions cluster = web.cluster;
  private final SecretSealer sealer = IncrementalStateCheck.SEALER;
  private final LiveAgents agents = new LiveAgents();
  private final ViewSyncTracker viewSync = agents.views();
  private final Map<String, SiteMessage> topic = new HashMap<>();
  private final List<SiteMessage> sent = new ArrayList<>();
  private final TestStateReader journal = new TestStateReader(cluster.state);
  private final ViewPublisher publisher =
      new ViewPublisher(journal, cluster.policy.catalog(), sealer, this::send, viewSync);

  SiteViewTest() {
    step();
    put(
        KeyRingRecord.of(cluster.state, SOUTH)
            .withRingId(Optional.of(new KeyRingId(KeyRingId.PREFIX + "1"))));
    web.imported();
    web.set(TestRule.to(SOUTH));
  }

  private boolean send(RegionId region, SiteMessage message) {
    if (region.equals(SOUTH)) {
      topic.put(message.key(), message);
      sent.add(message);
    }
    return true;
  }

  private void put(Entity entity) {
    cluster.state.apply(entity.key(), entity);
  }

  /** Returns what a step sends after a change. */
  private List<SiteMessage> publish() {
    journal.changes++;
    return step();
  }

  private List<SiteMessage> step() {
    sent.clear();
    publisher.step(cluster.now);
    return List.copyOf(sent);
  }

  private ViewHead head() {
    return (ViewHead) Objects.requireNonNull(topic.get("head"));
  }

  private Stream<ViewPage> pages() {
    return head().pages().keySet().stream()
        .map(number -> (ViewPage) Objects.requireNonNull(topic.get("page/" + number)))
        .filter(page -> page.id().equals(head().pages().get(page.number())));
  }

  private List<SiteImage> imagesOf(AccountId reader) {
    publish();
    return pages()
        .flatMap(page -> page.images().stream())
        .filter(text -> text.readers().contains(reader))
        .map(this::read)
        .sorted(Comparator.comparingInt(each -> each.image().version()))
        .toList();
  }

  private SiteImage read(ImageWithReaders text) {
    assertThat(text.image().isSignedBy(sealer.signer().verifier())).isTrue();
    try {
      return StrictJson.lenient(SiteImage.class).readValue(text.image().text());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void agentRuns() {
    agents.recordRegistration(TestAgents.agent("a", SOUTH, 1, 1, cluster.now), cluster.now);
  }

  private void agentApplies() {
    agentRuns();
    reports("a");
  }

  private void reports(String agent) {
    viewSync.onAgentMessage(
        new ViewApplied(
            new AgentId(agent),
            SOUTH,
            new Endpoint(agent + ".example", 7002),
            "key",
            Optional.of(head().id()),
            List.of(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty()),
        cluster.now);
  }

  private Optional<String> behind() {
    return viewSync.behind(SOUTH, cluster.now).map(ViewSyncTracker.SiteLag::reason);
  }

  @Test
  void theViewFollowsReleasesAndRollbacks() {
    web.imported();
    assertThat(imagesOf(ACME)).extracting(SiteImage::latest).containsExactly(false, true);
    assertThat(imagesOf(ACME)).allMatch(each -> each.image().region().equals(SOUTH));

    web.run(VersionAction.WITHDRAW, "web:2");

    assertThat(imagesOf(ACME)).extracting(SiteImage::latest).containsExactly(true, false);
    assertThat(imagesOf(ACME).get(1).state().name()).isEqualTo("WITHDRAWN");
  }

  private VersionWithdrawalHistory history(AccountId reader) {
    List<SiteImage> images = imagesOf(reader);
    assertThat(images).allMatch(each -> each.history().isPresent() == each.latest());
    return images.stream().flatMap(each -> each.history().stream()).findAny().orElseThrow();
  }

  private VersionWithdrawalHistory decided(Runnable decision) {
    DecisionSequenceNumber before = history(ACME).stamp();
    decision.run();
    VersionWithdrawalHistory after = history(ACME);
    assertThat(after.stamp()).isGreaterThan(before);
    return after;
  }

  private void delete(String image, Optional<RegionId> region) {
    web.run(TestName.delete(image, region, false));
  }

  @Test
  void eachReleaseAndEachEndOfOneIsALaterDecisionAlsoIfTheClockGoesBack() {
    assertThat(history(ACME).hasTakenBack(2)).isFalse();
    decided(web::imported);
    cluster.now = cluster.now.minusSeconds(5);

    assertThat(decided(() -> web.run(VersionAction.ROLLBACK, "web:2")).withdrawn())
        .containsExactly(2);
    assertThat(decided(() -> web.run(VersionAction.RELEASE, "web:2")).withdrawn()).isEmpty();
    VersionWithdrawalHistory deleted = decided(() -> delete("web:2", Optional.empty()));
    assertThat(deleted.withdrawn()).isEmpty();
    assertThat(List.of(2, 3)).filteredOn(deleted::hasTakenBack).containsExactly(2);
  }

  @Test
  void aDecisionSendsOnlyThePagesOfItsVersionTheLatestAndTheRevocations() {
    web.imports(7);
    publish();

    web.run(VersionAction.WITHDRAW, "web:3");

    assertThat(publish())
        .filteredOn(ViewPage.class::isInstance)
        .hasSizeBetween(1, 3)
        .anyMatch(page -> page.toString().contains("BUILD"));
  }

  @Test
  void onlyTheDeletionOfTheLatestVersionsLastCopyIsADecision() {
    web.imports(2);
    web.run(new ImageVersionCommand.StopReplication("web"));
    DecisionSequenceNumber before = history(ACME).stamp();

    delete("web:2", Optional.empty());
    delete("web:3", Optional.of(SOUTH));
    assertThat(history(ACME).stamp()).isEqualTo(before);
    assertThat(history(ACME).hasTakenBack(3)).isFalse();

    assertThat(decided(() -> delete("web:3", Optional.empty())).hasTakenBack(3)).isTrue();
  }

  @Test
  void aNameKeepsItsDecisionsWhenAllItsVersionsAreDeleted() {
    web.imported();

    decided(() -> {
      web.run(TestName.delete("web", Optional.empty(), true));
      web.imported();
      web.set(TestRule.to(SOUTH));
    });
  }

  private List<VacantName> vacantNamesOf(AccountId reader) throws IOException {
    publish();
    List<VacantName> names = new ArrayList<>();
    for (var entry :
        pages().flatMap(page -> page.vacantNames().orElse(List.of()).stream()).toList()) {
      assertThat(entry.signed().isSignedBy(sealer.signer().verifier())).isTrue();
      if (entry.readers().contains(reader)) {
        names.add(StrictJson.readLenient(entry.signed().text(), VacantName.class));
      }
    }
    return names;
  }

  @Test
  void aNameIsVacantFromTheWithdrawalOfItsLastVersionUntilTheNextRelease() throws IOException {
    web.share(web.image(1, SOUTH), true);
    DecisionSequenceNumber before = history(ACME).stamp();
    assertThat(vacantNamesOf(ACME)).isEmpty();

    web.run(VersionAction.WITHDRAW, "web:1");

    VacantName vacant = vacantNamesOf(ACME).getFirst();
    assertThat(vacant.withdrawn()).containsExactly(1);
    assertThat(vacant.stamp()).isGreaterThan(before);
    assertThat(vacantNamesOf(BOLD)).containsExactly(vacant);
    web.run(VersionAction.RELEASE, "web:1");
    assertThat(vacantNamesOf(ACME)).isEmpty();
    assertThat(history(ACME).stamp()).isGreaterThan(vacant.stamp());
  }

  @Test
  void aVersionCountsAsDeletedOnlyWithItsLastCopyAlsoBelowTheLatest() throws IOException {
    web.run(new ImageVersionCommand.StopReplication("web"));
    web.imported();
    DecisionSequenceNumber before = history(ACME).stamp();

    delete("web:1", Optional.of(SOUTH));
    assertThat(vacantNamesOf(ACME)).isEmpty();

    delete("web:1", Optional.of(NORTH));
    assertThat(vacantNamesOf(ACME).getFirst().deleted()).containsExactly(1);
    assertThat(vacantNamesOf(ACME).getFirst().stamp()).isGreaterThan(before);
  }

  @Test
  void aRegionWithoutTheLatestVersionGoesBackWhenItsNewestIsDeleted() {
    web.imported();
    web.run(new ImageVersionCommand.StopReplication("web"));
    web.imported();

    assertThat(decided(() -> delete("web:2", Optional.empty())).hasTakenBack(2)).isTrue();
  }

  @Test
  void aVersionThatIsNotSharedYetDoesNotLookDeleted() {
    web.imports(2);
    web.share(web.image(1, SOUTH), true);
    web.run(VersionAction.ROLLBACK, "web:3");

    assertThat(history(BOLD).stamp()).isEqualTo(history(ACME).stamp());
    assertThat(List.of(2, 3)).filteredOn(history(BOLD)::hasTakenBack).containsExactly(3);
  }

  @Test
  void anotherBootModeIsADecision() {
    Optional<String> no = Optional.empty();
    String id = web.image(1, SOUTH).imageId().value();
    var change =
        new CatalogCommand.ImageChange(
            SOUTH.value(), id, no, no, no, no, Optional.of("UEFI"), no, no, no);

    decided(() -> web.run(new CatalogCommand.ModifyImage(change)));
  }

  @Test
  void aRestoreIsLaterThanTheDecisionsThatItHasForgotten() {
    ImageNameRecord backup = ImageNameRecord.of(cluster.state, TestName.WEB);
    web.imported();

    decided(() -> {
      put(backup);
      put(new FinishedRestore(cluster.now.plusSeconds(1), List.of(SOUTH), 1));
    });
  }

  @Test
  void aRunningCopyIsOnlyANotice() {
    web.slow.add(SOUTH);
    web.imported();

    assertThat(imagesOf(ACME))
        .singleElement()
        .satisfies(each -> assertThat(each.notice().orElseThrow()).contains("web:2 is newer"));
  }

  @Test
  void aShareShowsLessThanTheOwnerSees() {
    assertThat(imagesOf(BOLD)).isEmpty();
    web.share(web.image(1, SOUTH), true);
    assertThat(imagesOf(BOLD).get(0).image().keyName()).isEmpty();
    assertThat(imagesOf(ACME).get(0).image().keyName()).isPresent();

    web.share(web.image(1, SOUTH), false);

    assertThat(imagesOf(BOLD)).isEmpty();
  }

  @Test
  void aSiteKnowsOnlyThePublicHalvesOfTheAccessKeysThatWorkThere() {
    put(
        cluster
            .state
            .account(ACME)
            .orElseThrow()
            .withAccessKeys(
                List.of(
                    key("here", SOUTH),
                    key("elsewhere", NORTH),
                    key("seeds", SOUTH)
                        .withScope(
                            Optional.of(
                                new AccessScope(
                                    KeyPermission.SEED, List.of(SOUTH), List.of("web")))),
                    key("copies", SOUTH).withScope(Optional.of(AccessScope.ALL_COPIES)),
                    key("produces", SOUTH).withScope(Optional.empty()).withKafka(true),
                    key("off", SOUTH).withEnabled(false))));
    publish();

    List<HostAccessKey> keys = pages().flatMap(page -> page.accessKeys().stream()).toList();

    assertThat(keys).extracting(HostAccessKey::accessKeyId).containsExactly("here");
    assertThat(topic.toString()).doesNotContain(SECRET);
    HostAccessKeyProof proof =
        HostAccessKeyProof.of(new AccessKey("here", SECRET), SOUTH, "challenge");
    assertThat(proof.isSignedBy(keys.get(0), SOUTH)).isTrue();
    assertThat(proof.isSignedBy(keys.get(0), NORTH)).isFalse();
  }

  private StoredAccessKey key(String id, RegionId region) {
    return new StoredAccessKey(id, sealer.seal(id, SECRET), true)
        .withScope(Optional.of(new AccessScope(KeyPermission.PULL, List.of(region), List.of())));
  }

  @Test
  void onlyChangedPagesAreSentAndOnlyByTheOwner() {
    web.imports(4);
    assertThat(publish()).hasSizeGreaterThan(3).last().isInstanceOf(ViewHead.class);
    assertThat(publish()).isEmpty();

    web.share(web.image(1, SOUTH), true);
    assertThat(publish()).hasSize(2);

    journal.isOwner = false;
    web.share(web.image(1, SOUTH), false);
    assertThat(publish()).isEmpty();
    journal.isOwner = true;
    assertThat(step()).singleElement().isInstanceOf(ViewHead.class);
  }

  @Test
  void aSiteThatConfirmsNoViewGetsItsHeadAgainAndAgainLater() {
    publish();
    List<Integer> resentAfter = new ArrayList<>();
    for (int second = 0; second < 40; second++) {
      agentRuns();
      List<SiteMessage> again = step();
      if (!again.isEmpty()) {
        assertThat(again).singleElement().isInstanceOf(ViewHead.class);
        resentAfter.add(second);
      }
      cluster.now = cluster.now.plusSeconds(1);
    }

    // The pauses have 5, 10 and 20 seconds, less this region's jitter.
    assertThat(resentAfter).containsExactly(6, 16, 31);
  }

  @Test
  void aCallerWaitsForARunningAgentButNotForASiteThatIsCutOff() {
    publish();
    agentApplies();
    assertThat(behind()).isEmpty();
    web.share(web.image(1, SOUTH), true);
    journal.changes++;
    assertThat(viewSync.isAwaited(SOUTH, cluster.now)).isFalse();

    step();
    assertThat(viewSync.isAwaited(SOUTH, cluster.now)).isTrue();

    cluster.now = cluster.now.plusSeconds(60);
    CompletableFuture<Void> applied =
        viewSync.whenApplied(Set.of(SOUTH), SystemRuntime.INSTANCE).toCompletableFuture();
    step();
    assertThat(applied).isCompleted();
    assertThat(behind()).contains("it has no contact with the head office");
    assertThat(viewSync.site(SOUTH, cluster.now).agents()).hasSize(1);

    agentApplies();
    assertThat(behind()).isEmpty();
  }

  @Test
  void aSiteThatNeverConfirmsDelaysNoLaterCaller() {
    publish();
    cluster.now = cluster.now.plusSeconds(11);
    agentRuns();

    CompletableFuture<Void> applied =
        viewSync.whenApplied(Set.of(SOUTH), SystemRuntime.INSTANCE).toCompletableFuture();
    publish();

    assertThat(applied).isCompleted();
    assertThat(behind()).contains("its agents have not confirmed the changes yet");
  }

  @Test
  void duringARestoreACommandIsAnsweredOnceTheSiteKnowsItsPosition() {
    put(new Restore(cluster.now, List.of(), false, 0, Optional.empty()));
    AgentMessage.AgentRegistered agent =
        TestAgents.agent("a", SOUTH, 1, 1, cluster.now)
            .withEpoch(Optional.of(JournalRevision.history(cluster.state).end().journal()));
    agents.recordRegistration(agent, cluster.now);
    var outcome = new CommandOutcome("c-1", Optional.of("web"), Optional.empty(), cluster.now);
    CommandSender sender =
        new WitnessedCommandSender(
            (account, trace, command, key, conditions) ->
                CompletableFuture.completedFuture(outcome),
            journal,
            viewSync,
            new ManualRuntime(() -> cluster.now));

    var answer =
        sender.send(
            Account.FIRST_ADMINISTRATOR,
            new TraceParentFactory().newTrace(),
            new Command.AcceptStore("south"));
    publish();
    assertThat(answer).isNotDone();

    var announced = (SiteMessage.PositionReached) sent.get(0);
    agents.recordRegistration(agent.withSeen(Optional.of(announced.state())), cluster.now);
    step();
    assertThat(answer).isCompletedWithValue(outcome);
  }

  @Test
  void aReplacedAgentDoesNotKeepItsSiteBehind() {
    publish();
    secondAgentFallsSilent();
    agents.unregister(new QualifiedAgentId(SOUTH, new AgentId("b")));
    web.share(web.image(1, SOUTH), true);
    publish();
    agentApplies();

    assertThat(behind()).isEmpty();
    assertThat(viewSync.site(SOUTH, cluster.now).agents()).hasSize(1);
  }

  private void secondAgentFallsSilent() {
    Instant earlier = cluster.now.minus(Duration.ofHours(1));
    agents.recordRegistration(TestAgents.agent("b", SOUTH, 1, 1, earlier), earlier);
    reports("b");
  }

  @Test
  void aSilentAgentKeepsItsSiteBehindForAsLongAsHostsAreSentToIt() {
    publish();
    secondAgentFallsSilent();
    web.share(web.image(1, SOUTH), true);
    publish();
    agentApplies();
    assertThat(behind().orElseThrow()).startsWith("its agent b has no contact");
    assertThat(viewSync.isAwaited(SOUTH, cluster.now)).isFalse();
    assertThat(viewSync.site(SOUTH, cluster.now).agents()).hasSize(2);

    cluster.now = cluster.now.plus(Duration.ofDays(1));
    agentApplies();
    step();

    assertThat(behind()).isEmpty();
    assertThat(viewSync.site(SOUTH, cluster.now).agents()).hasSize(1);
  }

  @Test
  void aSiteIsBehindWhileItsViewIsNotComputed() {
    publish();
    cluster.now = cluster.now.plusSeconds(3);
    agentApplies();
    assertThat(behind()).contains("the coordinator is still computing its view");

    step();

    assertThat(behind()).isEmpty();
  }

  @Test
  void noHostIsSentToAnAgentFromBeforeARemoval() {
    publish();
    reports("old");
    agents.markRemoved(SOUTH);
    cluster.now = cluster.now.plusSeconds(1);
    agents.markAdded(SOUTH, cluster.now);

    agentApplies();

    assertThat(viewSync.site(SOUTH, cluster.now).agents())
        .extracting(agent -> agent.endpoint().host())
        .containsExactly("a.example");
  }

  @Test
  void aSiteKeepsItsViewUntilARestoreIsConfirmedAndItsStoreIsKnown() {
    put(new JournalRevision("first", 9));
    publish();
    ViewHead before = head();
    web.share(web.image(1, SOUTH), true);
    Restore restore = new Restore(cluster.now, List.of(SOUTH), false, 1, Optional.empty());
    put(restore);
    assertThat(publish()).isEmpty();
    assertThat(behind()).contains("the restore is not confirmed");

    put(restore.withConfirmed(true));
    put(new PreexistingSnapshotsMarker(SOUTH));
    assertThat(publish()).isEmpty();
    assertThat(behind()).contains("its store waits for a rebuild");

    cluster.state.apply(new PreexistingSnapshotsMarker(SOUTH).key(), null);
    // The restored journal is shorter.
    put(new JournalRevision("second", 1));
    publish();
    assertThat(before.isOlderThan(head())).isTrue();
    assertThat(head().isOlderThan(before)).isFalse();
  }
}
