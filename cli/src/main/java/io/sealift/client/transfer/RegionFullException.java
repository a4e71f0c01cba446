package io.sealift.client.transfer;

import java.io.IOException;

/** The region has no room for a segment. The import can continue when it has. */
public final class RegionFullException extends IOException {
  RegionFullException(String reason) {
    super(reason);
  }
}
