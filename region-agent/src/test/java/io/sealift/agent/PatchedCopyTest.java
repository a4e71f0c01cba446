package io.sealift.agent;

import static io.sealift.agent.FakeCoordinator.expect;
import static io.sealift.agent.TwoVersions.BLOCK;
import static io.sealift.agent.TwoVersions.KEPT;
import static io.sealift.agent.TwoVersions.NEW;
import static io.sealift.agent.TwoVersions.OLD;
import static io.sealift.agent.TwoVersions.SMALL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.sealift.agent.envelope.DataKey;
import io.sealift.agent.kms.EncryptionContext;
import io.sealift.agent.kms.GeneratedDataKey;
import io.sealift.agent.kms.KeyAuditContext;
import io.sealift.agent.kms.KeyWrapper;
import io.sealift.agent.kms.Kms;
import io.sealift.agent.kms.KmsException;
import io.sealift.agent.patch.PatchService;
import io.sealift.agent.snapshot.CommittedSnapshots;
import io.sealift.agent.snapshot.PatchKind;
import io.sealift.agent.snapshot.SiteCaches;
import io.sealift.agent.store.SegmentStore;
import io.sealift.blocks.patch.PatchBufferPool;
import io.sealift.model.AccountId;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.KeyReference;
import io.sealift.protocol.message.DirectiveMessage.JobDirectives;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.ReportMessage.AttemptFailed;
import io.sealift.protocol.message.ReportMessage.SegmentSealed;
import io.sealift.protocol.message.SegmentReceipt;
import io.sealift.protocol.message.TargetDirective;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.message.TransferMode;
import io.sealift.protocol.message.WrappedKey;
import io.sealift.protocol.ticket.TransferTicket;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.schedule.SystemRuntime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Copies whose changed blocks come as a patch: who makes it, and what a site does without one. */
@Tag("gate")
class PatchedCopyTest extends WithTwoVersions {
  private static final long LITTLE = SMALL.sizeBytes() / 50;

  @Test
  void aPatchIsComputedOnceAndEachSiteGetsItBySendfile() throws Exception {
    start(SMALL, TwoVersions::touched);

    long first = versions.copyTo(cluster.south);
    long second = versions.copyTo(versions.west(versions.older));

    assertThat(cluster.north.patchedSegments()).isEqualTo(3);
    assertThat(second)
        .isEqualTo(first)
        .isEqualTo(
            cluster.north.spareFiles("patch.").stream()
                .mapToLong(file -> file.toFile().length())
                .sum());
    cluster.north.awaitSent(first + second);
    assertThat(cluster.north.bytes("patch")).isGreaterThan((double) first);
    assertThat(cluster.south.spareFiles("")).isEmpty();
  }

  @Test
  void sitesThatAskAtOnceShareTheWork() throws Exception {
    start(SMALL, TwoVersions::touched);
    Map<TestRegion, TwoVersions.Copy> copies = new HashMap<>();
    List<Callable<ReportMessage>> attempts = new ArrayList<>();
    for (TestRegion site : List.of(cluster.south, versions.west(versions.older))) {
      TwoVersions.Copy copy = versions.prepare(site, versions.source);
      copies.put(site, copy);
      for (int segment = 0; segment < 3; segment++) {
        TaskMessage task = versions.task(site, copy, segment);
        attempts.add(() -> site.run(task));
      }
    }

    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      for (var attempt : threads.invokeAll(attempts)) {
        expect(attempt.get(), SegmentSealed.class);
      }
    } finally {
      threads.shutdownNow();
    }

    for (Map.Entry<TestRegion, TwoVersions.Copy> copy : copies.entrySet()) {
      versions.commit(copy.getKey(), copy.getValue());
    }
    assertThat(cluster.north.patchedSegments()).isEqualTo(3);
  }

  /** No page of the newer version is in the older one, at any offset. */
  @Test
  void aFileThatHasMovedAndChangedSlightlyCostsLittle() throws Exception {
    start(SMALL, disk -> TwoVersions.touched(TwoVersions.moved(disk, 5 * BLOCK + 100)));

    assertThat(versions.copyTo(cluster.south)).isLessThan(SMALL.sizeBytes() / 20);
  }

  /** A new build of an image has most of its files, but at other places. */
  @Test
  void pagesThatMovedAreNotSentAgainUnlessTheyAreDamaged() throws Exception {
    start(SMALL, disk -> TwoVersions.moved(disk, 150 * 4096));
    assertThat(versions.copyTo(cluster.south)).isLessThan(LITTLE);

    SealedCopyTest.flip(TwoVersions.file(cluster.south, OLD, 2), 70_000);

    assertThat(versions.copyTo(cluster.south)).isBetween((long) BLOCK, 2 * BLOCK + LITTLE);
  }

  @Test
  void aHubPassesThePatchOnWithoutComputingIt() throws Exception {
    start(SMALL, TwoVersions::touched);
    TestRegion west = versions.west(versions.older);
    cluster.isPassedOn = true;
    TwoVersions.Copy atHub = versions.prepare(cluster.south, versions.source);
    long toHub = versions.finish(cluster.south, atHub);
    cluster.isPassedOn = false;
    cluster.baseAtSource = Optional.of(OLD);

    long toSite = versions.finish(west, versions.prepare(west, atHub.in(cluster.south)));

    assertThat(toSite).isEqualTo(toHub).isLessThan(LITTLE);
    assertThat(cluster.south.patchedSegments()).isZero();
    cluster.south.awaitSent(toSite);
  }

  @Test
  void aSourceWithoutTheOlderVersionUsesTheSitesFingerprints() throws Exception {
    start(SMALL, disk -> TwoVersions.moved(disk, 150 * 4096));
    cluster.north.services.store().delete(KEPT);
    cluster.baseAtSource = Optional.empty();

    assertThat(versions.copyTo(cluster.south)).isLessThan(LITTLE);
    assertThat(versions.requestsOfCopy()).containsExactly("surveyed-patches");
    assertThat(cluster.north.patchedSegments()).isEqualTo(3);
  }

  @Test
  void aSourceThatMayNotReadTheOlderVersionUsesOnlyItsWholePages() throws Exception {
    start(SMALL, disk -> TwoVersions.moved(disk, 100));
    assertThat(versions.copyTo(cluster.south)).isLessThan(LITTLE);

    cluster.baseAtSource = Optional.empty();

    assertThat(versions.copyTo(cluster.south)).isGreaterThan(SMALL.sizeBytes());
  }

  @Test
  void aSourceThatHasLostTheOlderVersionMeanwhileUsesTheSitesFingerprints() throws Exception {
    start(SMALL, disk -> TwoVersions.moved(disk, 100));
    // The source then has the older version's manifest in its cache.
    versions.copyTo(cluster.south);
    cluster.north.services.store().delete(KEPT);

    assertThat(versions.requestsOfCopy()).containsExactly("patches", "surveyed-patches");
  }

  @Test
  void aSourceThatCannotStoreAPatchSendsItsBlocksUnchanged() throws Exception {
    start(SMALL, TwoVersions::touched);
    Path spare = cluster.north.services.store().cache().directory();
    Directories.delete(spare);
    Files.createFile(spare);

    assertThat(versions.requestsOfCopy())
        .containsExactly("patches", "surveyed-patches", "segments");
    assertThat(cluster.north.bytes("patch")).isZero();
  }

  @Test
  void aCopyWithARateLimitUsesAPatch() throws Exception {
    start(SMALL, TwoVersions::touched);
    cluster.transfer = TransferMode.AUTO;
    TargetDirective limited =
        new TargetDirective(TargetDirective.State.RUN, Optional.of(10_000_000L));
    cluster
        .south
        .services
        .directives()
        .apply(new JobDirectives(cluster.job, Map.of(cluster.south.region, limited)));

    assertThat(versions.requestsOfCopy()).containsExactly("patches");
  }

  @ParameterizedTest
  @ValueSource(strings = {"PLAIN", "FULL"})
  void aUserCanRefusePatches(TransferMode transfer) throws Exception {
    start(SMALL, TwoVersions::touched);
    cluster.transfer = transfer;

    assertThat(versions.requestsOfCopy()).containsExactly("segments");
  }

  @Test
  void aFirstCopyUsesNoPatchAndIsSentAsItIsStored() throws Exception {
    start(SMALL, disk -> TestDisk.words(disk.length, 5));
    cluster.base = Optional.empty();

    assertThat(versions.copyTo(cluster.south))
        .isLessThan(SMALL.sizeBytes() / 2)
        .isLessThanOrEqualTo(
            TwoVersions.receipts(cluster.north, NEW).stream()
                .mapToLong(SegmentReceipt::storedBytes)
                .sum());
    assertThat(cluster.north.patchedSegments()).isZero();
  }

  @Test
  void aRepairUsesNoPatch() throws Exception {
    start(SMALL, disk -> disk);
    SealedCopyTest.flip(TwoVersions.file(cluster.south, OLD, 1), 70_000);

    assertThat(versions.requestsOfCopy()).containsExactly("segments");
  }

  @Test
  void aBlockThatIsBadAtTheSourceIsNamed() throws Exception {
    start(SMALL, TwoVersions::touched);
    SealedCopyTest.flip(TwoVersions.file(cluster.north, NEW, 0), 70_000);
    TwoVersions.Copy copy = versions.prepare(cluster.south, versions.source);

    AttemptFailed failed =
        expect(cluster.south.run(versions.task(cluster.south, copy, 0)), AttemptFailed.class);

    assertThat(failed.code()).isEqualTo(FailureCode.SOURCE_CORRUPT);
    assertThat(failed.reason().text()).startsWith("block 1 of segment 0 of snapshot s-new");
    assertThat(
            expect(cluster.south.run(versions.task(cluster.south, copy, 1)), SegmentSealed.class)
                .transferredBytes())
        .as("the other segments keep their patches")
        .isLessThan(LITTLE);
  }

  @Test
  @Timeout(60)
  void aPatchComputationThatHangsIsAbandoned() throws Exception {
    start(SMALL, TwoVersions::touched);
    CountDownLatch hangs = new CountDownLatch(1);
    Semaphore returns = new Semaphore(0);
    TransferTicket.Pull ticket = ticket();
    Duration limit = Duration.ofSeconds(2);

    try (PatchService patches =
        patchesWith(() -> {
          hangs.countDown();
          returns.acquireUninterruptibly();
        })) {
      CompletableFuture<Path> waiting = patches.get(ticket, PatchKind.SHARED, 0);
      hangs.await();
      patches.checkForHangs(limit);
      assertThat(waiting).isNotDone();
      patches.checkForHangs(limit);

      for (CompletableFuture<Path> site :
          List.of(waiting, patches.get(ticket, PatchKind.SHARED, 1))) {
        assertThatThrownBy(() -> site.get(0, TimeUnit.SECONDS))
            .cause()
            .hasMessageContaining("does not return")
            .isInstanceOfSatisfying(
                FailureException.class,
                e -> assertThat(e.code()).isEqualTo(FailureCode.UNSUPPORTED));
      }
    } finally {
      returns.release(Integer.MAX_VALUE);
    }
  }

  @Test
  void anErrorInThePatchComputationReachesTheWaitingSite() throws Exception {
    start(SMALL, TwoVersions::touched);

    try (PatchService patches =
        patchesWith(() -> {
          throw new OutOfMemoryError("provoked");
        })) {
      assertThatThrownBy(() -> patches.get(ticket(), PatchKind.SHARED, 0).get(1, TimeUnit.MINUTES))
          .hasRootCauseMessage("provoked")
          .cause()
          .isInstanceOfSatisfying(
              FailureException.class, e -> assertThat(e.code()).isEqualTo(FailureCode.INTERNAL));
    }
  }

  private TransferTicket.Pull ticket() {
    var older = Optional.of(new TransferTicket.PatchBase(OLD, Optional.of(KEPT)));
    return new TransferTicket.Pull(
        cluster.job,
        cluster.north.region,
        cluster.south.region,
        NEW,
        0,
        3,
        older,
        Instant.MAX,
        false);
  }

  private PatchService patchesWith(Runnable fault) {
    TestRegion north = cluster.north;
    SegmentStore store = north.services.store();
    return new PatchService(
        SystemRuntime.INSTANCE,
        new CommittedSnapshots(
            SystemRuntime.INSTANCE,
            north.region,
            store,
            new FaultyKeys(north.kms, fault),
            (snapshot, segment) -> {}),
        new SiteCaches(store.cache(), Optional::empty),
        new PatchBufferPool(SystemRuntime.INSTANCE, 64 << 20),
        16 << 20,
        new SimpleMeterRegistry());
  }

  /** Injects a fault into each thread that makes a patch, when it unwraps a key. */
  private record FaultyKeys(Kms kms, Runnable fault) implements KeyWrapper {
    @Override
    public KeyWrapper on(KeyAuditContext auditContext) {
      return this;
    }

    @Override
    public GeneratedDataKey generateDataKey(
        KeyReference key, AccountId caller, EncryptionContext context) throws KmsException {
      return kms.generateDataKey(key, caller, context);
    }

    @Override
    public DataKey unwrap(WrappedKey wrapped, EncryptionContext context) throws KmsException {
      if (Thread.currentThread().getName().startsWith("patch-")) {
        fault.run();
      }
      return kms.unwrap(wrapped, context);
    }
  }
}
