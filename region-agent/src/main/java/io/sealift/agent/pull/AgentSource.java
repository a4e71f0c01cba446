package io.sealift.agent.pull;

import io.sealift.agent.envelope.SegmentHead;
import io.sealift.agent.envelope.TamperedBlockException;
import io.sealift.agent.snapshot.SealedPart;
import io.sealift.copy.FailureException;
import io.sealift.delta.PartRequest;
import io.sealift.delta.SegmentSource;
import io.sealift.disk.Blocks;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One thread's connection to the agents that have a segment. Confined to that thread. */
final class AgentSource implements SegmentSource {
  private static final Logger LOGGER = LoggerFactory.getLogger(AgentSource.class);

  private final SegmentPull pull;
  private final PulledSegment segment;
  private ByteBuffer arriving;

  /**
   * Creates a source.
   *
   * @param arriving for a block that is not compressed. If it is too small, a larger one is created
   *     at the first such block: compressed blocks need the memory
   */
  AgentSource(SegmentPull pull, PulledSegment segment, ByteBuffer arriving) {
    this.pull = pull;
    this.segment = segment;
    this.arriving = arriving;
  }

  @Override
  public Optional<byte[]> ask(PartRequest request) throws FailureException {
    SealedPart part = SealedPart.request(request, segment.dataKey());
    return pull.message(part, request).flatMap(answer -> part.open(answer, segment.dataKey()));
  }

  @Override
  public long fetch(Blocks blocks, Arrivals arrivals) throws FailureException {
    SegmentHead head = segment.head();
    if (arriving.capacity() < blocks.geometry().blockSizeBytes()) {
      arriving = ByteBuffer.allocate(blocks.geometry().blockSizeBytes());
    }
    pull.need(head, blocks.toBitSet());
    for (int block : blocks.numbers()) {
      ByteBuffer sealed = arriving.clear().limit(blocks.length(block));
      Opening opening = plain -> segment.open(block, sealed, plain);
      // A block that opens is authentic, so its checksum is only checked if it does not open.
      pull.unchecked(head, block, sealed);
      try {
        arrivals.accept(block, opening);
      } catch (TamperedBlockException e) {
        LOGGER.atWarn().setCause(e).log("block does not open, fetching it again");
        pull.block(head, block, sealed.rewind());
        arrivals.accept(block, opening);
      }
    }
    return pull.lastReadNanos();
  }
}
