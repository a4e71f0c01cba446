package io.sealift.client.input;

import io.sealift.blocks.disk.Disk;
import io.sealift.blocks.disk.DiskHashes;
import io.sealift.blocks.disk.FileDisk;
import io.sealift.blocks.patch.DeltaBase;
import io.sealift.blocks.patch.DeltaBaseIndex;
import io.sealift.blocks.patch.FingerprintExchange;
import io.sealift.blocks.patch.FingerprintResponder;
import io.sealift.blocks.patch.PageHasher;
import io.sealift.blocks.patch.PatchApplier;
import io.sealift.blocks.patch.PatchBuffers;
import io.sealift.blocks.patch.PatchEncoder;
import io.sealift.blocks.patch.PatchWindow;
import io.sealift.blocks.patch.ReuseGranularity;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.StopSignal;
import io.sealift.protocol.message.MessageFormatException;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;

/** Two small disks, for the fuzzing of all that a patch's other side can send. */
final class FuzzedPatch {
  private static final int BLOCK = 2 * PageHasher.PAGE_BYTES;
  private static final SnapshotGeometry GEOMETRY =
      new SnapshotGeometry(5 * BLOCK + 100, BLOCK, 3 * BLOCK);
  private static final PageHasher PAGES = PageHasher.of(new byte[0]);
  private static final Disk OLDER = disk(0);
  private static final Disk NEWER = disk(BLOCK + 9);

  private FuzzedPatch() {}

  /**
   * The same random bytes in each disk, but moved by this distance, after one whole page, and with
   * a changed byte.
   */
  private static Disk disk(int distance) {
    byte[] random = new byte[(int) GEOMETRY.sizeBytes()];
    new SplittableRandom(1).nextBytes(random);
    byte[] bytes = new byte[random.length];
    System.arraycopy(random, 0, bytes, distance, bytes.length - distance);
    System.arraycopy(
        random,
        distance / PageHasher.PAGE_BYTES * PageHasher.PAGE_BYTES,
        bytes,
        0,
        PageHasher.PAGE_BYTES);
    bytes[2 * BLOCK + PageHasher.PAGE_BYTES + 99] ^= (byte) distance;
    return new FileDisk(
        new FileDisk.SparseFile() {
          @Override
          public long sizeBytes() {
            return bytes.length;
          }

          @Override
          public void read(long position, byte[] into, int offset, int length) {
            System.arraycopy(bytes, (int) position, into, offset, length);
          }
        },
        GEOMETRY);
  }

  /** Applies a window of the first segment. The first byte chooses what its sender may use. */
  static byte[] apply(byte[] input) throws FailureException, MessageFormatException {
    PatchWindow window =
        PatchWindow.decode(GEOMETRY, 0, Arrays.copyOfRange(input, 1, input.length));
    return new PatchApplier(DeltaBase.of(OLDER), reuse(input), StopSignal.NONE)
        .apply(window, new PatchBuffers());
  }

  /**
   * Gives a fingerprint exchange these answers, and makes windows from its prints, which must be
   * well-formed.
   */
  static List<PatchWindow> accept(byte[] input) throws FailureException, MessageFormatException {
    try (FingerprintExchange exchange = startExchange(reuse(input))) {
      for (byte[] answer : messages(input)) {
        exchange.accept(answer, NEWER::hashes);
      }
      List<PatchWindow> windows =
          exchange.nextRequest().isEmpty() ? windows(exchange, DeltaBase.none()) : List.of();
      for (PatchWindow window : windows) {
        try {
          var _ =
              new PatchApplier(DeltaBase.none(), reuse(input), StopSignal.NONE)
                  .apply(window, new PatchBuffers());
        } catch (MessageFormatException e) {
          throw new AssertionError("the maker's own window is refused", e);
        }
      }
      return windows;
    }
  }

  /** Answers these questions. */
  static List<byte[]> answer(byte[] input) throws FailureException, MessageFormatException {
    FingerprintResponder responder = answers(reuse(input));
    List<byte[]> all = new ArrayList<>();
    for (byte[] question : messages(input)) {
      all.add(responder.respond(question));
    }
    return all;
  }

  /** Returns valid inputs for each of the three parsers. */
  static Map<FuzzedParser, byte[]> seeds(ReuseGranularity reuse)
      throws FailureException, MessageFormatException {
    List<byte[]> questions = new ArrayList<>();
    List<byte[]> answers = new ArrayList<>();
    try (FingerprintExchange exchange = startExchange(reuse)) {
      for (var next = exchange.nextRequest(); next.isPresent(); next = exchange.nextRequest()) {
        questions.add(next.get());
        answers.add(answers(reuse).respond(next.get()));
        exchange.accept(answers.getLast(), NEWER::hashes);
      }
      DeltaBase base = reuse == ReuseGranularity.ANY_BYTES ? DeltaBase.of(OLDER) : DeltaBase.none();
      byte[] window = windows(exchange, base).get(0).encode();
      // Without the padding, more changes hit the plan and the frame.
      int length = Math.min(window.length, BitSet.valueOf(window).length() / Byte.SIZE + 8);
      return Map.of(
          FuzzedParser.UNIT,
              ByteBuffer.allocate(1 + length).put(code(reuse)).put(window, 0, length).array(),
          FuzzedParser.SURVEY_QUESTIONS, input(reuse, questions),
          FuzzedParser.SURVEY_ANSWERS, input(reuse, answers));
    }
  }

  private static List<PatchWindow> windows(FingerprintExchange exchange, DeltaBase base)
      throws FailureException {
    Optional<DeltaBaseIndex> pages =
        exchange.table().isEmpty()
            ? Optional.empty()
            : Optional.of(new DeltaBaseIndex(exchange.table().get(), 1 << 20, StopSignal.NONE));
    List<PatchWindow> windows = new ArrayList<>();
    new PatchEncoder(NEWER, pages, base, StopSignal.NONE)
        .encode(NEWER.dataBlocks(0), new PatchBuffers()::lend, windows::add);
    return windows;
  }

  private static FingerprintExchange startExchange(ReuseGranularity reuse) throws FailureException {
    DiskHashes hashes =
        new DiskHashes(
            GEOMETRY,
            List.of(
                DiskHashes.Segment.of(NEWER.hashes(0)), DiskHashes.Segment.of(NEWER.hashes(1))));
    return new FingerprintExchange(
        hashes,
        PAGES,
        reuse,
        Path.of(System.getProperty("java.io.tmpdir")),
        FingerprintExchange.MAX_OUTLINE_BYTES);
  }

  private static FingerprintResponder answers(ReuseGranularity reuse) {
    return new FingerprintResponder(DeltaBase.of(OLDER), PAGES, reuse, StopSignal.NONE);
  }

  private static ReuseGranularity reuse(byte[] input) {
    return (input[0] & 1) == 0 ? ReuseGranularity.WHOLE_PAGES : ReuseGranularity.ANY_BYTES;
  }

  private static byte code(ReuseGranularity reuse) {
    return (byte) (reuse == ReuseGranularity.WHOLE_PAGES ? 0 : 1);
  }

  /** After the first byte, each message has one byte for its length. */
  private static List<byte[]> messages(byte[] input) {
    List<byte[]> messages = new ArrayList<>();
    for (ByteBuffer in = ByteBuffer.wrap(input).position(1); in.hasRemaining(); ) {
      byte[] message = new byte[Math.min(Byte.toUnsignedInt(in.get()), in.remaining())];
      in.get(message);
      messages.add(message);
    }
    return messages;
  }

  private static byte[] input(ReuseGranularity reuse, List<byte[]> messages) {
    ByteArrayOutputStream input = new ByteArrayOutputStream();
    input.write(code(reuse));
    for (byte[] message : messages) {
      input.write(message.length);
      input.writeBytes(message);
    }
    return input.toByteArray();
  }
}
