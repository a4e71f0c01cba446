package io.sealift.agent.pull;

import io.sealift.agent.attempt.AttemptContext;
import io.sealift.agent.envelope.EnvelopeException;
import io.sealift.agent.envelope.PatchHead;
import io.sealift.agent.envelope.PatchKey;
import io.sealift.agent.grant.SourceClient;
import io.sealift.agent.patch.PassedOnPatch;
import io.sealift.agent.snapshot.OlderSnapshots;
import io.sealift.agent.snapshot.PatchKind;
import io.sealift.agent.transfer.BlockPath;
import io.sealift.agent.transfer.PatchPendingException;
import io.sealift.agent.transfer.SurveyReply;
import io.sealift.blocks.disk.BlockHashes;
import io.sealift.blocks.patch.OlderVersion;
import io.sealift.blocks.patch.Pages;
import io.sealift.blocks.patch.Reuse;
import io.sealift.blocks.patch.SurveyAnswers;
import io.sealift.blocks.patch.UnitApplier;
import io.sealift.blocks.patch.UnitPool;
import io.sealift.blocks.transfer.SegmentReceiver;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotId;
import io.sealift.net.http.ByteRange;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.Interrupts;
import io.sealift.runtime.schedule.Retries;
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
 * The patch of one segment at its source. It only saves traffic: if the source has none, or if it
 * is damaged or hostile, blocks stay missing and are fetched whole. An outage fails the attempt,
 * because waiting is cheaper than whole blocks on a slow link. Confined to the attempt's thread.
 */
public final class PulledPatch implements AutoCloseable {
  private static final Logger LOGGER = LoggerFactory.getLogger(PulledPatch.class);

  /** For a head, for the units, and for a survey that the source has lost. */
  private static final int MAX_TRIES = 3;

  /** A file with a head that has opened. */
  record File(String path, PatchKey key, PatchHead head) {}

  /**
   * This region's older version.
   *
   * @param reuse what the source may use of it
   */
  public record Base(OlderSnapshots snapshots, SnapshotId id, OlderVersion version, Reuse reuse) {}

  private final SourceClient control;
  private final AttemptContext context;
  private final SegmentPull pull;
  private final PulledSegment segment;
  private final Optional<Base> older;

  /** The kinds that the source may have. The best one is first. */
  private final Deque<PatchKind> kinds = new ArrayDeque<>();

  private Optional<File> file = Optional.empty();

  /** Fetches nothing yet. Without an older version, there is no patch. */
  public PulledPatch(
      SourceClient control,
      AttemptContext context,
      SegmentPull pull,
      PulledSegment segment,
      Optional<Base> older) {
    this.control = control;
    this.context = context;
    this.pull = pull;
    this.segment = segment;
    this.older = older;
    older
        .filter(base -> base.reuse() == Reuse.ANY_BYTES)
        .ifPresent(base -> kinds.add(PatchKind.SHARED));
    older.ifPresent(base -> kinds.add(PatchKind.SURVEYED));
  }

  private Base base() {
    return older.orElseThrow();
  }

  /**
   * Waits until the source has made the patch. Returns the segment's hashes, which match the
   * digest.
   */
  public Optional<BlockHashes> hashes() throws FailureException {
    return open().map(opened -> opened.head().hashes());
  }

  /**
   * Gives the receiver the units for its missing blocks. {@code hub} gets those that were right.
   */
  public void apply(SegmentReceiver receiver, UnitPool pool, PassedOnPatch hub)
      throws FailureException {
    UnitApplier applier = new UnitApplier(base().version(), base().reuse(), context);
    BitSet tried = new BitSet();
    for (int tries = 1; tries <= MAX_TRIES && open().isPresent(); tries++) {
      File opened = file.orElseThrow();
      if (tries == 1 && kinds.peek() == PatchKind.SHARED) {
        hub.begin(opened.head());
      }
      PatchUnits.Target target =
          (place, unit) -> {
            boolean hasMatched = receiver.apply(unit, applier, pool.to(context));
            if (hasMatched) {
              hub.add(place, unit);
            }
            return hasMatched;
          };
      PatchUnits units = new PatchUnits(opened, receiver, target, tried, tries == MAX_TRIES);
      ParallelPull.run(context, pull, units);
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

  /** If the source itself is the cause, the request for whole blocks says so. */
  private static boolean meansNoPatch(FailureCode code) {
    return code == FailureCode.NEEDS_UPGRADE
        || (!code.retryable() && code != FailureCode.CANCELLED);
  }

  private File open(PatchKind kind) throws FailureException {
    byte[] secret = base().snapshots().secret(base().id(), kind);
    String path =
        pull.path(
            kind == PatchKind.SHARED ? BlockPath.Kind.PATCHES : BlockPath.Kind.SURVEYED_PATCHES);
    for (int tries = 1; ; tries++) {
      byte[] bytes = awaitHead(path, secret);
      PatchKey key = segment.patchKeys(secret).of(pull.segment(), bytes);
      try {
        PatchHead head = key.openHead(bytes);
        segment.require(head.hashes());
        return new File(path, key, head);
      } catch (FailureException e) {
        key.close();
        if (tries == MAX_TRIES) {
          throw e;
        }
      }
    }
  }

  private byte[] awaitHead(String path, byte[] secret) throws FailureException {
    byte[] bytes = new byte[PatchHead.length(pull.wanted().geometry(), pull.segment())];
    Retries pauses = new Retries(Backoff.POLL);
    for (int surveys = 0; ; ) {
      try {
        pull.askPatchMaker();
        pull.need(path, List.of(new ByteRange(0, bytes.length)));
        pull.readAt(0, ByteBuffer.wrap(bytes));
        return bytes;
      } catch (PatchPendingException e) {
        if (e.status() == PatchPendingException.MAKING) {
          // An honest source has waited already. A hostile one must not make this a flood.
          pause(pauses);
        } else if (surveys++ < MAX_TRIES) {
          answerSurvey(secret);
        } else {
          throw e;
        }
      }
    }
  }

  private static void pause(Retries pauses) throws FailureException {
    try {
      pauses.pause();
    } catch (InterruptedException e) {
      throw Interrupts.agentStopping(e);
    }
  }

  /** The prints cross the control port, because other regions have the source's data key too. */
  private void answerSurvey(byte[] secret) throws FailureException {
    SurveyAnswers answers =
        new SurveyAnswers(base().version(), Pages.of(secret), base().reuse(), context);
    Lock turn = pull.link().survey();
    Interrupts.lock(turn, context);
    try {
      Optional<byte[]> question = send(SurveyReply.to(new byte[0], new byte[0], secret));
      while (question.isPresent()) {
        question = send(SurveyReply.to(question.get(), answers.answer(question.get()), secret));
      }
    } catch (MessageFormatException e) {
      throw new FailureException(FailureCode.UNSUPPORTED, String.valueOf(e.getMessage()), e);
    } finally {
      turn.unlock();
    }
  }

  private Optional<byte[]> send(SurveyReply reply) throws FailureException {
    SegmentPull.Wanted wanted = pull.wanted();
    pull.rate().read(reply.answer().length);
    Optional<byte[]> question =
        pull.ask(
            agent ->
                control.survey(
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
    file.map(File::key).ifPresent(PatchKey::close);
    file = Optional.empty();
  }
}
