package io.sealift.agent.snapshot;

import io.sealift.agent.TestDisk;
import io.sealift.agent.attempt.StageTimer;
import io.sealift.agent.envelope.DataKey;
import io.sealift.agent.envelope.SealContext;
import io.sealift.agent.envelope.SegmentEncryptor;
import io.sealift.agent.store.WritableSegmentFile;
import io.sealift.blocks.disk.BlockCompression;
import io.sealift.blocks.disk.BlockHashes;
import io.sealift.blocks.disk.VerifiedBlockBuffer;
import io.sealift.model.AttemptId;
import io.sealift.model.FailureException;
import io.sealift.model.SealId;
import io.sealift.model.SnapshotGeometry;
import io.sealift.runtime.schedule.SystemRuntime;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A segment with blocks of all kinds, which reach a {@link EncryptingSegmentWriter} in a random
 * order.
 */
public final class ShuffledSegment {
  private static final int BLOCK = 4096;
  private static final SnapshotGeometry GEOMETRY =
      new SnapshotGeometry(20 * BLOCK + 100, BLOCK, 32 * BLOCK);

  private final Random random;
  private final TestDisk disk;
  private final BlockHashes hashes;

  public ShuffledSegment(long seed) {
    random = new Random(seed * 7919);
    byte[] bytes = new byte[(int) GEOMETRY.sizeBytes()];
    random.nextBytes(bytes);
    for (int start = 0; start + BLOCK < bytes.length; start += BLOCK) {
      int kept = List.of(0, BLOCK, 1 + random.nextInt(BLOCK)).get(random.nextInt(3));
      Arrays.fill(bytes, start + kept, start + BLOCK, (byte) 0);
    }
    disk = new TestDisk(GEOMETRY, bytes);
    hashes = disk.hashes(0);
  }

  /** Always has the same key and salt, so that files can be compared. */
  private SegmentEncryptor sealer() {
    try (DataKey key = DataKey.takeOwnershipOf(new byte[32])) {
      return new SegmentEncryptor(
          key,
          new SealContext(new SealId("c-1"), GEOMETRY),
          hashes,
          new byte[32],
          Optional.empty());
    }
  }

  public void write(WritableSegmentFile file, AttemptId attempt) throws FailureException {
    List<Integer> order =
        new ArrayList<>(Arrays.stream(hashes.blocks().numbers()).boxed().toList());
    Collections.shuffle(order, random);
    try (EncryptingSegmentWriter writer =
            new EncryptingSegmentWriter(
                hashes,
                true,
                sealer(),
                file,
                StageTimer.unreported(SystemRuntime.INSTANCE),
                new AtomicLong());
        VerifiedBlockBuffer buffer = new VerifiedBlockBuffer(BLOCK)) {
      for (int block : order) {
        byte[] frame = random.nextBoolean() ? disk.block(0, block) : frame(block);
        buffer.load(hashes, block, into -> ByteBuffer.wrap(into).put(frame).position());
        writer.write(buffer);
      }
      var _ = writer.finish(attempt);
    }
  }

  private byte[] frame(int block) {
    byte[] plain = disk.block(0, block);
    byte[] frame = new byte[BlockCompression.bufferBytes(BLOCK)];
    int length = BlockCompression.compress(plain, plain.length, frame);
    return length < plain.length ? Arrays.copyOf(frame, length) : plain;
  }

  /** The head, the frames in order and without gaps, and the padding. */
  public byte[] expectedFile() {
    try (SegmentEncryptor encryptor = sealer()) {
      ByteArrayOutputStream frames = new ByteArrayOutputStream();
      for (int block : hashes.blocks().numbers()) {
        byte[] frame = frame(block);
        byte[] sealed = new byte[frame.length];
        encryptor.seal(block, frame, frame.length, sealed);
        frames.writeBytes(sealed);
      }
      SegmentEncryptor.HeadAndPadding ends = encryptor.finish(new AttemptId("a-1"));
      return ByteBuffer.allocate((int) ends.receipt().storedBytes())
          .put(ends.head())
          .put(frames.toByteArray())
          .put(ends.padding())
          .array();
    }
  }
}
