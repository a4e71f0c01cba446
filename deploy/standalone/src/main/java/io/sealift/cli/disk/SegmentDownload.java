package io.sealift.cli.disk;

import io.sealift.agent.snapshot.PackedBlock;
import io.sealift.copy.SnapshotGeometry;
import io.sealift.delta.Pages;
import io.sealift.protocol.BlockBitmap;
import io.sealift.protocol.SegmentTransfer.Part;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Optional;

/**
 * One attempt to download a segment. Blocks arrive unchanged while the link is fast. The others
 * arrive compressed, without the pages that the older file has. Confined to one thread.
 */
final class SegmentDownload {
  /** Takes the results. */
  interface Sink {
    /** Takes a proved block, once. */
    void write(int block, byte[] bytes, int length) throws IOException;

    /** Counts bytes that crossed the link. */
    void received(int bytes);

    /** Whether a search for pages is worth reading the whole older file. */
    boolean wantsPages();
  }

  private final AgentClient agent;
  private final TransferOffer.OfferedDisk disk;
  private final SnapshotGeometry geometry;
  private final HeldBlocks held;
  private final Optional<OlderFile> older;
  private final Sink sink;
  private final byte[] buffer;
  private final int pagesPerBlock;

  /**
   * Prepares the download.
   *
   * @param held the segment in the older file; has no blocks if there is no such file
   */
  SegmentDownload(
      AgentClient agent,
      TransferOffer.OfferedDisk disk,
      HeldBlocks held,
      Optional<OlderFile> older,
      Sink sink) {
    this.agent = agent;
    this.disk = disk;
    this.geometry = disk.geometry();
    this.held = held;
    this.older = older;
    this.sink = sink;
    this.buffer = new byte[geometry.blockSizeBytes()];
    this.pagesPerBlock = Pages.count(buffer.length);
  }

  void run(AgentLink link) throws IOException, InterruptedException {
    int[] left = receiveWhileFast(link).stream().toArray();
    int most = Part.MAX_PAGES / pagesPerBlock;
    for (int first = 0; first < left.length; first += most) {
      int[] blocks = Arrays.copyOfRange(left, first, Math.min(left.length, first + most));
      if (older.isPresent() && sink.wantsPages()) {
        blocks = receivePacked(blocks, older.get().find(fingerprints(blocks)));
      }
      long[] none = new long[blocks.length * pagesPerBlock];
      Arrays.fill(none, PackedBlock.NONE);
      if (blocks.length > 0 && receivePacked(blocks, none).length > 0) {
        throw new IOException("a block from the agent does not match its tag");
      }
    }
  }

  /** Also copies the equal blocks of the older file. Returns the blocks that are still missing. */
  private BitSet receiveWhileFast(AgentLink link) throws IOException, InterruptedException {
    boolean slow = link.isSlow();
    Optional<Part> part = slow ? Optional.of(new Part("", false, "")) : Optional.empty();
    BitSet left = new BitSet();
    try (AgentClient.Download answer = agent.download(disk, !held.blocks().isEmpty(), held, part)) {
      for (int block : answer.data().stream().toArray()) {
        int length = lengthOf(block);
        if (answer.equal().get(block)) {
          held.readAgain(block, buffer);
          sink.write(block, buffer, length);
        } else if (slow) {
          left.set(block);
        } else {
          answer.connection().awaitMessage();
          long began = link.nanoTime();
          answer.connection().receive(buffer, length);
          link.received(length, link.nanoTime() - began);
          sink.received(length);
          sink.write(block, buffer, length);
          slow = link.isSlow();
        }
      }
      if (left.isEmpty()) {
        answer.connection().requireEnd();
      }
    }
    return left;
  }

  private long[] fingerprints(int[] blocks) throws IOException, InterruptedException {
    long[] all = new long[blocks.length * pagesPerBlock];
    try (SealedConnection connection = request(blocks, true, "")) {
      for (int i = 0; i < blocks.length; i++) {
        sink.received(connection.receiveWithLength(buffer));
        ByteBuffer.wrap(buffer)
            .asLongBuffer()
            .get(all, i * pagesPerBlock, Pages.count(lengthOf(blocks[i])));
      }
      connection.requireEnd();
    }
    return all;
  }

  /**
   * Returns the blocks that could not be built, because a page of the older file was wrong.
   *
   * @param places for each page of the blocks, its number in the older file
   */
  private int[] receivePacked(int[] blocks, long[] places)
      throws IOException, InterruptedException {
    BitSet found = new BitSet();
    for (int page = 0; page < places.length; page++) {
      found.set(page, places[page] != PackedBlock.NONE);
    }
    String heldPages = found.isEmpty() ? "" : BlockBitmap.format(found, places.length);
    BitSet wrong = new BitSet();
    try (SealedConnection connection = request(blocks, false, heldPages)) {
      for (int i = 0; i < blocks.length; i++) {
        long[] own = Arrays.copyOfRange(places, i * pagesPerBlock, (i + 1) * pagesPerBlock);
        if (build(connection, blocks[i], own)) {
          sink.write(blocks[i], buffer, lengthOf(blocks[i]));
        } else {
          wrong.set(blocks[i]);
        }
      }
      connection.requireEnd();
    }
    return wrong.stream().toArray();
  }

  /** Builds the next block in the buffer. Returns whether it is the image's block. */
  private boolean build(SealedConnection connection, int block, long[] places) throws IOException {
    int length = lengthOf(block);
    int received = connection.receiveWithLength(buffer);
    sink.received(received);
    if (received == length) {
      return true;
    }
    PackedBlock packed =
        PackedBlock.unpack(Arrays.copyOf(buffer, received), buffer, length)
            .orElseThrow(() -> new IOException("the agent's answer is malformed"));
    if (older.isPresent()) {
      older.get().copy(places, buffer);
    }
    return connection.proves(packed.tag(), block, buffer, length);
  }

  private SealedConnection request(int[] blocks, boolean fingerprints, String heldPages)
      throws IOException, InterruptedException {
    BitSet wanted = new BitSet();
    Arrays.stream(blocks).forEach(wanted::set);
    String bitmap = BlockBitmap.format(wanted, geometry.blocksIn(held.segment()));
    Part part = new Part(bitmap, fingerprints, heldPages);
    return agent.download(disk, false, held, Optional.of(part)).connection();
  }

  private int lengthOf(int block) {
    return geometry.blockLength(held.segment(), block);
  }
}
