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
import io.sealift.net.http.ByteRange;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.InterruptibleWaits;
import io.sealift.runtime.schedule.RetryLoop;
import io.sealift.security.signature.Hashes;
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
  record File(PartialReads.RemoteFile remote, PatchCipher key, PatchTable head) {}

  /**
   * The older version in this region, to which the patch is applied.
   *
   * @param reuse whether the patch may reuse any bytes of that version, or only whole pages
   */
  public record LocalDeltaBase(
      DeltaBaseProvider snapshots, SnapshotId id, DeltaBase version, ReuseGranularity reuse) {}

  private final SourceControlPortClient control;
  private final AttemptContext context;
  private final SegmentDownloader pull;
  private final RemoteSegment segment;
  private final Optional<LocalDeltaBase> older;

  /**
   * The kinds of patch still to try, in order: the shared patch if it is allowed, then one made
   * from this site's fingerprints.
   */
  private final Deque<PatchKind> kinds = new ArrayDeque<>();

  private Optional<File> file = Optional.empty();

  /**
   * Prepares the download of one segment's patch, without sending a request.
   *
   * @param older the local version to apply the patch to; if empty, no patch is fetched
   */
  public PatchDownload(
      SourceControlPortClient control,
      AttemptContext context,
      SegmentDownloader pull,
      RemoteSegment segment,
      Optional<LocalDeltaBase> older) {
    this.control = control;
    this.context = context;
    this.pull = pull;
    this.segment = segment;
    this.older = older;
    if (older.isPresent()) {
      if (older.get().reuse() == ReuseGranularity.ANY_BYTES) {
        kinds.add(PatchKind.SHARED);
      }
      kinds.add(PatchKind.SURVEYED);
    }
  }

  private LocalDeltaBase base() {
    return older.orElseThrow();
  }

  /**
   * Waits until the source has computed the patch, and returns the block hashes in the patch's
   * head, verified against the disk digest. Empty if there is no usable patch.
   *
   * @throws FailureException with a retryable code in an outage of the source, or if the attempt
   *     must stop
   */
  public Optional<BlockHashes> hashes() throws FailureException {
    return open().map(opened -> opened.head().hashes());
  }

  /**
   * Fetches and applies the patch windows for the receiver's missing blocks. {@code hub} gets the
   * windows that matched their hashes.
   *
   * @throws FailureException in an outage of the source, if the receiver cannot write, or if the
   *     attempt must stop
   */
  public void apply(SegmentReceiver receiver, PatchBufferPool pool, HubPatchCacheWriter hub)
      throws FailureException {
    PatchApplier applier = new PatchApplier(base().version(), base().reuse(), context);
    BitSet tried = new BitSet();
    for (int tries = 1; tries <= MAX_TRIES && open().isPresent(); tries++) {
      File opened = file.orElseThrow();
      if (tries == 1 && kinds.peek() == PatchKind.SHARED) {
        hub.begin(opened.head());
      }
      PatchWindowFetcher.WindowConsumer target =
          (place, unit) -> {
            boolean hasMatched = receiver.apply(unit, applier, pool.lenderFor(context));
            if (hasMatched) {
              hub.add(place, unit);
            }
            return hasMatched;
          };
      PatchWindowFetcher units =
          new PatchWindowFetcher(opened, receiver, target, tried, tries == MAX_TRIES);
      ParallelSegmentFetcher.run(context, pull, units);
      if (!units.isReplaced()) {
        return;
      }
      close();
    }
  }

  private Optional<File> open() throws FailureException {
    while (file.isEmpty() && !kinds.isEmpty()) {
      try {
        file = Optional.of(open(kinds.getFirst()));
      } catch (FailureException e) {
        if (!(e instanceof EnvelopeException) && !meansNoPatch(e.code())) {
          throw e;
        }
        LOGGER
            .atWarn()
            .addKeyValue("source", pull.wanted().name())
            .addKeyValue("kind", kinds.removeFirst())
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
    byte[] secret = base().snapshots().secret(base().id(), kind);
    String path =
        pull.path(
            kind == PatchKind.SHARED
                ? BlockPortUrlPath.Kind.PATCHES
                : BlockPortUrlPath.Kind.SURVEYED_PATCHES);
    for (int tries = 1; ; tries++) {
      byte[] bytes = awaitHead(path, secret);
      PatchCipher key = segment.patchKeys(secret).of(pull.segment(), bytes);
      try {
        PatchTable head = key.openHead(bytes);
        segment.require(head.hashes());
        return new File(new PartialReads.RemoteFile(path, Hashes.sha256Hex(bytes)), key, head);
      } catch (FailureException e) {
        key.close();
        if (tries == MAX_TRIES) {
          throw e;
        }
      }
    }
  }

  private byte[] awaitHead(String path, byte[] secret) throws FailureException {
    byte[] bytes = new byte[PatchTable.length(pull.wanted().geometry(), pull.segment())];
    RetryLoop pauses = new RetryLoop(context.runtime(), Backoff.POLL);
    for (int surveys = 0; ; ) {
      try {
        pull.askPatchMaker();
        pull.need(path, List.of(new ByteRange(0, bytes.length)));
        pull.readAt(0, ByteBuffer.wrap(bytes));
        return bytes;
      } catch (PatchPendingException e) {
        if (e.status() == PatchPendingException.MAKING) {
          // Back off: a hostile source could respond at once and so cause a flood of requests.
          pause(pauses);
        } else if (surveys++ < MAX_TRIES) {
          answerSurvey(secret);
        } else {
          throw e;
        }
      }
    }
  }

  private static void pause(RetryLoop pauses) throws FailureException {
    try {
      pauses.pause();
    } catch (InterruptedException e) {
      throw InterruptibleWaits.agentStopping(e);
    }
  }

  /**
   * Runs a fingerprint exchange: answers the source's questions about the older version until it
   * has no more. The answers use the control port's TLS. Encrypting them with the source's data key
   * would not hide them from other regions, which know that key too.
   */
  private void answerSurvey(byte[] secret) throws FailureException {
    FingerprintResponder answers =
        new FingerprintResponder(base().version(), PageHasher.of(secret), base().reuse(), context);
    Lock turn = pull.link().survey();
    InterruptibleWaits.lock(context.runtime(), turn, context);
    try {
      Optional<byte[]> question = send(FingerprintReply.to(new byte[0], new byte[0], secret));
      while (question.isPresent()) {
        question =
            send(FingerprintReply.to(question.get(), answers.respond(question.get()), secret));
      }
    } catch (MessageFormatException e) {
      throw new FailureException(FailureCode.UNSUPPORTED, String.valueOf(e.getMessage()), e);
    } finally {
      turn.unlock();
    }
  }

  private Optional<byte[]> send(FingerprintReply reply) throws FailureException {
    SegmentDownloader.SegmentRequest wanted = pull.wanted();
    pull.rate().read(reply.answer().length);
    Optional<byte[]> question =
        pull.ask(
            agent ->
                control.exchangeFingerprints(
                    agent,
                    wanted.source().snapshotId(),
                    wanted.ticket(),
                    reply,
                    context.trace(),
                    context));
    pull.receivedBytes().addAndGet(reply.answer().length);
    return question;
  }

  /** Wipes the file's key. */
  @Override
  public void close() {
    file.map(File::key).ifPresent(PatchCipher::close);
    file = Optional.empty();
  }
}
