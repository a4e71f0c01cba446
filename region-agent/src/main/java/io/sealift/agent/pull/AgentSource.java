package io.sealift.agent.pull;

import io.sealift.agent.envelope.SegmentHead;
import io.sealift.agent.snapshot.SealedPart;
import io.sealift.copy.FailureException;
import io.sealift.delta.PartRequest;
import io.sealift.delta.SegmentSource;
import io.sealift.disk.Blocks;
import java.nio.ByteBuffer;

/** One thread's connection to the agents that have a segment. Confined to that thread. */
final class AgentSource implements SegmentSource {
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
  public Answer ask(PartRequest request) {
    SealedPart part = SealedPart.request(request, segment.dataKey());
    return () ->
        pull.message(part, request).flatMap(answer -> part.open(answer, segment.dataKey()));
  }

  @Override
  public long fetch(Blocks blocks, Arrivals arrivals) throws FailureException {
    SegmentHead head = segment.head();
    if (arriving.capacity() < blocks.geometry().blockSizeBytes()) {
      arriving = ByteBuffer.allocate(blocks.geometry().blockSizeBytes());
    }
    pull.rate().request(blocks.bytes());
    pull.need(head, blocks.toBitSet());
    for (int block : blocks.numbers()) {
      ByteBuffer sealed = arriving.clear().limit(blocks.length(block));
      Opening opening = plain -> segment.open(block, sealed, plain);
      pull.block(head, block, sealed, () -> arrivals.accept(block, opening));
    }
    return pull.lastReadNanos();
  }
}
