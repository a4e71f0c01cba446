package io.sealift.agent.pull;

import io.sealift.agent.attempt.AttemptContext;
import io.sealift.agent.attempt.AttemptTools;
import io.sealift.agent.attempt.BaseDisk;
import io.sealift.agent.attempt.BlockBuffers;
import io.sealift.agent.attempt.LinkConnections;
import io.sealift.agent.attempt.LinkSpeeds;
import io.sealift.agent.attempt.PageIndexes;
import io.sealift.agent.attempt.StageTimer;
import io.sealift.agent.attempt.TransferMemory;
import io.sealift.agent.envelope.DataKey;
import io.sealift.agent.envelope.SegmentHead;
import io.sealift.agent.envelope.SegmentOpener;
import io.sealift.agent.envelope.TamperedBlockException;
import io.sealift.agent.snapshot.PackedBlocks;
import io.sealift.agent.store.AttemptFile;
import io.sealift.agent.store.StoreException;
import io.sealift.copy.CopyJobId;
import io.sealift.copy.FailureCode;
import io.sealift.copy.FailureException;
import io.sealift.copy.RegionId;
import io.sealift.copy.StopSignal;
import io.sealift.delta.Pages;
import io.sealift.protocol.Transfer;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gets all blocks of one segment in the cheapest way, and opens them. Blocks that an older version
 * in this region has are read there. From a region with a slow link, the others arrive compressed.
 * Otherwise they arrive as the source stores them. On a long link, further threads get parts of the
 * segment at the same time.
 */
public final class BlockTransfer implements AutoCloseable {
  private static final Logger LOGGER = LoggerFactory.getLogger(BlockTransfer.class);

  /** A busy processor can delay one block, so a link is slow only if two blocks were slow. */
  private static final int MEASURED_BLOCKS = 2;

  /** Small enough to keep all connections of a long link busy until the end of a segment. */
  private static final int LONG_LINK_BYTES = 1 << 20;

  /** Where one attempt's blocks come from and go to, its buffers and its timer. */
  public record Work(
      AttemptContext context,
      Transfer transfer,
      SegmentPull pull,
      BaseDisk base,
      AttemptFile file,
      BlockBuffers.Loan buffers,
      StageTimer timer) {
    public void write(ByteBuffer bytes, long offset) throws StoreException {
      file.write(bytes, offset);
      timer.lap(StageTimer.Stage.WRITE);
    }
  }

  /** The segment at the source, with the data key that seals it. */
  public record SourceSegment(
      RegionId region, DataKey dataKey, SegmentHead head, SegmentOpener opener) {}

  /**
   * Stores an opened block. The loan holds its plain bytes, and {@code sealed} the ciphertext as
   * the source has it.
   */
  @FunctionalInterface
  public interface OpenedBlocks {
    void store(int block, ByteBuffer sealed) throws FailureException;
  }

  /** One thread's connection, and its buffer for blocks that are not compressed. */
  private static final class Lane {
    final SegmentPull pull;
    private @Nullable ByteBuffer arriving;

    Lane(SegmentPull pull, @Nullable ByteBuffer arriving) {
      this.pull = pull;
      this.arriving = arriving;
    }

    /** Creates the buffer late, because compressed blocks need the memory. */
    ByteBuffer arriving(int blockBytes) {
      if (arriving == null) {
        arriving = ByteBuffer.allocate(blockBytes);
      }
      return arriving.clear();
    }
  }

  private final AttemptTools tools;
  private final Work work;
  private final SourceSegment source;
  private final SegmentHead head;
  private final OpenedBlocks opened;
  private final LinkConnections link;
  private final PullThreads threads;
  private final Lane own;
  private final BitSet missing;

  /** The missing blocks that a thread is pulling. */
  private final BitSet taken = new BitSet();

  private boolean isCompressed;
  private long done;

  /** Prepares the transfer. */
  public BlockTransfer(AttemptTools tools, Work work, SourceSegment source, OpenedBlocks opened) {
    this.tools = tools;
    this.work = work;
    this.source = source;
    this.head = source.head();
    this.opened = opened;
    this.link = tools.links().connections(source.region());
    this.threads = new PullThreads(link, work.context());
    this.own = new Lane(work.pull(), work.buffers().direct());
    this.missing = head.dataBlocks();
  }

  /** Gets, opens and stores all blocks. */
  public void run() throws FailureException {
    fromBase();
    LinkSpeeds links = tools.links();
    boolean slow = links.isSlow(work.transfer(), source.region(), work.context().rateLimiter());
    compress(slow || (links.isUnknown(work.transfer(), source.region()) && measuredSlow()));
    for (BitSet part = awaitPart(); !part.isEmpty(); part = awaitPart()) {
      get(part, own);
    }
  }

  /** Gets one or two blocks to find out how fast the link is. */
  private boolean measuredSlow() throws FailureException {
    boolean slow = true;
    for (int i = 0; i < MEASURED_BLOCKS && slow && !missing.isEmpty(); i++) {
      BitSet one = first(missing, 1);
      long bytes = head.storedLength(one.nextSetBit(0));
      unchanged(one, own);
      slow = tools.links().measured(source.region(), bytes, work.pull().lastReadNanos());
    }
    return slow;
  }

  private synchronized void compress(boolean compressed) {
    isCompressed = compressed;
  }

  private synchronized boolean isCompressed() {
    return isCompressed;
  }

  /**
   * Takes the next blocks for the attempt's own thread. While other threads pull the last ones,
   * waits, because a failed thread gives its blocks back. Empty if all blocks are stored.
   */
  private synchronized BitSet awaitPart() throws FailureException {
    try {
      BitSet part = takePart(ownPartBytes());
      while (part.isEmpty() && !missing.isEmpty()) {
        work.context().check();
        wait(StopSignal.CHECK_MILLIS);
        part = takePart(ownPartBytes());
      }
      return part;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new FailureException(FailureCode.AGENT_STOPPING, "cannot go on: the agent stops", e);
    }
  }

  /** Takes the next blocks that no thread has taken. */
  private synchronized BitSet takePart(long maxBytes) {
    BitSet free = (BitSet) missing.clone();
    free.andNot(taken);
    BitSet part = first(free, maxBytes);
    taken.or(part);
    if (part.isEmpty()) {
      threads.isServed();
    }
    return part;
  }

  private synchronized BitSet left(BitSet part) {
    BitSet left = (BitSet) part.clone();
    left.and(missing);
    return left;
  }

  private synchronized void giveBack(BitSet part) {
    taken.andNot(part);
    notifyAll();
  }

  /** The largest part for the attempt's own thread. */
  private synchronized long ownPartBytes() {
    if (!isCompressed && !link.isLong()) {
      return Long.MAX_VALUE;
    }
    return link.isLong() ? furtherPartBytes() : limited(tools.links().partBytes());
  }

  /** The largest part for a further thread. There may be many, so each needs little memory. */
  private synchronized long furtherPartBytes() {
    return limited(isCompressed ? TransferMemory.BLOCK_BYTES : LONG_LINK_BYTES);
  }

  /** A limited copy gets small parts, so that it keeps its rate and follows a new one soon. */
  private long limited(int partBytes) {
    return Math.min(partBytes, work.context().rateLimiter().bytesPerSecond() / 2 / link.used());
  }

  /** Returns the first of these blocks: at least one, and up to this size. */
  private BitSet first(BitSet blocks, long maxBytes) {
    BitSet first = new BitSet();
    long bytes = 0;
    for (int block = blocks.nextSetBit(0); block >= 0; block = blocks.nextSetBit(block + 1)) {
      bytes += head.storedLength(block);
      if (!first.isEmpty() && bytes > maxBytes) {
        break;
      }
      first.set(block);
    }
    return first;
  }

  /** Starts as many threads as the link needs and as there are parts to pull. */
  private synchronized void startThreads() {
    long maxBytes = furtherPartBytes();
    for (BitSet part = takePart(maxBytes); !part.isEmpty(); part = takePart(maxBytes)) {
      BitSet first = part;
      if (!threads.start(stop -> getParts(first, stop))) {
        giveBack(part);
        return;
      }
    }
  }

  private void getParts(BitSet first, StopSignal stop) throws FailureException {
    try (SegmentPull pull = work.pull().another(stop)) {
      Lane lane = new Lane(pull, null);
      for (BitSet part = first; !part.isEmpty(); part = takePart(furtherPartBytes())) {
        get(part, lane);
      }
    }
  }

  /** Gets these blocks, which only this thread has taken. */
  private void get(BitSet part, Lane lane) throws FailureException {
    try {
      startThreads();
      if (isCompressed() && !compressed(part, lane)) {
        compress(false);
      }
      unchanged(left(part), lane);
    } finally {
      giveBack(part);
    }
  }

  /** Gets the blocks that the base has. */
  private void fromBase() throws FailureException {
    for (int block = missing.nextSetBit(0);
        block >= 0 && work.base().isOpen();
        block = missing.nextSetBit(block + 1)) {
      work.context().check();
      boolean isHeld = work.base().holds(source.opener(), head.segment(), block, work.buffers());
      work.timer().lap(StageTimer.Stage.COMPARE);
      if (isHeld) {
        stored(block, ByteBuffer.wrap(work.buffers().cipher(), 0, head.storedLength(block)));
      }
    }
  }

  // Threads share the loan's buffers and the ciphers, so they work on blocks one after the other.
  private synchronized void stored(int block, ByteBuffer sealed) throws FailureException {
    work.timer().lap(StageTimer.Stage.OPEN);
    opened.store(block, sealed);
    missing.clear(block);
    done += head.storedLength(block);
    work.context().done(done);
  }

  /** Gets these blocks compressed. Returns false if that is not possible. */
  private boolean compressed(BitSet blocks, Lane lane) throws FailureException {
    PackedBlocks packed = new PackedBlocks(source.dataKey(), head, blocks);
    byte[] plain = new byte[packed.plainBytes()];
    try {
      return compressed(packed, plain, lane) && proven(blocks, plain);
    } finally {
      Arrays.fill(plain, (byte) 0);
    }
  }

  /** Fills {@code plain}. Returns false if the source does not answer in this way. */
  private boolean compressed(PackedBlocks packed, byte[] plain, Lane lane) throws FailureException {
    BitSet absent = new BitSet();
    absent.set(0, Pages.count(plain.length));
    if (work.base().isOpen()) {
      Optional<long[]> fingerprints =
          lane.pull.message(packed, PackedBlocks.FINGERPRINTS).flatMap(packed::fingerprints);
      if (fingerprints.isEmpty()) {
        return false;
      }
      pagesFromBase(fingerprints.get(), plain, absent);
      work.timer().lap(StageTimer.Stage.COMPARE);
    }
    if (absent.isEmpty()) {
      return true;
    }
    boolean all = absent.cardinality() == Pages.count(plain.length);
    Optional<byte[]> answer =
        lane.pull.message(packed, all ? "" : packed.pages(absent, tools.salt()));
    return answer.isPresent() && packed.unpack(answer.get(), absent, plain);
  }

  /**
   * Finds pages of the blocks anywhere in the base. {@code absent} keeps those that are not there.
   */
  private synchronized void pagesFromBase(long[] fingerprints, byte[] plain, BitSet absent)
      throws FailureException {
    CopyJobId job = work.context().head().jobId();
    BaseDisk base = work.base();
    long[] places =
        base.find(
            fingerprints,
            tools.pageIndexes(),
            new PageIndexes.Use(base.id(), head.sealId(), job),
            new Pages(source.dataKey().pageSeed(job)),
            work.context());
    absent.andNot(base.copyPages(places, plain, work.context()));
    for (int page = 0; page < fingerprints.length; page++) {
      if (fingerprints[page] == Pages.ZERO) {
        absent.clear(page);
      }
    }
  }

  /** Stores these blocks, if the tag of each is the source's. */
  private synchronized boolean proven(BitSet blocks, byte[] plain) throws FailureException {
    boolean proven = true;
    int at = 0;
    for (int block = blocks.nextSetBit(0); block >= 0; block = blocks.nextSetBit(block + 1)) {
      int length = head.storedLength(block);
      System.arraycopy(plain, at, work.buffers().plain(), 0, length);
      at += length;
      if (source.opener().holds(block, work.buffers().plain(), length, work.buffers().cipher())) {
        stored(block, ByteBuffer.wrap(work.buffers().cipher(), 0, length));
      } else {
        LOGGER.atWarn().addKeyValue("blockIndex", block).log("a block arrived wrong");
        proven = false;
      }
    }
    return proven;
  }

  /** Gets these blocks as the source stores them. */
  private void unchanged(BitSet blocks, Lane lane) throws FailureException {
    lane.pull.need(head, blocks);
    for (int block = blocks.nextSetBit(0); block >= 0; block = blocks.nextSetBit(block + 1)) {
      ByteBuffer sealed =
          lane.arriving(work.buffers().plain().length).limit(head.storedLength(block));
      // A block that opens is authentic, so its checksum is only checked if it does not open.
      lane.pull.unchecked(head, block, sealed);
      try {
        open(block, sealed);
      } catch (TamperedBlockException e) {
        LOGGER.atWarn().setCause(e).log("block does not open, fetching it again");
        lane.pull.block(head, block, sealed.rewind());
        open(block, sealed);
      }
    }
  }

  private synchronized void open(int block, ByteBuffer sealed) throws FailureException {
    BlockBuffers.Loan buffers = work.buffers();
    sealed.get(0, buffers.cipher(), 0, sealed.limit());
    source.opener().open(block, buffers.cipher(), 0, buffers.plain(), 0);
    stored(block, sealed.rewind());
  }

  @Override
  public void close() {
    threads.close();
  }
}
