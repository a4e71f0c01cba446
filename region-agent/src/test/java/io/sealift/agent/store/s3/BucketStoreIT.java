package io.sealift.agent.store.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.sealift.agent.store.OrphanFilePolicy;
import io.sealift.agent.store.ReferencedFiles;
import io.sealift.agent.store.SegmentStore;
import io.sealift.agent.store.SegmentStoreContract;
import io.sealift.agent.store.StoreException;
import io.sealift.agent.store.StoreLayout;
import io.sealift.agent.store.StoreLocation;
import io.sealift.agent.store.StoreSweeper;
import io.sealift.agent.store.StoredFile;
import io.sealift.agent.store.WritableSegmentFile;
import io.sealift.agent.testing.S3Server;
import io.sealift.model.AgentId;
import io.sealift.model.AttemptId;
import io.sealift.model.FailureCode;
import io.sealift.model.SnapshotId;
import io.sealift.model.StopSignal;
import io.sealift.net.http.ByteRange;
import io.sealift.protocol.message.SegmentFileName;
import io.sealift.runtime.telemetry.MetricNames;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicReference;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ExpirationStatus;
import software.amazon.awssdk.services.s3.model.LifecycleRule;

/** The store's contract, and what is special about a bucket, against SeaweedFS. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BucketStoreIT extends SegmentStoreContract {
  private static final AgentId AGENT = new AgentId("north-1");

  private final MeterRegistry meters = new SimpleMeterRegistry();
  private final List<StoreLocation> locations = new ArrayList<>();
  private final Path directory;
  @AutoClose private final S3Server server;
  private int test;

  BucketStoreIT(@TempDir Path directory) throws Exception {
    this.directory = directory;
    this.server = S3Server.seaweed(directory.resolve("server"));
  }

  @AfterEach
  void useAnotherPrefix() {
    locations.forEach(StoreLocation::close);
    locations.clear();
    test++;
  }

  private BucketSettings settings() {
    return server.bucket("tests/" + test);
  }

  /** The files of attempts outlast a test, and the tests use the same ids. */
  private Path scratch() {
    return directory.resolve("scratch-" + test);
  }

  private StoreLocation location(BucketSettings settings) throws StoreException {
    StoreLocation location = new BucketStoreLocation(settings, scratch(), meters);
    locations.add(location);
    return location;
  }

  @Override
  protected SegmentStore open() throws StoreException {
    // Without the test of conditions, which takes seconds.
    StoreLocation location = location(settings());
    location.replaceIdentityFile(
        "{\"format\":2,\"region\":\"north\",\"storeId\":\"st-1\"}"
            .getBytes(StandardCharsets.UTF_8));
    return new BucketStore(
        location,
        new BucketClient(settings(), meters),
        true,
        new ScratchSpace(scratch(), settings().scratchBytes(), 0));
  }

  @Override
  protected boolean hasHardLinks() {
    return false;
  }

  private static void write(SegmentStore store, AttemptId attempt, byte[] bytes)
      throws StoreException {
    store.prepare(SNAPSHOT);
    try (WritableSegmentFile file = store.create(SNAPSHOT, 0, attempt)) {
      file.write(ByteBuffer.wrap(bytes), 0);
      file.complete();
    }
  }

  private double requests(String operation) {
    return meters.counter(MetricNames.S3_REQUESTS, "operation", operation).count();
  }

  private static void assertFails(ThrowingCallable call, FailureCode code, String words) {
    assertThatThrownBy(call)
        .hasMessageContaining(words)
        .hasMessageNotContaining("\n")
        .isInstanceOfSatisfying(StoreException.class, e -> assertThat(e.code()).isEqualTo(code));
  }

  @Test
  void onlyAServerThatKeepsConditionsSharesFiles() throws Exception {
    assertThat(location(settings()).sharedFiles()).isPresent();
    try (S3Server garage = S3Server.garage(directory.resolve("garage"))) {
      assertThat(location(garage.bucket("north")).sharedFiles()).isEmpty();

      SegmentStore store = location(garage.bucket("north")).open(0);
      write(store, ATTEMPT, new byte[1]);
      store.commit(SNAPSHOT, new byte[] {1});
      assertThat(store.commit(SNAPSHOT, new byte[] {2})).containsExactly(1);
    }
  }

  @Test
  void garageCopiesObjectsToo() throws Exception {
    byte[] content = new byte[1 << 20];
    new SplittableRandom(3).nextBytes(content);
    try (S3Server garage = S3Server.garage(directory.resolve("copying-garage"))) {
      SegmentStore store = location(garage.bucket("north")).open(0);
      write(store, ATTEMPT, content);
      store.prepare(NEWER);

      assertThat(store.link(new SnapshotId("s-gone"), NEWER, FILE, StopSignal.NONE)).isFalse();
      assertThat(store.link(SNAPSHOT, NEWER, FILE, StopSignal.NONE)).isTrue();
      store.delete(SNAPSHOT);

      try (StoredFile file = store.open(NEWER, FILE)) {
        ByteBuffer read = ByteBuffer.allocate(content.length);
        file.read(read, 0);
        assertThat(read.array()).isEqualTo(content);
      }
    }
  }

  @Test
  void aLinkNeedsOneCopyAndTwoSmallReads() throws Exception {
    olderVersion();
    SegmentStore store = open();
    List<String> operations = List.of("CopyObject", "GetObject", "PutObject");
    List<Double> before = operations.stream().map(this::requests).toList();

    store.link(SNAPSHOT, NEWER, FILE, StopSignal.NONE);

    assertThat(operations.stream().map(this::requests))
        .containsExactly(before.get(0) + 1, before.get(1) + 2, before.get(2));
  }

  @Test
  void aMistakeInTheSettingsGivesOneLineAndCreatesNothing() throws Exception {
    Path file = directory.resolve("own-credentials");
    StoreLocation misspelt =
        location(S3Server.bucket(new BucketUrl("imgaes", ""), server.endpoint(), file));

    assertFails(
        () -> misspelt.check(AGENT), FailureCode.STORE_FAILED, "s3.credentials-file must be");
    Files.writeString(file, S3Server.credentials("wrong"));
    assertFails(() -> misspelt.check(AGENT), FailureCode.STORE_FAILED, "refuses the credentials");
    Files.writeString(file, S3Server.credentials(S3Server.SECRET_KEY));
    assertFails(() -> misspelt.check(AGENT), FailureCode.STORE_FAILED, "the bucket does not exist");
    try (S3Client client = server.client()) {
      assertThat(client.listBuckets().buckets()).hasSize(1);
    }
  }

  @Test
  void anEmptiedBucketReportsNothingAsMissingOrDeleted() throws Exception {
    SegmentStore store = open();
    try (BucketClient bucket = new BucketClient(settings(), meters)) {
      bucket.delete(StoreLayout.IDENTITY_FILE);
    }

    for (ThrowingCallable call :
        List.<ThrowingCallable>of(
            store::snapshots,
            () -> store.manifest(SNAPSHOT),
            () -> store.open(SNAPSHOT, FILE),
            () -> store.prepare(SNAPSHOT),
            () -> store.delete(SNAPSHOT))) {
      assertFails(
          call,
          FailureCode.STORE_UNAVAILABLE,
          "has lost its object store.json, or holds another store");
    }
  }

  @Test
  void readsInARowShareRequestsAndOthersFindTheirBytes() throws Exception {
    byte[] content = new byte[4 << 20];
    SplittableRandom random = new SplittableRandom(1);
    random.nextBytes(content);
    SegmentStore store = open();
    write(store, ATTEMPT, content);
    ByteBuffer piece = ByteBuffer.allocate(32 << 10);
    double before = requests("GetObject");

    try (StoredFile file = store.open(SNAPSHOT, FILE)) {
      for (int at = 0; at < content.length; at += piece.capacity()) {
        file.read(piece.clear(), at);
        assertThat(piece.flip()).isEqualTo(ByteBuffer.wrap(content, at, piece.capacity()));
      }
      assertThat(requests("GetObject") - before).isEqualTo(4);
      for (int i = 0, at = 0; i < 40; i++) {
        at = i % 3 == 0 ? random.nextInt(content.length / 2) : at + piece.capacity();
        file.read(piece.clear(), at);
        assertThat(piece.flip()).isEqualTo(ByteBuffer.wrap(content, at, piece.capacity()));
      }
    }
  }

  @Test
  void aSegmentWaitsForScratchSpaceAndLeavesOnlyItsSpareFile() throws Exception {
    SegmentStore store = open();
    store.prepare(SNAPSHOT);
    long limit = settings().scratchBytes();
    StopSignal impatient =
        () -> {
          throw new StoreException(FailureCode.CANCELLED, "it had to wait");
        };

    try (WritableSegmentFile second = store.create(SNAPSHOT, 1, ATTEMPT)) {
      try (WritableSegmentFile first = store.create(SNAPSHOT, 0, ATTEMPT)) {
        first.reserve(limit, impatient);
        assertFails(() -> second.reserve(1, impatient), FailureCode.CANCELLED, "had to wait");
        assertThat(scratch().toFile().list()).containsExactly("spare");
      }
      assertFails(
          () -> second.reserve(limit + 1, impatient), FailureCode.NO_SPACE, "but the limit is");
      second.reserve(limit, impatient);
      second.write(ByteBuffer.allocate(1), 0);
      assertFails(second::complete, FailureCode.CANCELLED, "had to wait");
    }
    assertThat(store.files(SNAPSHOT, 1)).isEmpty();
  }

  @Test
  void aSweepListsOnceAnHourAndDeletesOnlyOldStrays() throws Exception {
    SegmentStore store = open();
    write(store, ATTEMPT, new byte[1]);
    write(store, new AttemptId("a-2"), new byte[1]);
    store.commit(SNAPSHOT, new byte[1]);
    store.prepare(new SnapshotId("s-2"));
    ReferencedFiles named =
        new ReferencedFiles() {
          @Override
          public Set<SegmentFileName> listedIn(byte[] manifest) {
            return Set.of(FILE);
          }

          @Override
          public boolean isManifestVerified(SnapshotId snapshot) {
            return true;
          }
        };
    List<SnapshotId> reported = new ArrayList<>();
    AtomicReference<Instant> now = new AtomicReference<>(Instant.now());
    StoreSweeper sweeper =
        store.sweeper(
            new OrphanFilePolicy(named, reported::addAll, Duration.ofMinutes(10), now::get));
    double before = requests("ListObjectsV2");

    for (int sweep = 0; sweep < 180; sweep++) {
      sweeper.run();
      assertThat(sweeper.measureUsedBytes(false)).contains(3L);
      now.updateAndGet(time -> time.plusSeconds(20));
    }

    assertThat(requests("ListObjectsV2") - before).isEqualTo(1);
    assertThat(reported).containsExactly(new SnapshotId("s-2"));
    assertThat(store.files(SNAPSHOT, 0)).hasSize(2);
    sweeper.run();
    assertThat(store.files(SNAPSHOT, 0)).containsExactly(FILE);

    store.retain(SNAPSHOT, Set.of(FILE));
    assertThat(sweeper.measureUsedBytes(false)).as("after a commit").contains(2L);
    store.delete(SNAPSHOT);
    assertThat(sweeper.measureUsedBytes(false)).as("after a deletion").contains(0L);
    write(open(), ATTEMPT, new byte[9]);
    now.updateAndGet(time -> time.plusSeconds(60));
    assertThat(sweeper.measureUsedBytes(true)).as("after another agent's write").contains(9L);
  }

  @Test
  void partsInAnyOrderShareOneRequestButAScrubReadsTheBucket() throws Exception {
    byte[] content = new byte[(4 << 20) + 7];
    SplittableRandom random = new SplittableRandom(2);
    random.nextBytes(content);
    SegmentStore store = open();
    write(store, ATTEMPT, content);
    double before = requests("GetObject");

    for (int part = 0; part < 100; part++) {
      int at = random.nextInt(content.length);
      ByteBuffer piece = ByteBuffer.allocate(Math.min(300_000, content.length - at));
      try (StoredFile file =
          store.openPart(
              SNAPSHOT, FILE, content.length, new ByteRange(at, (long) at + piece.capacity()))) {
        file.read(piece, at);
      }
      assertThat(piece.flip()).isEqualTo(ByteBuffer.wrap(content, at, piece.capacity()));
    }
    assertThat(requests("GetObject") - before).isEqualTo(1);

    try (BucketClient bucket = new BucketClient(settings(), meters)) {
      bucket.delete(ObjectNames.segment(SNAPSHOT, FILE));
    }
    assertFails(() -> store.open(SNAPSHOT, FILE), FailureCode.SOURCE_CORRUPT, "is missing");
    assertFails(
        () -> store.openPart(SNAPSHOT, FILE, content.length, new ByteRange(0, 1)),
        FailureCode.SOURCE_CORRUPT,
        "is missing");
  }

  @Test
  void buffersLeaveHalfOfTheScratchSpaceAndReturnTheirsWhenIdle() throws Exception {
    SegmentStore store = open();
    write(store, ATTEMPT, new byte[100]);
    AtomicReference<Instant> now = new AtomicReference<>(Instant.EPOCH);
    DiskBufferedObjectCache buffered =
        new DiskBufferedObjectCache(new ScratchSpace(directory, 399, 0), now::get);
    LostObjectDetector.Read<StoredFile> whole = () -> store.open(SNAPSHOT, FILE);

    buffered.open("first", 100, whole).orElseThrow().close();
    buffered.closeIdle();
    assertThat(buffered.open("second", 100, whole)).isEmpty();

    now.set(Instant.EPOCH.plus(DiskBufferedObjectCache.IDLE_TIMEOUT));
    buffered.closeIdle();
    buffered.open("second", 100, whole).orElseThrow().close();
    buffered.evict("");
  }

  @Test
  void aBucketOfAnOlderFormatIsRefusedAlsoWithoutItsMarker() throws Exception {
    BucketSettings settings = server.bucket("older");
    try (BucketClient objects = new BucketClient(settings, meters)) {
      String manifest = "snapshots/s-1/manifest.json";
      objects.write(
          manifest,
          "{\"manifest\":{\"format\":\"sealift-manifest\",\"version\":1,"
              .getBytes(StandardCharsets.UTF_8));

      assertThatThrownBy(() -> location(settings).check(new AgentId("north-1")))
          .hasMessageStartingWith("the store %s has an older data format", settings.url());
      assertThat(objects.names("")).containsExactly(manifest);
    }
  }

  @Test
  void aLifecycleRuleThatWouldDeleteTheStoreIsRefusedAtTheStart() throws Exception {
    LifecycleRule rule =
        LifecycleRule.builder()
            .id("tidy-up")
            .status(ExpirationStatus.ENABLED)
            .filter(filter -> filter.prefix(settings().url().key("")))
            .expiration(expiry -> expiry.days(30))
            .build();
    try (S3Client client = server.client()) {
      client.putBucketLifecycleConfiguration(request ->
          request.bucket(S3Server.BUCKET).lifecycleConfiguration(all -> all.rules(rule)));
    }

    assertFails(
        () -> location(settings()).check(AGENT),
        FailureCode.STORE_FAILED,
        "its lifecycle rule \"tidy-up\" would delete images and keys");
  }
}
