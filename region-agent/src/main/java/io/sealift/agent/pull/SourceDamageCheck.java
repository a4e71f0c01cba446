package io.sealift.agent.pull;

import io.sealift.agent.transfer.BlockClient;
import io.sealift.agent.transfer.BlockPortUrlPath;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.StopSignal;
import io.sealift.net.http.ByteRange;
import java.util.List;

/** Finds out whether bad data comes from the source's store or from the network. */
record SourceDamageCheck(SegmentDownloader downloader, BlockClient blockClient, StopSignal stop) {
  /**
   * Asks the source to verify its stored copy of data that keeps arriving corrupt. Returns {@code
   * SOURCE_CORRUPT} if its signed response confirms damage, or {@code TRANSFER_CORRUPT} if the copy
   * is intact. Repeated corruption alone proves nothing, because an attacker could alter every
   * transfer.
   */
  FailureException diagnose(String part, int block) {
    SegmentDownloader.SegmentRequest request = downloader.request();
    String description = part + " of " + request.name();
    BlockClient.RangeRequest checkRequest =
        new BlockClient.RangeRequest(
            BlockPortUrlPath.ofCheck(request.source().snapshotId(), downloader.segment(), block),
            List.of(new ByteRange(0, 1)),
            request.ticket());
    try {
      downloader.callSource(agent -> blockClient.pull(agent, checkRequest, stop)).close();
      return new FailureException(
          FailureCode.TRANSFER_CORRUPT, description + " was altered on its way");
    } catch (FailureException e) {
      return switch (e.code()) {
        case SOURCE_CORRUPT ->
            new FailureException(e.code(), description + " is damaged at the source", e);
        case UNSUPPORTED ->
            new FailureException(
                FailureCode.TRANSFER_CORRUPT,
                description + " arrived damaged, and the source cannot check it",
                e);
        default -> e;
      };
    }
  }
}
