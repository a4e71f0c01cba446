package io.sealift.client.remote;

import io.sealift.blocks.disk.BlockSet;
import io.sealift.blocks.disk.SegmentWriter;
import io.sealift.blocks.transfer.BlockReadRequest;
import io.sealift.model.FailureException;
import java.io.IOException;

interface BlockSource {
  /**
   * Waits until read permission is confirmed.
   *
   * @throws FailureException with {@code TICKET_REFUSED} if access is denied
   */
  void awaitPermission() throws FailureException, InterruptedException;

  /**
   * Fetches the blocks without retrying, and passes them to {@code writer} in ascending order. They
   * may total at most {@link BlockReadRequest#MAX_BYTES}.
   */
  void fetch(BlockSet blocks, SegmentWriter writer) throws IOException, InterruptedException;

  /**
   * Backs off after a failed fetch, or throws if the failure is permanent.
   *
   * @param attempt how often this reader has failed in a row, from 1
   * @throws FailureException with {@code TICKET_REFUSED} if access was revoked, or {@code
   *     SOURCE_CORRUPT} if the agent keeps refusing the block
   */
  void recover(IOException failure, int attempt) throws FailureException, InterruptedException;
}
