package io.sealift.agent.site;

import static io.sealift.agent.site.TestViews.ACME;
import static io.sealift.agent.site.TestViews.HOST;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.model.AccountId;
import io.sealift.model.ImageId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.Refusal;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.message.AgentMessage.ViewApplied;
import io.sealift.protocol.view.HostAccessKeyProof;
import io.sealift.protocol.view.HostApi;
import io.sealift.protocol.view.HostApi.DiskKey;
import io.sealift.protocol.view.HostApi.ImageSelector;
import io.sealift.protocol.view.HostApi.NewDiskKey;
import io.sealift.protocol.view.ViewMessage.ImageWithReaders;
import io.sealift.protocol.view.ViewMessage.ViewPage;
import io.sealift.runtime.json.StrictJson;
import io.sealift.security.signature.AccessKey;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a view allows a host, and for how long. */
class HostAuthorizerTest extends WithHostService {

  @Test
  void aKeyExpiresByTheTimeThatTheAgentHasRunAlsoAcrossRestarts() throws Exception {
    apply(1, keys(TestViews.key(HOST, ACME, Optional.of(NOON.plusSeconds(100)))), IMAGES);
    steady = steady.plusSeconds(60);
    restart();

    assertThat(read()).isEqualTo(DIGEST);
    steady = steady.plusSeconds(40);
    isRefused(RefusalReason.EXPIRED_ACCESS_KEY, this::read);
  }

  @Test
  void aSiteThatReachesKafkaIsAloneWhenTwoAnnouncementsAreMissing() {
    maxOffline = Optional.of(60L);
    apply(1, KEYS, IMAGES);

    steady = steady.plusSeconds(150);
    assertThat(authorizer.offlineStatus()).isEmpty();
    assertThat(read()).isEqualTo(DIGEST);
    steady = steady.plusSeconds(1);
    assertThat(authorizer.offlineStatus()).isPresent();
    isRefused(RefusalReason.UNAVAILABLE, this::read);
  }

  @Test
  void aSiteWithoutKafkaIsAloneAfter25SecondsAndRefusesAfterItsLimit() {
    authorizer.setKafkaUnreachableCheck(() -> true);
    maxOffline = Optional.of(60L);
    apply(1, KEYS, IMAGES);

    steady = steady.plusSeconds(25);
    assertThat(authorizer.offlineStatus()).isEmpty();
    steady = steady.plusSeconds(34);
    assertThat(authorizer.find(caller(), ALL).alone()).contains(new HostApi.OfflineStatus(NOON));
    assertThat(authorizer.secondsOffline()).isEqualTo(59);
    steady = steady.plusSeconds(1);
    isRefused(RefusalReason.UNAVAILABLE, this::read);
    time.recordAnnouncement(NOON.plusSeconds(60), NOON.plusSeconds(60));
    assertThat(read()).isEqualTo(DIGEST);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void withALimitARestartedSiteNeedsACoordinatorAndTheEndOfItsTopic(boolean hearsFirst)
      throws Exception {
    maxOffline = Optional.of(3_600L);
    apply(1, KEYS, IMAGES);
    restart();
    Runnable hear = () -> time.recordAnnouncement(NOON, NOON);
    Runnable catchUp = service.listener(answer -> {})::onCaughtUp;

    (hearsFirst ? hear : catchUp).run();
    isRefused(RefusalReason.UNAVAILABLE, this::read);
    (hearsFirst ? catchUp : hear).run();
    assertThat(read()).isEqualTo(DIGEST);
  }

  @Test
  void aProofNeedsTheSecretTheRegionAndARecentChallengeOfThisProcess() throws Exception {
    apply(1, KEYS);
    HostAccessKeyProof beforeRestart = proof(HOST);
    restart();
    HostAccessKeyProof proof = proof(HOST);

    isRefused(
        RefusalReason.UNKNOWN_ACCESS_KEY,
        () -> authorizer.authenticate(proof(new AccessKey(HOST.id(), "wrong"))));
    isRefused(
        RefusalReason.UNKNOWN_ACCESS_KEY,
        () ->
            authorizer.authenticate(
                HostAccessKeyProof.of(HOST, new RegionId("south"), proof.challenge())));
    isRefused(RefusalReason.UNAUTHENTICATED, () -> authorizer.authenticate(beforeRestart));
    isRefused(
        RefusalReason.UNAUTHENTICATED,
        () -> authorizer.authenticate(HostAccessKeyProof.of(HOST, NORTH, "x")));
    steady = steady.plus(Duration.ofMinutes(30));
    isRefused(RefusalReason.UNAUTHENTICATED, () -> authorizer.authenticate(proof));
  }

  @Test
  void aSnapshotIsReadThroughAnyImageThatAllowsIt() {
    ImageWithReaders refused =
        TestViews.image(
            "db", DISK, DIGEST, Optional.of(Refusal.of(RefusalReason.KEY_DISABLED, "")));
    ViewPage images = TestViews.page(1, List.of(), List.of(), refused, WEB);

    apply(1, KEYS, images);
    assertThat(read()).isEqualTo(DIGEST);
    assertThat(
            authorizer
                .find(
                    caller(),
                    new ImageSelector(Optional.empty(), Optional.of(new ImageId("m-olddb"))))
                .images())
        .containsExactly(refused.image());
    assertThat(
            authorizer
                .find(caller(), new ImageSelector(Optional.of("web"), Optional.empty()))
                .images())
        .containsExactly(WEB.image());
    apply(2, keys(TestViews.host("db")), images);
    isRefused(RefusalReason.KEY_DISABLED, this::read);
    apply(3, keys(TestViews.key(HOST, new AccountId("other"), Optional.empty())), images);
    isRefused(RefusalReason.NO_SUCH_SNAPSHOT, this::read);
    assertThat(authorizer.find(caller(), ALL).images()).isEmpty();
  }

  @Test
  void aReportNamesTheKeysThatWereUsedSinceTheLastOne() {
    apply(1, KEYS, IMAGES);
    read();

    apply(2, KEYS);
    assertThat(reports).flatMap(ViewApplied::usedAccessKeys).containsExactly(HOST.id());
  }

  @Test
  void aDiskKeyOpensOnlyForItsAccountDiskAndScope() {
    AccessKey other = new AccessKey("ak-2", "another secret");
    apply(
        1,
        keys(
            TestViews.host("web"), TestViews.key(other, new AccountId("other"), Optional.empty())));
    VmDiskPassphraseService keys = new VmDiskPassphraseService(authorizer, ring.keyService());
    UUID id = new UUID(0, 1);
    DiskKey disk =
        keys.create(caller(), new NewDiskKey(id, ACME, "web", "service"), TRACE).wrapped();

    isRefused(
        RefusalReason.MALFORMED_CIPHERTEXT,
        () -> keys.unwrap(authorizer.authenticate(proof(other)), disk, TRACE));
    isRefused(
        RefusalReason.MALFORMED_CIPHERTEXT,
        () ->
            keys.unwrap(
                caller(), new DiskKey(new UUID(0, 2), ACME, "web", disk.wrappedKey()), TRACE));
    isRefused(
        RefusalReason.OUT_OF_SCOPE,
        () -> keys.unwrap(caller(), new DiskKey(id, ACME, "db", disk.wrappedKey()), TRACE));
    isRefused(
        RefusalReason.OUT_OF_SCOPE,
        () -> keys.create(caller(), new NewDiskKey(id, ACME, "db", "service"), TRACE));
    isRefused(
        RefusalReason.INVALID,
        () -> keys.create(caller(), new NewDiskKey(id, ACME, "web", "default"), TRACE));
  }

  @Test
  void aViewWithALaterProtocolLeavesTheLastViewInUse() {
    apply(1, KEYS, IMAGES);
    byte[] later = StrictJson.bytes(Map.of("version", 1, "needsRelease", "99.0.0"));

    service.listener(_ -> {}).handle(new ConsumerRecord<>("views", 0, 0, "99.0.0/head", later));

    assertThat(read()).isEqualTo(DIGEST);
  }
}
