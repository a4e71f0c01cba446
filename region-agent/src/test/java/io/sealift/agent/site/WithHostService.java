package io.sealift.agent.site;

import static io.sealift.agent.site.TestViews.HOST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.sealift.agent.kms.local.KeyDirectiveTracker;
import io.sealift.agent.kms.local.KeyRingLocator;
import io.sealift.agent.kms.local.RegionKeyRing;
import io.sealift.agent.testing.LoneKms;
import io.sealift.model.AgentId;
import io.sealift.model.QualifiedAgentId;
import io.sealift.model.RandomIdSource;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.model.StoreId;
import io.sealift.model.TraceParent;
import io.sealift.model.digest.DiskDigest;
import io.sealift.net.dial.AgentDialers;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.message.AgentMessage.ViewApplied;
import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.ticket.CoordinatorTimeEstimator;
import io.sealift.protocol.view.HostAccessKey;
import io.sealift.protocol.view.HostAccessKeyProof;
import io.sealift.protocol.view.HostApi.ImageSelector;
import io.sealift.protocol.view.ViewMessage.ImageWithReaders;
import io.sealift.protocol.view.ViewMessage.ViewPage;
import io.sealift.runtime.schedule.SystemRuntime;
import io.sealift.runtime.telemetry.TraceParentFactory;
import io.sealift.security.signature.AccessKey;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** An agent that has joined, with a real key ring, and a wall clock that is years ahead. */
@SuppressWarnings("NullAway.Init") // start() sets the fields.
abstract class WithHostService {

  static final RegionId NORTH = new RegionId("north");
  static final Instant NOON = Instant.parse("2026-01-02T12:00:00Z");
  static final SnapshotId DISK = new SnapshotId("s-1");
  static final DiskDigest DIGEST = DiskDigest.of(new byte[32]);
  static final ImageWithReaders WEB = TestViews.image("web", DISK, DIGEST, Optional.empty());
  static final ViewPage IMAGES = TestViews.page(1, List.of(), List.of(), WEB);
  static final ViewPage KEYS = keys(TestViews.host());
  static final ImageSelector ALL = new ImageSelector(Optional.empty(), Optional.empty());
  static final TraceParent TRACE = new TraceParentFactory().newTrace();

  @TempDir Path directory;

  final List<ViewApplied> reports = new CopyOnWriteArrayList<>();
  volatile Instant steady = Instant.EPOCH;
  StoreId store = new StoreId("st-1");
  String agent = "agent-1";
  Optional<Long> maxOffline = Optional.empty();
  KeyDirectiveTracker keyDirectives;
  RegionKeyRing ring;
  CoordinatorTimeEstimator time;
  HostAuthorizer authorizer;
  SiteViewService service;

  @BeforeEach
  void startAndJoin() throws Exception {
    assertThat(start()).isFalse();
    join();
  }

  @AfterEach
  void stop() {
    service.close();
  }

  final boolean start() throws Exception {
    keyDirectives = new KeyDirectiveTracker(NORTH);
    time = new CoordinatorTimeEstimator(() -> NOON.plus(Duration.ofDays(4_000)), () -> steady);
    ring =
        new RegionKeyRing(
            KeyRingLocator.in(directory.resolve("keys")),
            keyDirectives,
            time::now,
            time::lowerBound,
            new SecureRandom());
    authorizer = new HostAuthorizer(NORTH, time, () -> steady);
    var owner =
        new SiteViewService.StateOwner(
            new QualifiedAgentId(NORTH, new AgentId(agent)),
            store,
            state(),
            () -> new AgentDialers(new Endpoint("north.example", 7102), Optional.empty()));
    service =
        new SiteViewService(
            owner,
            authorizer,
            ring.keyService(),
            keyDirectives,
            reports::add,
            SystemRuntime.INSTANCE);
    return service.resume();
  }

  Path state() {
    return directory.resolve(agent + ".view");
  }

  boolean restart() throws Exception {
    service.close();
    return start();
  }

  void join() throws Exception {
    time.recordAnnouncement(NOON, NOON);
    LoneKms.create(ring, NORTH, keyDirectives, new RandomIdSource());
    service.onJoined();
    service.listener(answer -> {}).onCaughtUp();
  }

  static ViewPage keys(HostAccessKey... keys) {
    return TestViews.page(0, List.of(keys), List.of());
  }

  void send(long revision, ViewPage... pages) {
    TestViews.send(service.listener(answer -> {}), pages);
    TestViews.send(service.listener(answer -> {}), TestViews.head(revision, maxOffline, pages));
  }

  void apply(long revision, ViewPage... pages) {
    send(revision, pages);
    await()
        .pollInterval(Duration.ofMillis(2))
        .until(() -> lastReport().viewId().equals(Optional.of("view-" + revision)));
  }

  ViewApplied lastReport() {
    return reports.getLast();
  }

  HostAccessKeyProof proof(AccessKey key) {
    return HostAccessKeyProof.of(key, NORTH, authorizer.greet("ab").challenge());
  }

  HostAccessKey caller() {
    return authorizer.authenticate(proof(HOST));
  }

  DiskDigest read() {
    return authorizer.requireReadable(caller(), DISK);
  }

  static void isRefused(RefusalReason reason, ThrowingCallable call) {
    assertThatExceptionOfType(RefusedException.class)
        .isThrownBy(call)
        .satisfies(refused -> assertThat(refused.refusal().reason()).isEqualTo(reason));
  }
}
