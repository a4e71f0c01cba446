package io.sealift.agent.task;

import io.sealift.agent.store.SegmentStore;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.RegionId;

/** Refuses a copy for which the region's store has no room, before any block moves. */
record StoreAdmission(RegionId region, SegmentStore store) {
  private static final long MEBIBYTE = 1 << 20;

  void require(long requiredBytes) throws FailureException {
    if (store.space().freeBytes() < requiredBytes) {
      store.cache().evictFor(requiredBytes);
    }
    long freeBytes = store.space().freeBytes();
    if (freeBytes < requiredBytes) {
      throw new FailureException(
          FailureCode.NO_SPACE,
          "region %s has %d MiB free, the copy needs up to %d MiB; agent.store-reserve does not count as free, so delete versions or lower a rule's --keep"
              .formatted(region, freeBytes / MEBIBYTE, Math.ceilDiv(requiredBytes, MEBIBYTE)));
    }
  }
}
