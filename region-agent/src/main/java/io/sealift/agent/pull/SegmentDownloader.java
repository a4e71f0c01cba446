package io.sealift.agent.pull;

import io.sealift.agent.attempt.AttemptContext;
import io.sealift.agent.attempt.StageTimer;
import io.sealift.agent.envelope.SegmentDecryptor;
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
import io.sealift.model.digest.Hashes;
import io.sealift.net.http.ByteRange;
import io.sealift.protocol.message.SegmentReceipt;
import io.sealift.protocol.message.SourceSnapshot;
import io.sealift.protocol.message.TransferMode;
import io.sealift.runtime.schedule.RoleRuntime;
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
  private static final int MAX_RECONNECTS = 2;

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
  private final SegmentRequest request;
  private final StageTimer timer;
  private final StopSignal stop;
  private final AtomicLong receivedBytes;
  private final PullRateLimiter rateLimiter;
  private RemoteFile file = new RemoteFile("", "");
  private List<ByteRange> neededRanges;
  private @Nullable SegmentResponseBody body;
  private @Nullable QualifiedAgentId servingAgent;
  private long lastReadNanos;
  private boolean needsAllBlocks;

  /**
   * A random seed for choosing the source agent. Reusing it sends all requests to the same agent,
   * which then reads the segment from its bucket only once.
   */
  private long agentSeed;

  private long receivedAtNanos;

  public SegmentDownloader(
      SourceRegionClients sources,
      AttemptContext context,
      SegmentRequest request,
      StageTimer timer) {
    this(sources, context, request, timer, context, new AtomicLong());
  }

  private SegmentDownloader(
      SourceRegionClients sources,
      AttemptContext context,
      SegmentRequest request,
      StageTimer timer,
      StopSignal stop,
      AtomicLong receivedBytes) {
    this.sources = sources;
    this.context = context;
    this.request = request;
    this.timer = timer;
    this.stop = stop;
    this.rateLimiter = new PullRateLimiter(context, request.source().region(), timer, stop);
    this.receivedBytes = receivedBytes;
    this.neededRanges = List.of();
    this.runtime = context.runtime();
    this.agentSeed = runtime.random().nextLong();
    this.receivedAtNanos = runtime.nanoTime();
  }

  /** Returns a downloader of the same segment for another thread. Both share a byte counter. */
  SegmentDownloader fork(StopSignal forkStop) {
    SegmentDownloader forked =
        new SegmentDownloader(sources, context, request, timer, forkStop, receivedBytes);
    forked.agentSeed = agentSeed;
    return forked;
  }

  InboundLinks.Link link() {
    return sources.links().from(request.source().region());
  }

  LinkSpeedEstimator speedEstimator() {
    return link().speeds().get(context.head().jobId());
  }

  /**
   * Returns the choice between a patch and whole blocks, based on the requested transfer mode, the
   * link's measured speed and the rate limit.
   */
  LinkSpeedEstimator.SendMode sendMode() {
    return speedEstimator().sendMode(request.transfer(), rateLimiter.bytesPerSecond());
  }

  /**
   * Whether the measurements so far show that a patch is faster than whole blocks on this link. The
   * caller can then skip the link speed test.
   */
  public boolean prefersPatch() {
    return sendMode() == LinkSpeedEstimator.SendMode.PATCH;
  }

  SegmentRequest request() {
    return request;
  }

  /**
   * Switches to the source agent that computes this snapshot's patches. All sites choose the same
   * agent, so each patch is computed only once.
   */
  void switchToPatchAgent() {
    disconnect();
    agentSeed = request.source().snapshotId().value().hashCode();
  }

  /** Returns the URL path of the segment's file or patch at the source agent's block port. */
  String path(BlockPortUrlPath.Kind kind) {
    return BlockPortUrlPath.of(kind, request.source().snapshotId(), segment());
  }

  /**
   * Declares which byte ranges of the remote file the caller will read next, so that only those are
   * requested. The caller must read them in ascending order.
   */
  void expectRanges(RemoteFile nextFile, List<ByteRange> ranges) {
    if (!nextFile.path().equals(file.path())) {
      disconnect();
    }
    file = nextFile;
    neededRanges = ranges;
  }

  void expectRanges(String path, List<ByteRange> ranges) {
    expectRanges(new RemoteFile(path, ""), ranges);
  }

  PullRateLimiter rateLimiter() {
    return rateLimiter;
  }

  /**
   * Declares which of the segment's blocks the caller will read next, so that only those are
   * requested from the source. The caller must read them in ascending order.
   */
  void expectRanges(SegmentHead head, BitSet blocks) {
    expectRanges(path(BlockPortUrlPath.Kind.SEGMENTS), head.rangesOf(blocks));
  }

  /**
   * Whether the byte at this position of the file is in the ranges set by {@link #expectRanges}.
   */
  boolean isExpected(long offset) {
    return neededRanges.stream().anyMatch(range -> range.first() <= offset && offset < range.end());
  }

  /** Counts the bytes that have crossed the link for this segment. */
  public AtomicLong receivedBytes() {
    return receivedBytes;
  }

  private void recordReceived(long bytes) {
    long now = runtime.nanoTime();
    link().throughput().recordArrival(bytes, receivedAtNanos, now);
    receivedAtNanos = now;
    timer.lap(StageTimer.Stage.NETWORK);
  }

  private int headLength() {
    return SegmentDecryptor.headLength(request.geometry(), request.receipt());
  }

  int segment() {
    return request.receipt().segment();
  }

  /**
   * Tells the downloader that all blocks will be fetched, because none can be reused locally. On a
   * link without a region limit or high latency, {@link #fetchHead} then requests the whole file at
   * once.
   */
  public void expectAllBlocks() {
    needsAllBlocks = true;
  }

  /** Returns the segment's head, checked against its hash in the source's manifest. */
  byte[] fetchHead() throws FailureException {
    boolean isOneRequest =
        needsAllBlocks
            && request.receipt().overlay().isEmpty()
            && !rateLimiter.regionLimiter().isLimited()
            && !link().connections().hasHighLatency();

    byte[] bytes = new byte[headLength()];
    expectRanges(
        path(BlockPortUrlPath.Kind.SEGMENTS),
        List.of(new ByteRange(0, isOneRequest ? request.receipt().storedBytes() : bytes.length)));
    for (int tries = 0; tries < MAX_FETCHES; tries++) {
      readAt(0, ByteBuffer.wrap(bytes));
      if (Hashes.sha256Hex(bytes).equals(request.receipt().digest())) {
        return bytes;
      }
      LOGGER
          .atWarn()
          .addKeyValue("source", request.name())
          .log("bad segment head, fetching it again");
      reselectAgent();
    }
    throw new SourceDamageCheck(this, sources.blocks(), stop).diagnose("the head", 0);
  }

  /**
   * Reads and discards the padding at the end of the segment file, if the open response delivers it
   * next. A connection can be reused only after its response was read to the end.
   */
  void skipPadding(SegmentHead head, ByteBuffer buffer) throws FailureException {
    long offset = head.paddingOffset();
    if (offset < head.fileLength() && body != null && body.isAt(offset)) {
      neededRanges = List.of(new ByteRange(offset, head.fileLength()));
      readAt(offset, buffer.clear().limit((int) (head.fileLength() - offset)));
    }
  }

  /**
   * Downloads a block's ciphertext into {@code target}, and calls {@code decryptor} to decrypt and
   * verify it. A block that fails is fetched again, up to {@link #MAX_FETCHES} times in all.
   */
  void fetchBlock(SegmentHead head, int block, ByteBuffer target, BlockDecryptor decryptor)
      throws FailureException {
    for (int tries = 0; tries < MAX_FETCHES; tries++) {
      readAt(head.offset(block), target.rewind());
      try {
        decryptor.open();
        return;
      } catch (TamperedBlockException e) {
        LOGGER
            .atWarn()
            .addKeyValue("source", request.name())
            .addKeyValue("blockIndex", block)
            .log("bad block, fetching it again");
        reselectAgent();
      }
    }
    throw new SourceDamageCheck(this, sources.blocks(), stop).diagnose("block " + block, block);
  }

  <T> T callSource(SourceAgentSelector.Call<T> call) throws FailureException {
    return sources.agents().callAny(request.source().region(), agentSeed, stop, call);
  }

  private void reselectAgent() {
    disconnect();
    agentSeed = runtime.random().nextLong();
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
    PartialReads partialReads = sources.links().partialReads();
    partialReads.take(file, offset, target);

    int length = target.limit() - start;
    try {
      if (target.hasRemaining()) {
        fetch(new ByteRange(offset, offset + length), target);
      }
      receivedBytes.addAndGet(length);
    } catch (FailureException e) {
      partialReads.put(file, offset, target.duplicate().flip().position(start));
      throw e;
    }
  }

  /** Keeps bytes that were read but not used, for the next {@link #readAt} of any attempt. */
  void unread(long offset, ByteBuffer bytes) {
    receivedBytes.addAndGet(-bytes.remaining());
    sources.links().partialReads().put(file, offset, bytes);
  }

  /** Fills the rest of the buffer with the last bytes of the range. */
  private void fetch(ByteRange range, ByteBuffer target) throws FailureException {
    int count = target.remaining();
    rateLimiter.acquireForRead(count);
    for (int reconnects = 0; ; reconnects++) {
      long connectStartNanos = runtime.nanoTime();
      ByteRange remainingRange = new ByteRange(range.end() - target.remaining(), range.end());
      try {
        SegmentResponseBody response = ensureConnected(remainingRange);
        long readStartNanos = runtime.nanoTime();
        response.readFully(target);
        // Scale the time to the whole range, or a resumed read would make the link look fast.
        lastReadNanos =
            (runtime.nanoTime() - readStartNanos) * range.length() / remainingRange.length();
        link()
            .connections()
            .recordBytesReceived(count, response.roundTripNanos(), runtime.nanoTime());
        recordReceived(count);
        return;
      } catch (FailureException e) {
        // If connecting has timed out, no source agent answers. Then fail now instead of retrying.
        boolean hasTimedOut =
            body == null
                && runtime.nanoTime() - connectStartNanos > SourceAgentSelector.TIMEOUT.toNanos();
        disconnect();
        @Nullable QualifiedAgentId failedAgent = servingAgent;
        if (failedAgent != null) {
          // Record this source agent's failure, so that the retry prefers another agent.
          sources.agents().recordFailure(failedAgent, e);
        }
        if (reconnects >= MAX_RECONNECTS
            || hasTimedOut
            || !SourceAgentSelector.retryMayHelp(e.code())) {
          throw e;
        }
        LOGGER
            .atInfo()
            .addKeyValue("source", request.name())
            .addKeyValue("offset", range.end() - target.remaining())
            .addKeyValue("reason", e.getMessage())
            .log("connection lost, continuing at the same byte");
      }
    }
  }

  private SegmentResponseBody ensureConnected(ByteRange range) throws FailureException {
    SegmentResponseBody current = body;
    if (current != null && current.isAt(range.first())) {
      return current;
    }
    disconnect();
    List<ByteRange> ranges =
        sources.links().partialReads().rangesToRequest(file, neededRanges, range);
    var rangeRequest = new BlockClient.RangeRequest(file.path(), ranges, request.ticket());
    SegmentResponseBody newBody =
        callSource(agent -> {
          servingAgent = agent.qualifiedId();
          return sources.blocks().pull(agent, rangeRequest, stop);
        });
    body = newBody;
    timer.lap(StageTimer.Stage.SOURCE);
    return newBody;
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
