package io.sealift.blocks.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.blocks.disk.Disk;
import io.sealift.blocks.disk.SegmentWriter;
import io.sealift.blocks.disk.VerifiedBlockBuffer;
import io.sealift.blocks.patch.DeltaBase;
import io.sealift.blocks.patch.MemoryDisk;
import io.sealift.blocks.patch.MemoryPatch;
import io.sealift.blocks.patch.PatchBufferPool;
import io.sealift.blocks.patch.PatchBuffers;
import io.sealift.blocks.patch.ReuseGranularity;
import io.sealift.model.FailureException;
import io.sealift.model.StopSignal;
import io.sealift.protocol.message.TransferMode;
import io.sealift.runtime.schedule.SystemRuntime;
import io.sealift.security.cipher.TransferCipher;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The transfer of a disk's first segment from a real sender to a real receiver. */
final class MemoryTransfer {

  static final byte[] KEY = new byte[TransferCipher.KEY_LENGTH];

  final MemoryLink link;

  /** The bytes that the receiver has written, at their offsets. */
  final byte[] written;

  final BitSet writtenBlocks = new BitSet();
  Optional<FailureException> receiverFailure = Optional.empty();
  Optional<FailureException> senderFailure = Optional.empty();

  /** The bytes of blocks, windows and prints that have crossed. */
  long receivedBytes;

  /** What the sender may do with blocks that it keeps compressed. */
  TransferMode mode = TransferMode.AUTO;

  /** False for the agent of an export. */
  boolean makesWindows = true;

  /** The bytes that the sender has counted. */
  long sentBytes;

  private final MemoryDisk newer;

  /** Receives the segment. */
  @FunctionalInterface
  interface Receiving {
    void from(ChannelSegmentSource source, SegmentWriter writer) throws FailureException;
  }

  MemoryTransfer(MemoryDisk newer, MemoryLink.Attacker ofAnswers, MemoryLink.Attacker ofRequests) {
    this.newer = newer;
    this.link = new MemoryLink(ofAnswers, ofRequests);
    this.written = new byte[(int) newer.disk().geometry().segmentLength(0)];
  }

  MemoryTransfer(MemoryDisk newer) {
    this(newer, MemoryLink.Attacker.NONE, MemoryLink.Attacker.NONE);
  }

  MemoryTransfer onto(MemoryDisk older, LinkSpeedEstimator.SendMode way) {
    return run((source, writer) -> receive(source, older.asOlder(), writer, way));
  }

  MemoryTransfer run(Receiving receiving) {
    CompletableFuture<Void> sending =
        CompletableFuture.runAsync(this::send, work -> new Thread(work).start());
    try (MemoryLink.End wire = link.receiver;
        SealedChannel channel =
            new SealedChannel(
                SystemRuntime.INSTANCE, wire, TransferCipher.ofClient(KEY), StopSignal.NONE)) {
      ChannelSegmentSource source =
          new ChannelSegmentSource(
              channel, newer.disk().geometry(), 0, bytes -> receivedBytes += bytes);
      receiving.from(source, this::write);
      source.sendDone(new byte[0]);
    } catch (FailureException e) {
      receiverFailure = Optional.of(e);
    }
    sending.join();
    return this;
  }

  private void send() {
    try (MemoryLink.End wire = link.sender;
        SealedChannel channel =
            new SealedChannel(
                SystemRuntime.INSTANCE, wire, TransferCipher.ofAgent(KEY), StopSignal.NONE);
        Disk disk = newer.stored();
        UploadPatchSender patch =
            new UploadPatchSender(
                MemoryPatch.startExchange(newer, ReuseGranularity.ANY_BYTES),
                newer::hashes,
                new PatchBufferPool(SystemRuntime.INSTANCE, 0),
                1 << 20)) {
      var _ =
          new SegmentSender(disk, newer.hashes(0), Optional.of(patch).filter(own -> makesWindows))
              .serve(channel, mode, bytes -> sentBytes += bytes);
    } catch (FailureException e) {
      senderFailure = Optional.of(e);
    }
  }

  /** Whatever happens, a block is written at most once, and only with the sender's bytes. */
  private void write(VerifiedBlockBuffer checked) {
    int block = checked.number();
    byte[] plain = checked.plain();
    int length = checked.length();
    int offset = block * MemoryDisk.BLOCK;
    assertThat(writtenBlocks.get(block)).as("block %d is written twice", block).isFalse();
    assertThat(Arrays.mismatch(plain, 0, length, newer.bytes(), offset, offset + length))
        .as("first wrong byte of block %d", block)
        .isEqualTo(-1);
    writtenBlocks.set(block);
    System.arraycopy(plain, 0, written, offset, length);
  }

  static SegmentReceiver receiver(ChannelSegmentSource source, SegmentWriter writer) {
    return new SegmentReceiver(
        SystemRuntime.INSTANCE,
        source.hashes(),
        writer,
        new VerifiedBlockBuffer(MemoryDisk.BLOCK),
        StopSignal.NONE);
  }

  /** The steps of an agent that receives an import. */
  static void receive(
      ChannelSegmentSource source,
      DeltaBase base,
      SegmentWriter writer,
      LinkSpeedEstimator.SendMode way)
      throws FailureException {
    SegmentReceiver receiver = receiver(source, writer);
    receiver.reuseLocalBlocks(base);
    if (receiver.wantsPatch(source, new LinkSpeedEstimator(SystemRuntime.INSTANCE), way)) {
      source.receivePatch(
          receiver, base, MemoryPatch.PAGES, new PatchBuffers()::lend, StopSignal.NONE);
    }
    receiver.fetch(receiver.missing(), source);
  }

  boolean isComplete() {
    return Arrays.equals(written, 0, written.length, newer.bytes(), 0, written.length);
  }

  /** Both sides have succeeded, and the receiver has the whole segment. */
  MemoryTransfer assertDelivered() {
    assertThat(receiverFailure).isEmpty();
    assertThat(senderFailure).isEmpty();
    assertThat(sentBytes).isEqualTo(receivedBytes);
    assertThat(isComplete()).as("the segment is complete").isTrue();
    return this;
  }

  /**
   * Loads the native libraries. That may take so long that a side sends a frame that says "wait".
   */
  static void warmUp() {
    MemoryDisk disk = new MemoryDisk(MemoryDisk.BLOCK).put(0, MemoryDisk.PAGE, 1);
    new MemoryTransfer(disk)
        .onto(new MemoryDisk(1), LinkSpeedEstimator.SendMode.PATCH)
        .assertDelivered();
  }
}
