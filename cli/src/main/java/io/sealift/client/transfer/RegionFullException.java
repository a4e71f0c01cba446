package io.sealift.client.transfer;

import java.io.IOException;

/**
 * Thrown if the region's store has no space for a segment. The import can resume once space is
 * freed.
 */
public final class RegionFullException extends IOException {
  RegionFullException(String reason) {
    super(reason);
  }
}
