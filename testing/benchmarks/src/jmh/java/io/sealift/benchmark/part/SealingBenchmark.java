package io.sealift.benchmark.part;

import io.sealift.agent.envelope.DataKey;
import io.sealift.agent.envelope.EnvelopeException;
import io.sealift.agent.envelope.SealContext;
import io.sealift.agent.envelope.SegmentDecryptor;
import io.sealift.agent.envelope.SegmentEncryptor;
import io.sealift.agent.envelope.SegmentHead;
import io.sealift.blocks.disk.BlockHashes;
import io.sealift.blocks.disk.BlockSet;
import io.sealift.model.AttemptId;
import io.sealift.model.SealId;
import io.sealift.model.SnapshotGeometry;
import io.sealift.security.cipher.BlockHash;
import java.security.SecureRandom;
import java.util.BitSet;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/** Measures sealing and opening of 512 KiB blocks, and the head of a 64 MiB segment. */
@State(Scope.Thread)
@BenchmarkMode(Mode.Throughput)
@Fork(1)
@Warmup(iterations = 3, time = 2)
@Measurement(iterations = 5, time = 2)
public class SealingBenchmark {
  private static final int BLOCK = 512 << 10;
  private static final int BLOCKS = 128;
  private final SnapshotGeometry geometry =
      new SnapshotGeometry((long) BLOCK * BLOCKS, BLOCK, BLOCK * BLOCKS);
  private final SealContext content = new SealContext(new SealId(SealId.PREFIX + "jmh"), geometry);
  private final SecureRandom random = new SecureRandom();
  private final DataKey key = DataKey.generate(random);
  private final byte[] plain = new byte[BLOCK];
  private final byte[] sealed = new byte[BLOCK];
  private final BlockHashes hashes = hashes();
  private byte[] head = new byte[0];

  /** Seals a segment to open later. */
  @Setup
  public void prepare() {
    head = sealSegment();
  }

  /** Blocks per second. */
  @Benchmark
  @OperationsPerInvocation(BLOCKS)
  public byte[] seal() {
    return sealSegment();
  }

  /** Blocks per second; always the segment's last block. */
  @Benchmark
  @OperationsPerInvocation(BLOCKS)
  public int open() throws EnvelopeException {
    try (SegmentDecryptor opener = new SegmentDecryptor(key, content, 0, head, Optional.empty())) {
      int length = 0;
      for (int block = 0; block < BLOCKS; block++) {
        length += opener.open(BLOCKS - 1, sealed, plain);
      }
      return length;
    }
  }

  /** Heads per second, decrypted and parsed. */
  @Benchmark
  public SegmentHead segmentHead() throws EnvelopeException {
    try (SegmentDecryptor opener = new SegmentDecryptor(key, content, 0, head, Optional.empty())) {
      return opener.head();
    }
  }

  /** A sealer copies the hashes and does not check them. */
  private BlockHashes hashes() {
    BitSet all = new BitSet();
    all.set(0, BLOCKS);
    return new BlockHashes(new BlockSet(geometry, 0, all), new byte[BLOCKS * BlockHash.LENGTH]);
  }

  private byte[] sealSegment() {
    byte[] salt = new byte[32];
    random.nextBytes(salt);
    try (SegmentEncryptor sealer =
        new SegmentEncryptor(key, content, hashes, salt, Optional.empty())) {
      for (int block = 0; block < BLOCKS; block++) {
        sealer.seal(block, plain, BLOCK, sealed);
      }
      return sealer.finish(new AttemptId(AttemptId.PREFIX + "jmh")).head();
    }
  }
}
