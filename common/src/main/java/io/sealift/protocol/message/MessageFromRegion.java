package io.sealift.protocol.message;

import io.sealift.model.RegionId;

/** A message from a region's agents, on a topic that only they may write. */
public interface MessageFromRegion {
  RegionId region();
}
