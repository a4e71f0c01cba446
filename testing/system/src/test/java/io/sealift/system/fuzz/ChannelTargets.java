package io.sealift.system.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.blocks.disk.BlockCompression;
import io.sealift.blocks.disk.BlockHashes;
import io.sealift.blocks.disk.BlockSet;
import io.sealift.blocks.disk.Disk;
import io.sealift.blocks.disk.DiskHashes;
import io.sealift.blocks.disk.FileDisk;
import io.sealift.blocks.disk.VerifiedBlockBuffer;
import io.sealift.blocks.patch.DeltaBase;
import io.sealift.blocks.patch.PageHasher;
import io.sealift.blocks.patch.PatchBuffers;
import io.sealift.blocks.transfer.BlockReadRequest;
import io.sealift.blocks.transfer.ChannelSegmentSource;
import io.sealift.blocks.transfer.SealedChannel;
import io.sealift.blocks.transfer.SegmentReceiver;
import io.sealift.blocks.transfer.SegmentSender;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.StopSignal;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.protocol.message.TransferMode;
import io.sealift.runtime.schedule.SystemRuntime;
import io.sealift.security.cipher.TransferCipher;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Imports, exports and reads of a small disk. The other side has the key, so the input is a list of
 * plain messages: kind (1 byte), block (1 byte), length (1 byte), content.
 */
final class ChannelTargets {
  private static final int BLOCK = 4096;
  private static final SnapshotGeometry SHAPE =
      new SnapshotGeometry(2 * BLOCK + 100, BLOCK, 3 * BLOCK);
  private static final byte[] KEY = new byte[TransferCipher.KEY_LENGTH];
  private static final byte[] BYTES = Seeds.bytes("disk".repeat((int) SHAPE.sizeBytes() / 4));
  private static final Disk DISK =
      new FileDisk(
          new FileDisk.SparseFile() {
            @Override
            public long sizeBytes() {
              return BYTES.length;
            }

            @Override
            public void read(long position, byte[] into, int offset, int length) {
              System.arraycopy(BYTES, (int) position, into, offset, length);
            }
          },
          SHAPE);

  private static final int BLOCK_LIST = 1;
  private static final int WANT_BLOCKS = 2;
  private static final int ONE_BLOCK = 3;
  private static final int UNIT = 5;
  private static final int DONE = 6;
  private static final int STORED = 11;

  private ChannelTargets() {}

  static List<FuzzTarget> all() {
    return List.of(
        FuzzTarget.of(
            "disk-hashes",
            () -> List.of(hashes().encode()),
            input -> assertThat(DiskHashes.decode(SHAPE, input).encode()).isEqualTo(input),
            MessageFormatException.class),
        FuzzTarget.of(
            "block-hashes",
            () -> List.of(DISK.hashes(0).encode()),
            input -> assertThat(BlockHashes.decode(SHAPE, 0, input).encode()).isEqualTo(input),
            MessageFormatException.class),
        FuzzTarget.of(
            "sender",
            () -> List.of(sent(message(UNIT, 0, new byte[0]))),
            ChannelTargets::receive,
            FailureException.class),
        FuzzTarget.of(
            "receiver", ChannelTargets::requests, ChannelTargets::send, FailureException.class),
        FuzzTarget.of(
            "read-request",
            Seeds.texts("/v1/reads/r-1/1/0 e0"),
            ChannelTargets::answerRead,
            FailureException.class),
        FuzzTarget.of(
            "read-answer",
            () -> List.of(sent(new byte[0])),
            ChannelTargets::read,
            FailureException.class));
  }

  private static DiskHashes hashes() throws FailureException {
    return new DiskHashes(SHAPE, List.of(DiskHashes.Segment.of(DISK.hashes(0))));
  }

  /** Returns the list of blocks, these messages, and all blocks. */
  private static byte[] sent(byte[] between) throws FailureException {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    all.writeBytes(message(BLOCK_LIST, 0, DISK.hashes(0).encode()));
    all.writeBytes(between);
    for (int block = 0; block < SHAPE.blocksIn(0); block++) {
      byte[] frame = new byte[BlockCompression.bufferBytes(BLOCK)];
      int length = BlockCompression.compress(BYTES, SHAPE.blockLength(0, block), frame);
      all.writeBytes(message(ONE_BLOCK, block, Arrays.copyOf(frame, length)));
    }
    return all.toByteArray();
  }

  private static List<byte[]> requests() {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    all.writeBytes(message(WANT_BLOCKS, 0, Seeds.bytes("a0")));
    all.writeBytes(message(STORED, 0, new byte[Long.BYTES]));
    all.writeBytes(message(DONE, 0, new byte[0]));
    return List.of(all.toByteArray());
  }

  private static byte[] message(int kind, int block, byte[] content) {
    return ByteBuffer.allocate(3 + content.length)
        .put((byte) kind)
        .put((byte) block)
        .put((byte) content.length)
        .put(content)
        .array();
  }

  private static BlockSet receive(byte[] input) throws FailureException {
    try (SealedChannel channel = channel(input);
        VerifiedBlockBuffer buffer = new VerifiedBlockBuffer(BLOCK)) {
      ChannelSegmentSource source = new ChannelSegmentSource(channel, SHAPE, 0, bytes -> {});
      hashes().require(source.hashes());
      SegmentReceiver receiver =
          new SegmentReceiver(
              SystemRuntime.INSTANCE,
              source.hashes(),
              ChannelTargets::requireGenuine,
              buffer,
              StopSignal.NONE);
      source.receivePatch(
          receiver,
          DeltaBase.of(DISK),
          PageHasher.of(KEY),
          new PatchBuffers()::lend,
          StopSignal.NONE);
      receiver.fetch(receiver.missing(), source);
      return receiver.missing();
    }
  }

  private static BlockReadRequest read(byte[] input) throws FailureException {
    BlockReadRequest request = new BlockReadRequest("r-1", 1, 0, "e0");
    try (SealedChannel channel = channel(input)) {
      request.receive(hashes(), channel, ChannelTargets::requireGenuine);
    }
    return request;
  }

  private static void requireGenuine(VerifiedBlockBuffer block) {
    int start = block.number() * BLOCK;
    assertThat(Arrays.copyOf(block.plain(), block.length()))
        .isEqualTo(Arrays.copyOfRange(BYTES, start, start + SHAPE.blockLength(0, block.number())));
  }

  private static byte[] send(byte[] input) throws FailureException {
    AtomicLong sent = new AtomicLong();
    try (SealedChannel channel = channel(input)) {
      return new SegmentSender(DISK, DISK.hashes(0), Optional.empty())
          .serve(
              channel,
              TransferMode.AUTO,
              bytes -> assertThat(sent.addAndGet(bytes)).isLessThanOrEqualTo(6L * BLOCK));
    }
  }

  private static Optional<BlockReadRequest> answerRead(byte[] input) throws FailureException {
    String[] words = (Seeds.text(input) + " ").split(" ", -1);
    Optional<BlockReadRequest> request = BlockReadRequest.parse(words[0], words[1]);
    if (request.isPresent()) {
      try (SealedChannel channel = channel(new byte[0])) {
        request.get().respond(DISK, channel, TransferMode.AUTO, bytes -> {});
      }
    }
    return request;
  }

  private static SealedChannel channel(byte[] messages) {
    return new SealedChannel(
        SystemRuntime.INSTANCE,
        new Peer(frames(messages)),
        TransferCipher.ofClient(KEY),
        StopSignal.NONE);
  }

  /** Seals the messages. The content of a negative kind is sent as it is, to fuzz the frames. */
  private static ByteBuffer frames(byte[] messages) {
    ByteArrayOutputStream frames = new ByteArrayOutputStream();
    try (TransferCipher cipher = TransferCipher.ofAgent(KEY)) {
      for (ByteBuffer in = ByteBuffer.wrap(messages); in.remaining() >= 3; ) {
        byte kind = in.get();
        int block = in.get();
        byte[] plain = new byte[Math.min(Byte.toUnsignedInt(in.get()), in.remaining())];
        in.get(plain);
        byte[] associated =
            ByteBuffer.allocate(9).put(kind).putInt(plain.length).putInt(block).array();
        byte[] frame = Arrays.copyOf(associated, 5 + plain.length + TransferCipher.TAG_LENGTH);
        cipher.seal(associated, plain, plain.length, frame, 5);
        frames.writeBytes(kind < 0 ? plain : frame);
      }
    }
    return ByteBuffer.wrap(frames.toByteArray());
  }

  /** Sends its frames when they are awaited, and ignores the answers. */
  private record Peer(ByteBuffer frames) implements SealedChannel.ByteTransport {
    @Override
    public void write(ByteBuffer frame) {}

    @Override
    public void read(byte[] into, int length, StopSignal stop) throws FailureException {
      if (frames.remaining() < length) {
        throw new FailureException(FailureCode.SOURCE_UNREACHABLE, "the connection was closed");
      }
      frames.get(into, 0, length);
    }

    @Override
    public boolean hasInput() {
      return false;
    }
  }
}
