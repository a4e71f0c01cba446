package io.sealift.blocks.transfer;

import static io.sealift.blocks.patch.MemoryDisk.BLOCK;
import static io.sealift.blocks.patch.MemoryDisk.PAGE;
import static io.sealift.blocks.patch.MemoryDisk.SEGMENT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.blocks.disk.BlockSet;
import io.sealift.blocks.patch.DeltaBase;
import io.sealift.blocks.patch.MemoryDisk;
import io.sealift.blocks.patch.MemoryPatch;
import io.sealift.blocks.patch.PatchBuffers;
import io.sealift.blocks.transfer.LinkSpeedEstimator.SendMode;
import io.sealift.blocks.transfer.MemoryLink.Attacker;
import io.sealift.blocks.transfer.SealedChannel.Kind;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.StopSignal;
import io.sealift.runtime.schedule.SystemRuntime;
import io.sealift.security.cipher.TransferCipher;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An attacker without the key changes frames. {@link MemoryTransfer} checks each written block. */
class SealedChannelTest {
  private static final int HEADER_BYTES = 5;

  private final MemoryDisk older = new MemoryDisk(SEGMENT).put(0, 3 * BLOCK, 1);
  private final MemoryDisk newer =
      new MemoryDisk(SEGMENT)
          .put(0, 3 * BLOCK, 1)
          .put(BLOCK + PAGE, PAGE, 2)
          .put(4 * BLOCK, 2 * BLOCK, 3);
  private final MemoryLink link = new MemoryLink(Attacker.NONE, Attacker.NONE);

  @BeforeAll
  static void warmUp() {
    MemoryTransfer.warmUp();
  }

  /** A change of one frame. */
  enum Change {
    KIND,
    LENGTH,
    BODY,
    TAG,
    CUT,
    DROPPED,
    REPEATED,
    DELAYED;

    Attacker at(int position) {
      List<byte[]> delayed = new ArrayList<>();
      return (number, frame) -> {
        if (number != position) {
          return number == position + 1 && this == DELAYED
              ? List.of(frame, delayed.get(0))
              : List.of(frame);
        }
        delayed.add(frame);
        return switch (this) {
          case KIND -> flipped(frame, 0);
          case LENGTH -> flipped(frame, HEADER_BYTES - 1);
          case BODY -> flipped(frame, HEADER_BYTES);
          case TAG -> flipped(frame, frame.length - 1);
          case CUT -> List.of(Arrays.copyOf(frame, frame.length - 1));
          case DROPPED, DELAYED -> List.of();
          case REPEATED -> List.of(frame, frame);
        };
      };
    }

    private static List<byte[]> flipped(byte[] frame, int index) {
      frame[index] ^= 1;
      return List.of(frame);
    }

    /** Nobody reads after the last frame, so its repetition changes nothing. */
    int noticed(List<byte[]> frames) {
      return frames.size() - (this == REPEATED ? 1 : 0);
    }
  }

  @ParameterizedTest
  @EnumSource(Change.class)
  void everyChangedAnswerFailsBothSides(Change change) {
    for (SendMode way : List.of(SendMode.UNCHANGED, SendMode.PATCH)) {
      List<byte[]> frames =
          new MemoryTransfer(newer).onto(older, way).assertDelivered().link.sender.sent();
      assertThat(frames).hasSizeGreaterThan(2);
      for (int position = 0; position < change.noticed(frames); position++) {
        MemoryTransfer transfer =
            new MemoryTransfer(newer, change.at(position), Attacker.NONE).onto(older, way);

        assertBroken(transfer.receiverFailure, way + ", frame " + position);
        assertBroken(transfer.senderFailure, way + ", frame " + position);
      }
    }
  }

  @ParameterizedTest
  @EnumSource(Change.class)
  void everyChangedRequestFailsTheSender(Change change) {
    for (SendMode way : List.of(SendMode.UNCHANGED, SendMode.PATCH)) {
      List<byte[]> frames =
          new MemoryTransfer(newer).onto(older, way).assertDelivered().link.receiver.sent();
      assertThat(frames).hasSizeGreaterThan(1);
      for (int position = 0; position < change.noticed(frames); position++) {
        MemoryTransfer transfer =
            new MemoryTransfer(newer, Attacker.NONE, change.at(position)).onto(older, way);

        assertBroken(transfer.senderFailure, way + ", frame " + position);
        assertThat(transfer.receiverFailure.isPresent() || transfer.isComplete()).isTrue();
      }
    }
  }

  /** An attacker can only break the connection. He cannot cause a refusal that ends the retries. */
  private static void assertBroken(Optional<FailureException> failure, String where) {
    assertThat(failure.map(FailureException::code))
        .as(where)
        .get()
        .isIn(FailureCode.TRANSFER_CORRUPT, FailureCode.SOURCE_UNREACHABLE);
  }

  private SealedChannel agent(byte[] key) {
    return new SealedChannel(
        SystemRuntime.INSTANCE, link.sender, TransferCipher.ofAgent(key), StopSignal.NONE);
  }

  private SealedChannel client() {
    return new SealedChannel(
        SystemRuntime.INSTANCE,
        link.receiver,
        TransferCipher.ofClient(MemoryTransfer.KEY),
        StopSignal.NONE);
  }

  private static void assertAltered(ThrowingCallable receiving) {
    assertThatThrownBy(receiving)
        .isExactlyInstanceOf(FailureException.class)
        .hasMessage("a message was altered on its way");
  }

  @Test
  void aRefusalArrivesWithItsStatusAndReason() throws FailureException {
    agent(MemoryTransfer.KEY).refuse(422, "damaged");

    assertThatThrownBy(client()::receive)
        .hasMessage("damaged")
        .isInstanceOfSatisfying(
            RefusedByPeerException.class, refusal -> assertThat(refusal.status()).isEqualTo(422));
  }

  @Test
  void aRefusalUnderAnotherKeyIsNeitherBelievedNorShown() throws FailureException {
    byte[] key = MemoryTransfer.KEY.clone();
    key[0] ^= 1;
    agent(key).refuse(422, "damaged");

    assertAltered(client()::receive);
  }

  @Test
  void aFrameThatIsSentBackDoesNotOpen() throws FailureException {
    SealedChannel client = client();
    client.send(Kind.DONE, new byte[0]);
    byte[] own = link.receiver.sent().get(0);
    link.sender.write(ByteBuffer.wrap(own).position(own.length));

    assertAltered(client::receive);
  }

  @Test
  void aBlockDecryptsOnlyWithItsOwnIndex() throws FailureException {
    agent(MemoryTransfer.KEY).sendBlock(1, new byte[PAGE], PAGE);

    assertAltered(
        () -> client().receiveBlock(2, PAGE, (block, frame) -> frame.readInto(new byte[PAGE])));
  }

  @ParameterizedTest
  @ValueSource(ints = {-1, Integer.MAX_VALUE, 1 << 20})
  void aForgedLengthTakesNoMemory(int length) {
    link.sender.write(ByteBuffer.allocate(HEADER_BYTES).put((byte) 1).putInt(length));

    assertAltered(client()::receive);
  }

  @Test
  void noPlainByteAndNoHashIsOnTheWire() throws FailureException {
    MemoryTransfer transfer =
        new MemoryTransfer(newer).onto(older, SendMode.UNCHANGED).assertDelivered();
    HexFormat hex = HexFormat.of();

    assertThat(
            transfer.link.sender.sent().stream().map(hex::formatHex).collect(Collectors.joining()))
        .doesNotContain(hex.formatHex(newer.bytes(), 4 * BLOCK, 4 * BLOCK + 16))
        .doesNotContain(hex.formatHex(newer.hashes(0).of(0)));
  }

  @Test
  void theOtherSideCannotDelayTheTimeoutForEver() throws FailureException {
    SealedChannel agent = agent(MemoryTransfer.KEY);
    agent.send(Kind.WAIT, new byte[0]);
    agent.send(Kind.DONE, new byte[0]);
    SealedChannel client =
        new SealedChannel(
            SystemRuntime.INSTANCE,
            link.receiver,
            TransferCipher.ofClient(MemoryTransfer.KEY),
            StopSignal.NONE,
            Duration.ZERO);

    assertThatThrownBy(client::receive).hasMessageContaining("has made no progress");
  }

  @Test
  void aReceiverCannotAskForTheSameBlocksForEver() {
    MemoryTransfer transfer =
        new MemoryTransfer(newer)
            .run((source, writer) -> {
              for (int i = 0; i < 6; i++) {
                source.fetch(
                    source.hashes().blocks(), (block, frame) -> frame.readInto(new byte[BLOCK]));
              }
            });

    assertThat(transfer.senderFailure.orElseThrow()).hasMessageContaining("again and again");
  }

  @Test
  void aReceiverCannotAskForTheSameWindowsForEver() {
    MemoryTransfer transfer =
        new MemoryTransfer(newer)
            .run((source, writer) -> {
              for (int i = 0; i < 3; i++) {
                source.receivePatch(
                    MemoryTransfer.receiver(source, block -> {}),
                    older.asOlder(),
                    MemoryPatch.PAGES,
                    new PatchBuffers()::lend,
                    StopSignal.NONE);
              }
            });

    assertThat(transfer.senderFailure.orElseThrow()).hasMessageContaining("again and again");
  }

  @Test
  void aBlockWithoutDataIsRefused() {
    BitSet hole = new BitSet();
    hole.set(3);
    MemoryTransfer transfer =
        new MemoryTransfer(newer)
            .run((source, writer) ->
                source.fetch(new BlockSet(newer.geometry(), 0, hole), (block, frame) -> {}));

    assertThat(transfer.senderFailure.orElseThrow()).hasMessageContaining("without data");
  }

  /** Otherwise a sender could keep the receiver busy, or test any number of guesses. */
  @ParameterizedTest
  @CsvSource({"8000, 8000", "8000, 1000"})
  void aSenderGetsOneWindowForEachWantedBlock(String first, String second) throws Exception {
    SealedChannel sender = agent(MemoryTransfer.KEY);
    sender.send(Kind.BLOCK_LIST, newer.hashes(0).encode());
    sender.send(Kind.WINDOW, HexFormat.of().parseHex(first));
    sender.send(Kind.WINDOW, HexFormat.of().parseHex(second));
    link.sender.close();
    ChannelSegmentSource source =
        new ChannelSegmentSource(client(), newer.geometry(), 0, bytes -> {});

    assertThatThrownBy(
            () -> MemoryTransfer.receive(source, DeltaBase.none(), block -> {}, SendMode.PATCH))
        .hasMessage("a patch window has blocks that are not wanted");
  }

  @Test
  void storedBytesArriveBetweenOtherMessages() throws FailureException {
    SealedChannel agent = agent(MemoryTransfer.KEY);
    agent.sendStoredBytes(5);
    agent.sendStoredBytes(1L << 33);
    agent.send(Kind.DONE, new byte[0]);
    SealedChannel client = client();
    List<Long> stored = new ArrayList<>();
    client.onStored(stored::add);

    assertThat(client.receive().kind()).isEqualTo(Kind.DONE);
    assertThat(stored).containsExactly(5L, 1L << 33);
  }
}
