package io.sealift.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.sealift.model.CopyJobId;
import io.sealift.model.KeyReference;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.DirectiveMessage.JobDirectives;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.ReportMessage.SegmentSealed;
import io.sealift.protocol.message.SegmentReceipt;
import io.sealift.protocol.message.SourceSnapshot;
import io.sealift.protocol.message.TargetDirective;
import io.sealift.protocol.message.TransferMode;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Copies of a disk to a region that has an older version of it. */
@Tag("gate")
class DeltaCopyTest {
  private static final int SEEDS = 5;
  private static final int BLOCK = 4096;
  private static final int SEGMENT = 16 * BLOCK;
  private static final int HEAD = 144 + 16 * 52;
  private static final SnapshotId OLD = new SnapshotId("s-old");
  private static final SnapshotId COPY = new SnapshotId("s-copy");

  @TempDir Path directory;
  private FakeCoordinator cluster;

  /** The bytes that all copies of a test have received. */
  private long sent;

  @BeforeEach
  void start() throws Exception {
    cluster = new FakeCoordinator(directory);
    cluster.base = Optional.of(OLD);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  /** How the new version of a disk differs from the old one. */
  private enum Change {
    NOTHING {
      @Override
      byte[] apply(byte[] old, Random random) {
        return old;
      }
    },
    SOME_BLOCKS {
      @Override
      byte[] apply(byte[] old, Random random) {
        byte[] changed = old.clone();
        for (int i = 0; i < 12; i++) {
          changed[random.nextInt(changed.length)] ^= 1;
        }
        return changed;
      }
    },
    SHIFTED {
      @Override
      byte[] apply(byte[] old, Random random) {
        byte[] changed = new byte[old.length];
        System.arraycopy(old, 0, changed, 100, old.length - 100);
        return changed;
      }
    },
    ZEROED {
      @Override
      byte[] apply(byte[] old, Random random) {
        byte[] changed = old.clone();
        int from = random.nextInt(changed.length);
        Arrays.fill(changed, from, Math.min(changed.length, from + SEGMENT), (byte) 0);
        return changed;
      }
    },
    CUT {
      @Override
      byte[] apply(byte[] old, Random random) {
        return Arrays.copyOf(old, 1 + random.nextInt(old.length));
      }
    },
    GROWN {
      @Override
      byte[] apply(byte[] old, Random random) {
        byte[] changed = Arrays.copyOf(old, old.length + 1 + random.nextInt(SEGMENT));
        changed[changed.length - 1] = 1;
        return changed;
      }
    },
    SHUFFLED {
      @Override
      byte[] apply(byte[] old, Random random) {
        byte[] changed = old.clone();
        for (int i = 0; i < 20; i++) {
          int one = random.nextInt(old.length / BLOCK) * BLOCK;
          System.arraycopy(old, random.nextInt(old.length / BLOCK) * BLOCK, changed, one, BLOCK);
        }
        return changed;
      }
    },
    EMPTY {
      @Override
      byte[] apply(byte[] old, Random random) {
        return new byte[old.length];
      }
    },
    NEW {
      @Override
      byte[] apply(byte[] old, Random random) {
        return disk(random);
      }
    };

    abstract byte[] apply(byte[] old, Random random);
  }

  /** Two segments and a half, some blocks of them zero; the last block is short. */
  private static byte[] disk(Random random) {
    byte[] bytes = new byte[2 * SEGMENT + SEGMENT / 2 + 100];
    random.nextBytes(bytes);
    for (int i = 0; i < 10; i++) {
      int from = random.nextInt(bytes.length / BLOCK) * BLOCK;
      Arrays.fill(bytes, from, from + BLOCK, (byte) 0);
    }
    return bytes;
  }

  private static SnapshotGeometry geometry(byte[] disk) {
    return new SnapshotGeometry(disk.length, BLOCK, SEGMENT);
  }

  private SourceSnapshot imported(String id, byte[] disk) throws Exception {
    return cluster.imported(cluster.north, id, geometry(disk), disk);
  }

  private static List<SegmentSealed> segments(TestRegion region, SnapshotId snapshot) {
    return region.reporter.published(SegmentSealed.class).stream()
        .filter(segment -> segment.snapshotId().equals(snapshot))
        .toList();
  }

  /** Copies the snapshot from north to south, and returns how many bytes crossed. */
  private long transferred(SourceSnapshot source, SnapshotId copy) throws Exception {
    List<SegmentReceipt> receipts =
        segments(cluster.north, source.snapshotId()).stream().map(SegmentSealed::receipt).toList();
    cluster.copied(cluster.south, KeyReference.SERVICE, cluster.copyPlan(copy, source), receipts);
    long transferred =
        segments(cluster.south, copy).stream().mapToLong(SegmentSealed::transferredBytes).sum();
    sent += transferred;
    // The answers of a fingerprint exchange cross in the other direction.
    if (cluster.transfer == TransferMode.PLAIN || cluster.baseAtSource.isPresent()) {
      cluster.north.awaitSent(sent);
    }
    return transferred;
  }

  private void assertEqual(SnapshotId copy, byte[] disk) throws Exception {
    assertThat(cluster.exported(cluster.south, copy, geometry(disk)))
        .as("%s", copy)
        .isEqualTo(disk);
  }

  /** Counts the bytes of the blocks that are neither zero nor equal in both versions. */
  private static long changedBytes(byte[] old, byte[] disk) {
    long changed = 0;
    for (int from = 0; from < disk.length; from += BLOCK) {
      int to = Math.min(disk.length, from + BLOCK);
      boolean sameLength = Math.min(old.length, from + BLOCK) == to;
      if (!isZero(disk, from, to)
          && !(sameLength && Arrays.equals(disk, from, to, old, from, to))) {
        changed += to - from;
      }
    }
    return changed;
  }

  /** Counts the bytes of the pages that the old version has at no place. Each block is a page. */
  private static long newBytes(byte[] old, byte[] disk) {
    Set<ByteBuffer> known = new HashSet<>();
    for (int from = 0; from < old.length; from += BLOCK) {
      known.add(ByteBuffer.wrap(old, from, Math.min(BLOCK, old.length - from)));
    }
    long bytes = 0;
    for (int from = 0; from < disk.length; from += BLOCK) {
      int to = Math.min(disk.length, from + BLOCK);
      if (!isZero(disk, from, to) && !known.contains(ByteBuffer.wrap(disk, from, to - from))) {
        bytes += to - from;
      }
    }
    return bytes;
  }

  private static boolean isZero(byte[] disk, int from, int to) {
    return Arrays.equals(disk, from, to, new byte[to - from], 0, to - from);
  }

  /** Starting a cluster takes longer than a copy, so each way of copying has one for all seeds. */
  @ParameterizedTest
  @CsvSource({"PLAIN, 0, false", "PLAIN, 5, true", "COMPACT, 10, false", "COMPACT, 15, true"})
  void onlyChangesCrossAndTheCopyNeedsNoOlderVersion(
      TransferMode transfer, long firstSeed, boolean sourceHasIt) throws Exception {
    cluster.transfer = transfer;
    for (long seed = firstSeed; seed < firstSeed + SEEDS; seed++) {
      onlyChangesCross(seed, sourceHasIt);
    }
    assertThat(cluster.south.seconds("compare")).isPositive();
    assertThat(cluster.south.seconds("limit")).isZero();
  }

  private void onlyChangesCross(long seed, boolean sourceHasIt) throws Exception {
    Random random = new Random(seed);
    byte[] old = disk(random);
    SnapshotId older = new SnapshotId("s-old" + seed);
    cluster.base = Optional.of(older);
    cluster.imported(cluster.south, older.value(), geometry(old), old);
    if (sourceHasIt) {
      cluster.baseAtSource = Optional.of(imported("s-kept" + seed, old).snapshotId());
    }
    Map<SnapshotId, byte[]> copies = new HashMap<>();
    for (Change change : Change.values()) {
      byte[] disk = change.apply(old, random);
      String name = "%dx%d".formatted(seed, copies.size());
      SourceSnapshot source = imported("s-new" + name, disk);
      SnapshotId copy = new SnapshotId("s-copy" + name);

      long transferred = transferred(source, copy);

      long segments = segments(cluster.north, source.snapshotId()).size();
      if (cluster.transfer == TransferMode.PLAIN) {
        assertThat(transferred)
            .as("seed %d, %s", seed, change)
            .isLessThanOrEqualTo(changedBytes(old, disk) + segments * HEAD);
      } else {
        // Each segment has two heads, the prints of 16 pages, and a window with padding.
        assertThat(transferred)
            .as("seed %d, %s", seed, change)
            .isLessThanOrEqualTo(
                newBytes(old, disk) + segments * (2 * BLOCK + 16 * Long.BYTES + 100));
      }
      copies.put(copy, disk);
    }

    cluster.south.services.store().delete(older);

    for (Map.Entry<SnapshotId, byte[]> copy : copies.entrySet()) {
      assertEqual(copy.getKey(), copy.getValue());
    }
  }

  @Test
  void aDamagedOlderVersionCostsOnlyATransfer() throws Exception {
    byte[] disk = disk(new Random(1));
    cluster.imported(cluster.south, OLD.value(), geometry(disk), disk);
    SegmentReceipt receipt = segments(cluster.south, OLD).get(1).receipt();
    SealedCopyTest.flip(
        FakeCoordinator.file(cluster.south, OLD, receipt.segment(), receipt.attempt()), HEAD + 1);

    assertThat(transferred(imported("s-new", disk), COPY)).isBetween((long) BLOCK, (long) SEGMENT);
    assertEqual(COPY, disk);
  }

  /** At this rate, a second read from the link would take an hour. */
  @Test
  void theRateLimitCountsNoBytesOfTheOlderVersion() throws Exception {
    byte[] disk = new byte[SEGMENT];
    new Random(1).nextBytes(disk);
    cluster.imported(cluster.south, OLD.value(), geometry(disk), disk);
    SourceSnapshot source = imported("s-new", disk);
    TargetDirective slow = new TargetDirective(TargetDirective.State.RUN, Optional.of(1L));
    cluster
        .south
        .services
        .directives()
        .apply(new JobDirectives(new CopyJobId("j-1"), Map.of(cluster.south.region, slow)));

    assertTimeoutPreemptively(
        Duration.ofSeconds(20), () -> assertThat(transferred(source, COPY)).isZero());
  }

  /** The lists of both last segments are equal, but their files have heads of other lengths. */
  @Test
  void aDiskThatHasGrownByZerosIsCopiedRight() throws Exception {
    byte[] old = new byte[2 * BLOCK];
    new Random(1).nextBytes(old);
    cluster.imported(cluster.south, OLD.value(), geometry(old), old);
    byte[] disk = Arrays.copyOf(old, 5 * BLOCK);

    assertThat(transferred(imported("s-new", disk), COPY)).isLessThan(BLOCK);
    assertEqual(COPY, disk);
  }

  @Test
  void aDeletedOlderVersionCostsOnlyATransfer() throws Exception {
    byte[] disk = disk(new Random(1));

    assertThat(transferred(imported("s-new", disk), COPY)).isGreaterThan(disk.length / 2);
    assertEqual(COPY, disk);
  }

  private byte[] withOneBadBlockInTheOlderVersion() throws Exception {
    byte[] disk = disk(new Random(5));
    cluster.imported(cluster.south, OLD.value(), geometry(disk), disk);
    SealedCopyTest.flip(
        FakeCoordinator.file(
            cluster.south, OLD, 1, cluster.south.services.store().files(OLD, 1).get(0).attempt()),
        HEAD + 10);
    return disk;
  }

  @Test
  void aCopyThatMeetsDamageInItsOlderVersionHasItChecked() throws Exception {
    byte[] disk = withOneBadBlockInTheOlderVersion();

    transferred(imported("s-new", disk), COPY);

    assertThat(cluster.south.reporter.hints(ReportMessage.DamageSuspected.class))
        .singleElement()
        .matches(suspicion -> suspicion.snapshotId().equals(OLD) && suspicion.segment() == 1);
  }

  @Test
  void aRepairTransfersOnlyTheDamagedBlock() throws Exception {
    byte[] disk = withOneBadBlockInTheOlderVersion();

    long bytes = transferred(imported("s-new", disk), COPY);

    assertThat(bytes).as("one head and one block").isEqualTo(HEAD + BLOCK);
    assertEqual(COPY, disk);
  }
}
