package io.sealift.agent.pull;

import io.sealift.agent.attempt.AttemptContext;
import io.sealift.agent.attempt.StageTimer;
import io.sealift.agent.envelope.SegmentEncryptor;
import io.sealift.agent.envelope.SegmentHead;
import io.sealift.agent.envelope.TamperedBlockException;
import io.sealift.agent.pull.PartialReads.RemoteFile;
import io.sealift.agent.transfer.BlockClient;
import io.sealift.agent.transfer.BlockPortUrlPath;
import io.sealift.agent.transfer.SegmentResponseBody;
import io.sealift.agent.transfer.SourceAgentSelector;
import io.sealift.blocks.transfer.LinkSpeedEstimator;
import io.sealift.model.FailureException;
import io.sealift.model.QualifiedAgentId;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.StopSignal;
import io.sealift.net.http.ByteRange;
import io.sealift.protocol.message.SegmentReceipt;
import io.sealift.protocol.message.SourceSnapshot;
import io.sealift.protocol.message.TransferMode;
import io.sealift.runtime.schedule.RoleRuntime;
import io.sealift.security.signature.Hashes;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Downloads one encrypted segment, or its patch, from any agent of the source region. After a
 * broken connection, it resumes at the same byte. A block that fails to decrypt is fetched again a
 * few times. Confined to one thread.
 */
public final class SegmentDownloader implements AutoCloseable {
  private static final Logger LOGGER = LoggerFactory.getLogger(SegmentDownloader.class);
  private static final int MAX_FETCHES = 4;
  private static final int MAX_BREAKS = 2;

  /** The segment to pull, and the transfer mode that the user chose. */
  public record SegmentRequest(
      SourceSnapshot source,
      SnapshotGeometry geometry,
      SegmentReceipt receipt,
      String ticket,
      TransferMode transfer) {
    String name() {
      return "segment %d of snapshot %s in region %s"
          .formatted(receipt.segment(), source.snapshotId(), source.region());
    }
  }

  private final SourceRegionClients sources;
  private final AttemptContext context;
  private final RoleRuntime runtime;
  private final SegmentRequest wanted;
  private final StageTimer timer;
  private final StopSignal stop;
  private final AtomicLong receivedBytes;
  private final PullRateLimiter rate;
  private RemoteFile file = new RemoteFile("", "");
  private List<ByteRange> needed;
  private @Nullable SegmentResponseBody body;
  private @Nullable QualifiedAgentId serving;
  private long lastReadNanos;
  private boolean needsAll;

  /**
   * A random seed for choosing the source agent. Reusing it sends all requests to the same agent,
   * which then reads the segment from its bucket only once.
   */
  private long order;

  private long receivedAtNanos;

  public SegmentDownloader(
      SourceRegionClients sources,
      AttemptContext context,
      SegmentRequest wanted,
      StageTimer timer) {
    this(sources, context, wanted, timer, context, new AtomicLong());
  }

  private SegmentDownloader(
      SourceRegionClients sources,
      AttemptContext context,
      SegmentRequest wanted,
      StageTimer timer,
      StopSignal stop,
      AtomicLong receivedBytes) {
    this.sources = sources;
    this.context = context;
    this.wanted = wanted;
    this.timer = timer;
    this.stop = stop;
    this.rate = new PullRateLimiter(context, wanted.source().region(), timer, stop);
    this.receivedBytes = receivedBytes;
    this.needed = List.of();
    this.runtime = context.runtime();
    this.order = runtime.random().nextLong();
    this.receivedAtNanos = runtime.nanoTime();
  }

  /** Returns a downloader of the same segment for another thread. Both share a byte counter. */
  SegmentDownloader another(StopSignal stopAnother) {
    SegmentDownloader another =
        new SegmentDownloader(sources, context, wanted, timer, stopAnother, receivedBytes);
    another.order = order;
    return another;
  }

  InboundLinks.Link link() {
    return sources.links().from(wanted.source().region());
  }

  LinkSpeedEstimator speed() {
    return link().speeds().get(context.head().jobId());
  }

  /**
   * Returns the choice between a patch and whole blocks, based on the requested transfer mode, the
   * link's measured speed and the rate limit.
   */
  LinkSpeedEstimator.SendMode way() {
    return speed().sendMode(wanted.transfer(), rate.bytesPerSecond());
  }

  /**
   * Whether the measurements so far show that a patch is faster than whole blocks on this link. The
   * caller can then skip the link speed test.
   */
  public boolean prefersPatch() {
    return way() == LinkSpeedEstimator.SendMode.PATCH;
  }

  SegmentRequest wanted() {
    return wanted;
  }

  /**
   * Switches to the source agent that computes this snapshot's patches. All sites choose the same
   * agent, so each patch is computed only once.
   */
  void askPatchMaker() {
    disconnect();
    order = wanted.source().snapshotId().value().hashCode();
  }

  /** Returns the URL path of the segment's file or patch at the source agent's block port. */
  String path(BlockPortUrlPath.Kind kind) {
    return BlockPortUrlPath.of(kind, wanted.source().snapshotId(), segment());
  }

  /**
   * Declares which byte ranges of the remote file the caller will read next, so that only those are
   * requested. The caller must read them in ascending order.
   */
  void need(RemoteFile next, List<ByteRange> ranges) {
    if (!next.path().equals(file.path())) {
      disconnect();
    }
    file = next;
    needed = ranges;
  }

  void need(String path, List<ByteRange> ranges) {
    need(new RemoteFile(path, ""), ranges);
  }

  PullRateLimiter rate() {
    return rate;
  }

  /**
   * Declares which of the segment's blocks the caller will read next, so that only those are
   * requested from the source. The caller must read them in ascending order.
   */
  void need(SegmentHead head, BitSet blocks) {
    need(path(BlockPortUrlPath.Kind.SEGMENTS), head.rangesOf(blocks));
  }

  /** Whether the byte at this position of the file is in the ranges set by {@link #need}. */
  boolean needs(long offset) {
    return needed.stream().anyMatch(range -> range.first() <= offset && offset < range.end());
  }

  /** Counts the bytes that have crossed the link for this segment. */
  public AtomicLong receivedBytes() {
    return receivedBytes;
  }

  private void received(long bytes) {
    long now = runtime.nanoTime();
    link().rate().arrived(bytes, receivedAtNanos, now);
    receivedAtNanos = now;
    timer.lap(StageTimer.Stage.NETWORK);
  }

  private int headLength() {
    return SegmentEncryptor.headLength(wanted.geometry(), wanted.receipt().segment());
  }

  int segment() {
    return wanted.receipt().segment();
  }

  /**
   * Tells the downloader that all blocks will be fetched, because none can be reused locally. On a
   * link without a region limit or high latency, {@link #head} then requests the whole file at
   * once.
   */
  public void expectAllBlocks() {
    needsAll = true;
  }

  /** Returns the segment's head, checked against its hash in the source's manifest. */
  byte[] head() throws FailureException {
    boolean isOneRequest =
        needsAll && !rate.region().isLimited() && !link().connections().hasHighLatency();

    byte[] bytes = new byte[headLength()];
    need(
        path(BlockPortUrlPath.Kind.SEGMENTS),
        List.of(new ByteRange(0, isOneRequest ? wanted.receipt().storedBytes() : bytes.length)));
    for (int fetch = 0; fetch < MAX_FETCHES; fetch++) {
      readAt(0, ByteBuffer.wrap(bytes));
      if (Hashes.sha256Hex(bytes).equals(wanted.receipt().digest())) {
        return bytes;
      }
      LOGGER
          .atWarn()
          .addKeyValue("source", wanted.name())
          .log("bad segment head, fetching it again");
      chooseAgentAgain();
    }
    throw new SourceDamageCheck(this, sources.blocks(), stop).failure("the head", 0);
  }

  /**
   * Reads and discards the padding at the end of the segment file, if the open response delivers it
   * next. A connection can be reused only after its response was read to the end.
   */
  void skipPadding(SegmentHead head, ByteBuffer buffer) throws FailureException {
    long offset = head.paddingOffset();
    if (offset < head.fileLength() && body != null && body.isAt(offset)) {
      needed = List.of(new ByteRange(offset, head.fileLength()));
      readAt(offset, buffer.clear().limit((int) (head.fileLength() - offset)));
    }
  }

  /**
   * Downloads a block's ciphertext into {@code target}, and calls {@code opener} to decrypt and
   * verify it. A block that fails is fetched again, up to {@link #MAX_FETCHES} times in all.
   */
  void block(SegmentHead head, int block, ByteBuffer target, BlockDecryptor opener)
      throws FailureException {
    for (int fetch = 0; fetch < MAX_FETCHES; fetch++) {
      readAt(head.offset(block), target.rewind());
      try {
        opener.open();
        return;
      } catch (TamperedBlockException e) {
        LOGGER
            .atWarn()
            .addKeyValue("source", wanted.name())
            .addKeyValue("blockIndex", block)
            .log("bad block, fetching it again");
        chooseAgentAgain();
      }
    }
    throw new SourceDamageCheck(this, sources.blocks(), stop).failure("block " + block, block);
  }

  <T> T ask(SourceAgentSelector.Call<T> call) throws FailureException {
    return sources.agents().callAny(wanted.source().region(), order, stop, call);
  }

  private void chooseAgentAgain() {
    disconnect();
    order = runtime.random().nextLong();
  }

  /** Decrypts and verifies a downloaded block. */
  @FunctionalInterface
  interface BlockDecryptor {
    void open() throws FailureException;
  }

  /** Returns the duration of the last read, excluding the wait for its first bytes. */
  long lastReadNanos() {
    return lastReadNanos;
  }

  /** Fills the buffer from this offset of the remote file. Reconnects if the connection breaks. */
  void readAt(long offset, ByteBuffer target) throws FailureException {
    int start = target.position();
    stop.check();
    PartialReads partial = sources.links().partialReads();
    partial.take(file, offset, target);

    int length = target.limit() - start;
    try {
      if (target.hasRemaining()) {
        fetch(new ByteRange(offset, offset + length), target);
      }
      receivedBytes.addAndGet(length);
    } catch (FailureException e) {
      partial.keep(file, offset, target.duplicate().flip().position(start));
      throw e;
    }
  }

  /** Keeps bytes that were read but not used, for the next {@link #readAt} of any attempt. */
  void unread(long offset, ByteBuffer bytes) {
    receivedBytes.addAndGet(-bytes.remaining());
    sources.links().partialReads().keep(file, offset, bytes);
  }

  /** Fills the rest of the buffer with the last bytes of the range. */
  private void fetch(ByteRange whole, ByteBuffer target) throws FailureException {
    int count = target.remaining();
    rate.read(count);
    for (int breaks = 0; ; breaks++) {
      long tried = runtime.nanoTime();
      ByteRange rest = new ByteRange(whole.end() - target.remaining(), whole.end());
      try {
        SegmentResponseBody from = connected(rest);
        long began = runtime.nanoTime();
        from.readFully(target);
        // Scale the time to the whole range, or a resumed read would make the link look fast.
        lastReadNanos = (runtime.nanoTime() - began) * whole.length() / rest.length();
        link().connections().arrived(count, from.roundTripNanos(), runtime.nanoTime());
        received(count);
        return;
      } catch (FailureException e) {
        // If connecting has timed out, no source agent answers. Then fail now instead of retrying.
        boolean isSilent =
            body == null && runtime.nanoTime() - tried > SourceAgentSelector.TIMEOUT.toNanos();
        disconnect();
        @Nullable QualifiedAgentId failed = serving;
        if (failed != null) {
          // Record this source agent's failure, so that the retry prefers another agent.
          sources.agents().failed(failed, e);
        }
        if (breaks >= MAX_BREAKS || isSilent || !SourceAgentSelector.retryMayHelp(e.code())) {
          throw e;
        }
        LOGGER
            .atInfo()
            .addKeyValue("source", wanted.name())
            .addKeyValue("offset", whole.end() - target.remaining())
            .addKeyValue("reason", e.getMessage())
            .log("connection lost, continuing at the same byte");
      }
    }
  }

  private SegmentResponseBody connected(ByteRange read) throws FailureException {
    SegmentResponseBody current = body;
    if (current != null && current.isAt(read.first())) {
      return current;
    }
    disconnect();
    List<ByteRange> ranges = sources.links().partialReads().toRequest(file, needed, read);
    var pull = new BlockClient.RangeRequest(file.path(), ranges, wanted.ticket());
    SegmentResponseBody opened =
        ask(
            agent -> {
              serving = agent.name();
              return sources.blocks().pull(agent, pull, stop);
            });
    body = opened;
    timer.lap(StageTimer.Stage.SOURCE);
    return opened;
  }

  void disconnect() {
    if (body != null) {
      body.close();
      body = null;
    }
  }

  @Override
  public void close() {
    disconnect();
  }
}
