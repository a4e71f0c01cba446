package io.sealift.protocol.message;

import io.sealift.model.AttemptId;
import java.util.Optional;

/** The file with a segment's head, and what opens it if an older version has written it. */
public record SegmentToCommit(int segment, AttemptId attempt, Optional<KeyMask> keyMask) {
  public static SegmentToCommit of(SegmentReceipt receipt) {
    return new SegmentToCommit(receipt.segment(), receipt.attempt(), receipt.keyMask());
  }

  public SegmentFileName file() {
    return new SegmentFileName(segment, attempt);
  }
}
