package io.sealift.agent.site;

import static io.sealift.agent.site.TestViews.ACME;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.sealift.model.StoreId;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.message.JournalHistory;
import io.sealift.protocol.message.JournalPosition;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.protocol.message.SignedJournalPosition;
import io.sealift.protocol.view.HostApi;
import io.sealift.protocol.view.HostApi.DiskPassphrase;
import io.sealift.protocol.view.HostApi.NewDiskKey;
import io.sealift.protocol.view.SignedImage;
import io.sealift.protocol.view.ViewMessage;
import io.sealift.protocol.view.ViewMessage.ImageWithReaders;
import io.sealift.protocol.view.ViewMessage.ViewPage;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How an agent applies a view, and keeps it across restarts. */
class SiteViewServiceTest extends WithHostService {

  @Test
  void beforeTheFirstViewHostsMustWait() {
    assertThat(lastReport().viewId()).isEmpty();
    isRefused(RefusalReason.UNAVAILABLE, this::read);
  }

  @Test
  void aHeadWithoutItsPagesMakesTheAgentReportThem() {
    apply(1, KEYS);

    TestViews.send(service.listener(answer -> {}), TestViews.head(2, maxOffline, KEYS, IMAGES));

    await().until(() -> lastReport().missingPages().equals(Optional.of(List.of(IMAGES.number()))));
    apply(2, KEYS, IMAGES);
    assertThat(lastReport().missingPages()).contains(List.of());
  }

  @Test
  void aRestartedAgentServesWithoutADirectiveUnderItsOldKey() throws Exception {
    apply(1, KEYS, IMAGES);
    NewDiskKey wanted = new NewDiskKey(new UUID(0, 1), ACME, "web", "service");
    DiskPassphrase made =
        new VmDiskPassphraseService(authorizer, ring.keyService()).create(caller(), wanted, TRACE);

    assertThat(restart()).isTrue();

    assertThat(read()).isEqualTo(DIGEST);
    assertThat(authorizer.greet("ab").isSignedBy(NORTH, lastReport().publicKey())).isTrue();
    assertThat(authorizer.offlineStatus()).contains(new HostApi.OfflineStatus(NOON));
    VmDiskPassphraseService diskKeys = new VmDiskPassphraseService(authorizer, ring.keyService());
    assertThat(diskKeys.unwrap(caller(), made.wrapped(), TRACE).passphrase())
        .isEqualTo(made.passphrase());
    assertThat(diskKeys.create(caller(), wanted, TRACE).passphrase())
        .hasSize(44)
        .isNotEqualTo(made.passphrase());
  }

  @Test
  void aWrongClockRotatesNoKeyWhileTheSiteIsAlone() throws Exception {
    apply(1, KEYS);
    List<KeyDescription> before = ring.keyService().list();

    restart();
    steady = steady.plus(Duration.ofDays(4_000));

    assertThat(ring.keyService().list()).isEqualTo(before);
    assertThat(keyDirectives.ring().mayRotate()).isFalse();
    assertThat(time.lowerBound()).isEqualTo(Instant.EPOCH);
  }

  @ParameterizedTest
  @ValueSource(strings = {"key.json", "head", "time", "page-0", "page-1"})
  void anAlteredFileIsIgnoredAndReplacedAfterTheJoin(String name) throws Exception {
    apply(1, KEYS, IMAGES);
    service.close();
    try (Stream<Path> files = Files.list(state())) {
      Path file =
          files
              .filter(each -> each.getFileName().toString().startsWith(name))
              .findAny()
              .orElseThrow();
      byte[] bytes = Files.readAllBytes(file);
      bytes[bytes.length - 9] ^= 1;
      Files.write(file, bytes);
    }

    assertThat(start()).isFalse();
    assertThat(restart()).isFalse();
    join();
    apply(2, KEYS, IMAGES);
    assertThat(restart()).isTrue();
  }

  @Test
  void aLinkInPlaceOfTheStateHarmsNoOtherDirectory() throws Exception {
    service.close();
    Path other = Files.createDirectory(state().resolveSibling("other"));
    Path precious = Files.writeString(other.resolve("keys.sealed"), "the key ring");
    Files.move(state(), state().resolveSibling("moved"));
    Files.createSymbolicLink(state(), other);

    start();
    join();
    apply(1, KEYS, IMAGES);

    try (Stream<Path> files = Files.list(other)) {
      assertThat(files).containsExactly(precious);
    }
    assertThat(restart()).isTrue();
  }

  @Test
  void anAgentThatJoinsAgainUnderANewIdKeepsTheKeyThatHostsHaveSaved() throws Exception {
    String saved = lastReport().publicKey();
    agent = "agent-2";

    assertThat(restart()).isFalse();
    join();

    assertThat(lastReport().agentId().value()).isEqualTo(agent);
    assertThat(lastReport().publicKey()).isEqualTo(saved);
  }

  @Test
  void theStateOfAnotherStoreIsIgnored() throws Exception {
    apply(1, KEYS);
    store = new StoreId("st-2");

    assertThat(restart()).isFalse();
  }

  @Test
  void onlyThePagesOfTheViewStayAndNoneIsPlain() throws Exception {
    apply(1, KEYS, IMAGES);
    apply(2, keys(TestViews.host("web")), IMAGES);
    service.close();

    try (Stream<Path> files = Files.list(state())) {
      assertThat(files)
          .hasSize(5)
          .allSatisfy(file ->
              assertThat(Files.readString(file, StandardCharsets.ISO_8859_1))
                  .doesNotContain("acme"));
    }
  }

  @Test
  void aWithdrawalThatCannotBeSavedTakesEffectAndIsReportedAsUnsaved() throws Exception {
    apply(1, KEYS, IMAGES);
    Path obstacle = Files.createDirectories(state().resolve("head.new/full"));

    send(2, IMAGES);
    service.onJoined();

    isRefused(RefusalReason.UNKNOWN_ACCESS_KEY, this::read);
    assertThat(lastReport().viewId()).contains("view-1");
    await().until(() -> lastReport().unsavedViewId().equals(Optional.of("view-2")));
    Files.delete(obstacle);
    await().until(() -> lastReport().viewId().equals(Optional.of("view-2")));
  }

  @Test
  void aHeadWaitsForItsPagesAndTakesOthersFromTheSavedView() throws Exception {
    apply(1, KEYS, IMAGES);
    restart();
    join();
    ViewPage narrower = keys(TestViews.host("db"));

    TestViews.send(service.listener(answer -> {}), TestViews.head(2, maxOffline, narrower, IMAGES));
    assertThat(read()).isEqualTo(DIGEST);
    TestViews.send(service.listener(answer -> {}), narrower);
    isRefused(RefusalReason.NO_SUCH_SNAPSHOT, this::read);
  }

  @Test
  void anOlderHeadCountsOnlyFromALaterJournal() {
    apply(5, IMAGES);

    send(4, KEYS, IMAGES);
    isRefused(RefusalReason.UNKNOWN_ACCESS_KEY, this::read);
    TestViews.send(
        service.listener(answer -> {}),
        new ViewMessage.ViewHead(
            new SignedJournalPosition(new JournalPosition(2, "second", 1), "c2lnbmVk"),
            List.of(),
            "restored",
            Map.of(0, KEYS.id(), 1, IMAGES.id()),
            maxOffline));
    assertThat(read()).isEqualTo(DIGEST);
  }

  @Test
  void atTheStartOnlyTheLastHeadCounts() throws Exception {
    apply(1, IMAGES);
    restart();

    send(2, KEYS, IMAGES);
    isRefused(RefusalReason.UNKNOWN_ACCESS_KEY, this::read);
    send(3, IMAGES);
    service.listener(answer -> {}).onCaughtUp();
    assertThat(authorizer.view().orElseThrow().head().state().position().revision()).isEqualTo(3);
  }

  @Test
  void malformedRecordsAndALostTopicLeaveTheView() {
    ImageWithReaders broken = new ImageWithReaders(List.of(ACME), new SignedImage("{}", ""));
    apply(1, KEYS, TestViews.page(1, List.of(), List.of(), broken, WEB));

    service
        .listener(answer -> {})
        .handle(new ConsumerRecord<>("views", 0, 0, "head", new byte[] {'{'}));
    service.listener(answer -> {}).handle(new ConsumerRecord<>("views", 0, 0, "head", null));
    service.listener(answer -> {}).onRecordsLost("views");

    assertThat(authorizer.find(caller(), ALL).images()).containsExactly(WEB.image());
  }

  private void sendInSecondTerm(long journal, long endOfFirst) {
    TestViews.send(
        service.listener(answer -> {}),
        KEYS,
        new ViewMessage.ViewHead(
            new SignedJournalPosition(new JournalPosition(journal, "second", 900), "c2lnbmVk"),
            List.of(new JournalHistory.Term("first", endOfFirst)),
            "other",
            Map.of(0, KEYS.id(), 1, IMAGES.id()),
            maxOffline));
  }

  @Test
  void aHeadOfficeThatHasForgottenTheViewIsRefusedHoweverMuchItHasDecidedSince() throws Exception {
    apply(5, IMAGES);
    restart();
    join();

    sendInSecondTerm(1, 4);
    sendInSecondTerm(0, 5);

    isRefused(RefusalReason.UNKNOWN_ACCESS_KEY, this::read);
    assertThat(service.seenPosition().map(SignedJournalPosition::position))
        .contains(new JournalPosition(1, "first", 5));
  }

  @Test
  void theNextOwnerOfTheEngineIsFollowed() {
    apply(5, IMAGES);

    sendInSecondTerm(1, 5);

    assertThat(read()).isEqualTo(DIGEST);
  }
}
