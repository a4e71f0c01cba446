package io.sealift.client.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.blocks.disk.BlockHashes;
import io.sealift.blocks.disk.BlockSet;
import io.sealift.blocks.disk.Disk;
import io.sealift.blocks.disk.FileDisk;
import io.sealift.blocks.disk.SegmentWriter;
import io.sealift.blocks.disk.VerifiedBlockBuffer;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotGeometry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("gate")
class RemoteDiskTest {
  private static final int BLOCK = 512 << 10;
  private static final int SIZE = 40 * BLOCK + 777;
  private static final SnapshotGeometry GEOMETRY = new SnapshotGeometry(SIZE, BLOCK, 16L * BLOCK);

  private final byte[] content = new byte[SIZE];
  private final Disk stored =
      new FileDisk(
          new FileDisk.SparseFile() {
            @Override
            public long sizeBytes() {
              return SIZE;
            }

            @Override
            public void read(long position, byte[] into, int offset, int length) {
              System.arraycopy(content, (int) position, into, offset, length);
            }
          },
          GEOMETRY);
  private final List<Long> fetched = new CopyOnWriteArrayList<>();
  private final List<BlockHashes> hashes = new ArrayList<>();
  private final List<RemoteDisk> opened = new ArrayList<>();
  private volatile LongPredicate fails = block -> false;
  private volatile boolean isDamage;

  private final BlockSource source =
      new BlockSource() {
        @Override
        public void awaitPermission() {}

        @Override
        public void fetch(BlockSet blocks, SegmentWriter writer) throws IOException {
          for (int block : blocks.numbers()) {
            long number = GEOMETRY.firstBlock(blocks.segment()) + block;
            if (fails.test(number)) {
              throw new IOException("block " + number);
            }
            fetched.add(number);
            try (VerifiedBlockBuffer buffer = new VerifiedBlockBuffer(BLOCK)) {
              buffer.load(
                  hashes.get(blocks.segment()),
                  block,
                  plain -> stored.read(blocks.segment(), block, plain));
              writer.write(buffer);
            } catch (FailureException e) {
              throw new AssertionError(e);
            }
          }
        }

        @Override
        public void recover(IOException problem, int tries) throws FailureException {
          if (isDamage) {
            throw new FailureException(
                FailureCode.SOURCE_CORRUPT, String.valueOf(problem.getMessage()));
          }
        }
      };

  /** Blocks 10 to 12 are a hole. */
  private RemoteDisk open(int cachedBlocks) throws FailureException {
    new Random(1).nextBytes(content);
    Arrays.fill(content, 10 * BLOCK, 13 * BLOCK, (byte) 0);
    hashes.addAll(List.of(stored.hashes(0), stored.hashes(1), stored.hashes(2)));
    opened.add(
        new RemoteDisk(
            GEOMETRY,
            List.of(stored.dataBlocks(0), stored.dataBlocks(1), stored.dataBlocks(2)),
            source,
            new BlockCache((long) cachedBlocks * BLOCK)));
    return opened.get(0);
  }

  @AfterEach
  void close() {
    opened.forEach(RemoteDisk::close);
  }

  private void assertReads(RemoteDisk disk, int position, int length) {
    byte[] read = new byte[length];
    Arrays.fill(read, (byte) 1);
    assertThatCode(() -> disk.read(position, read, 0, length)).doesNotThrowAnyException();
    assertThat(Arrays.mismatch(read, 0, length, content, position, position + length))
        .isEqualTo(-1);
  }

  private static void inFourThreads(IntConsumer reader) {
    IntStream.range(0, 4)
        .mapToObj(seed ->
            CompletableFuture.runAsync(() -> reader.accept(seed), task -> new Thread(task).start()))
        .toList()
        .forEach(CompletableFuture::join);
  }

  @Test
  void aHoleIsKnownAndCostsNoRequest() throws Exception {
    RemoteDisk disk = open(64);
    assertReads(disk, 10 * BLOCK, 3 * BLOCK);
    assertThat(fetched).isEmpty();
    assertThat(List.of(disk.endOfData(5), disk.nextData(10L * BLOCK), disk.endOfData(13L * BLOCK)))
        .containsExactly(10L * BLOCK, 13L * BLOCK, (long) SIZE);
  }

  @Test
  void readersShareEachBlock() throws Exception {
    RemoteDisk disk = open(64);
    inFourThreads(seed -> assertReads(disk, 0, SIZE));
    assertThat(fetched).hasSize(38).doesNotHaveDuplicates();
  }

  @Test
  void aSmallCacheAndBrokenConnectionsChangeNoByte() throws Exception {
    RemoteDisk disk = open(12);
    AtomicInteger tries = new AtomicInteger();
    fails = block -> tries.incrementAndGet() % 5 == 0;
    inFourThreads(seed ->
        new Random(seed)
            .ints(100, 0, SIZE)
            .forEach(
                position -> assertReads(disk, position, Math.min(SIZE - position, BLOCK + 9))));
  }

  @Test
  void aDamagedBlockFailsAndItsNeighboursDoNot() throws Exception {
    RemoteDisk disk = open(64);
    isDamage = true;
    fails = block -> block == 3;
    assertReads(disk, 0, 3 * BLOCK);
    assertReads(disk, 4 * BLOCK, 4 * BLOCK);
    assertThatThrownBy(() -> disk.read(3L * BLOCK, new byte[1], 0, 1)).hasMessage("block 3");
  }

  @Test
  void forgottenBlocksAreFetchedAgain() throws Exception {
    RemoteDisk disk = open(64);
    assertReads(disk, SIZE - 1, 1);
    disk.invalidateCache();
    assertReads(disk, SIZE - 1, 1);
    assertThat(fetched).containsExactly(40L, 40L);
  }
}
