package io.sealift.agent.pull;

import io.sealift.agent.attempt.AttemptContext;
import io.sealift.agent.envelope.EnvelopeException;
import io.sealift.agent.envelope.PatchCipher;
import io.sealift.agent.envelope.PatchTable;
import io.sealift.agent.grant.SourceControlPortClient;
import io.sealift.agent.patch.HubPatchCacheWriter;
import io.sealift.agent.snapshot.DeltaBaseProvider;
import io.sealift.agent.snapshot.PatchKind;
import io.sealift.agent.transfer.BlockPortUrlPath;
import io.sealift.agent.transfer.FingerprintReply;
import io.sealift.agent.transfer.PatchPendingException;
import io.sealift.blocks.disk.BlockHashes;
import io.sealift.blocks.patch.DeltaBase;
import io.sealift.blocks.patch.FingerprintResponder;
import io.sealift.blocks.patch.PageHasher;
import io.sealift.blocks.patch.PatchApplier;
import io.sealift.blocks.patch.PatchBufferPool;
import io.sealift.blocks.patch.ReuseGranularity;
import io.sealift.blocks.transfer.SegmentReceiver;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotId;
import io.sealift.model.digest.Hashes;
import io.sealift.net.http.ByteRange;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.InterruptibleWaits;
import io.sealift.runtime.schedule.RetryLoop;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Downloads one segment's patch from the source region, and applies it. A patch only saves traffic:
 * if the source has none, or if it is damaged or hostile, blocks stay missing and are fetched
 * whole. An outage fails the attempt, because waiting is cheaper than whole blocks on a slow link.
 * Confined to the attempt's thread.
 */
public final class PatchDownload implements AutoCloseable {
  private static final Logger LOGGER = LoggerFactory.getLogger(PatchDownload.class);

  /**
   * The maximum number of tries for each step: completing the fingerprint exchange, fetching the
   * patch file's head, and fetching its patch windows.
   */
  private static final int MAX_TRIES = 3;

  /** A patch file at the source, with its key and its decrypted head. */
  record File(PartialReads.RemoteFile remote, PatchCipher cipher, PatchTable table) {}

  /**
   * The older version in this region, to which the patch is applied.
   *
   * @param reuse whether the patch may reuse any bytes of that version, or only whole pages
   */
  public record LocalDeltaBase(
      DeltaBaseProvider bases, SnapshotId id, DeltaBase base, ReuseGranularity reuse) {}

  private final SourceControlPortClient controlClient;
  private final AttemptContext context;
  private final SegmentDownloader downloader;
  private final RemoteSegment segment;
  private final Optional<LocalDeltaBase> localBase;

  /**
   * The kinds of patch still to try, in order: the shared patch if it is allowed, then one made
   * from this site's fingerprints.
   */
  private final Deque<PatchKind> remainingKinds = new ArrayDeque<>();

  private Optional<File> file = Optional.empty();

  /**
   * Prepares the download of one segment's patch, without sending a request.
   *
   * @param localBase the local version to apply the patch to; if empty, no patch is fetched
   */
  public PatchDownload(
      SourceControlPortClient controlClient,
      AttemptContext context,
      SegmentDownloader downloader,
      RemoteSegment segment,
      Optional<LocalDeltaBase> localBase) {
    this.controlClient = controlClient;
    this.context = context;
    this.downloader = downloader;
    this.segment = segment;
    this.localBase = localBase;
    if (localBase.isPresent()) {
      if (localBase.get().reuse() == ReuseGranularity.ANY_BYTES) {
        remainingKinds.add(PatchKind.SHARED);
      }
      remainingKinds.add(PatchKind.FINGERPRINT_BASED);
    }
  }

  private LocalDeltaBase base() {
    return localBase.orElseThrow();
  }

  /**
   * Waits until the source has computed the patch, and returns the block hashes in the patch's
   * head, verified against the disk digest. Empty if there is no usable patch.
   *
   * @throws FailureException with a retryable code in an outage of the source, or if the attempt
   *     must stop
   */
  public Optional<BlockHashes> hashes() throws FailureException {
    return open().map(patchFile -> patchFile.table().hashes());
  }

  /**
   * Fetches and applies the patch windows for the receiver's missing blocks. {@code hubCache} gets
   * the windows that matched their hashes.
   *
   * @throws FailureException in an outage of the source, if the receiver cannot write, or if the
   *     attempt must stop
   */
  public void apply(SegmentReceiver receiver, PatchBufferPool pool, HubPatchCacheWriter hubCache)
      throws FailureException {
    PatchApplier applier = new PatchApplier(base().base(), base().reuse(), context);
    BitSet triedBlocks = new BitSet();
    for (int tries = 1; tries <= MAX_TRIES && open().isPresent(); tries++) {
      File patchFile = file.orElseThrow();
      if (tries == 1 && remainingKinds.peek() == PatchKind.SHARED) {
        hubCache.begin(patchFile.table());
      }
      PatchWindowFetcher.WindowConsumer consumer =
          (location, window) -> {
            boolean hasMatched = receiver.apply(window, applier, pool.lenderFor(context));
            if (hasMatched) {
              hubCache.add(location, window);
            }
            return hasMatched;
          };
      PatchWindowFetcher fetcher =
          new PatchWindowFetcher(patchFile, receiver, consumer, triedBlocks, tries == MAX_TRIES);
      ParallelSegmentFetcher.run(context, downloader, fetcher);
      if (!fetcher.isReplaced()) {
        return;
      }
      close();
    }
  }

  private Optional<File> open() throws FailureException {
    while (file.isEmpty() && !remainingKinds.isEmpty()) {
      try {
        file = Optional.of(open(remainingKinds.getFirst()));
      } catch (FailureException e) {
        if (!(e instanceof EnvelopeException) && !meansNoPatch(e.code())) {
          throw e;
        }
        LOGGER
            .atWarn()
            .addKeyValue("source", downloader.request().name())
            .addKeyValue("kind", remainingKinds.removeFirst())
            .addKeyValue("reason", e.getMessage())
            .log("no patch, transferring more");
      }
    }
    return file;
  }

  /**
   * Whether this failure means that the copy should continue without the patch. If the source
   * snapshot itself is faulty, the later request for whole blocks fails too.
   */
  private static boolean meansNoPatch(FailureCode code) {
    return code == FailureCode.NEEDS_UPGRADE
        || (!code.retryable() && code != FailureCode.CANCELLED);
  }

  private File open(PatchKind kind) throws FailureException {
    byte[] secret = base().bases().secret(base().id(), kind);
    String path =
        downloader.path(
            kind == PatchKind.SHARED
                ? BlockPortUrlPath.Kind.PATCHES
                : BlockPortUrlPath.Kind.FINGERPRINT_BASED_PATCHES);
    for (int tries = 1; ; tries++) {
      byte[] head = awaitHead(path, secret);
      PatchCipher cipher = segment.patchKeys(secret).of(downloader.segment(), head);
      try {
        PatchTable table = cipher.openHead(head);
        segment.require(table.hashes());
        return new File(new PartialReads.RemoteFile(path, Hashes.sha256Hex(head)), cipher, table);
      } catch (FailureException e) {
        cipher.close();
        if (tries == MAX_TRIES) {
          throw e;
        }
      }
    }
  }

  private byte[] awaitHead(String path, byte[] secret) throws FailureException {
    byte[] head =
        new byte[PatchTable.length(downloader.request().geometry(), downloader.segment())];
    RetryLoop retries = new RetryLoop(context.runtime(), Backoff.POLL);
    for (int exchangeCount = 0; ; ) {
      try {
        downloader.switchToPatchAgent();
        downloader.expectRanges(path, List.of(new ByteRange(0, head.length)));
        downloader.readAt(0, ByteBuffer.wrap(head));
        return head;
      } catch (PatchPendingException e) {
        if (e.status() == PatchPendingException.STATUS_COMPUTING) {
          // Back off: a hostile source could respond at once and so cause a flood of requests.
          pause(retries);
        } else if (exchangeCount++ < MAX_TRIES) {
          exchangeFingerprints(secret);
        } else {
          throw e;
        }
      }
    }
  }

  private static void pause(RetryLoop retries) throws FailureException {
    try {
      retries.pause();
    } catch (InterruptedException e) {
      throw InterruptibleWaits.agentStopping(e);
    }
  }

  /**
   * Runs a fingerprint exchange: answers the source's questions about the older version until it
   * has no more. The answers use the control port's TLS. Encrypting them with the source's data key
   * would not hide them from other regions, which know that key too.
   */
  private void exchangeFingerprints(byte[] secret) throws FailureException {
    FingerprintResponder responder =
        new FingerprintResponder(base().base(), PageHasher.of(secret), base().reuse(), context);
    Lock exchangeLock = downloader.link().exchangeLock();
    InterruptibleWaits.lock(context.runtime(), exchangeLock, context);
    try {
      Optional<byte[]> question = send(FingerprintReply.to(new byte[0], new byte[0], secret));
      while (question.isPresent()) {
        question =
            send(FingerprintReply.to(question.get(), responder.respond(question.get()), secret));
      }
    } catch (MessageFormatException e) {
      throw new FailureException(FailureCode.UNSUPPORTED, String.valueOf(e.getMessage()), e);
    } finally {
      exchangeLock.unlock();
    }
  }

  private Optional<byte[]> send(FingerprintReply reply) throws FailureException {
    SegmentDownloader.SegmentRequest request = downloader.request();
    downloader.rateLimiter().acquireForRead(reply.answer().length);
    Optional<byte[]> question =
        downloader.callSource(agent ->
            controlClient.exchangeFingerprints(
                agent,
                request.source().snapshotId(),
                request.ticket(),
                reply,
                context.trace(),
                context));
    downloader.receivedBytes().addAndGet(reply.answer().length);
    return question;
  }

  /** Wipes the file's key. */
  @Override
  public void close() {
    file.map(File::cipher).ifPresent(PatchCipher::close);
    file = Optional.empty();
  }
}
