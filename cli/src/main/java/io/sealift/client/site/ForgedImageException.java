package io.sealift.client.site;

import io.sealift.model.RegionId;
import java.io.IOException;

/**
 * Thrown if an agent returns image metadata without a valid coordinator signature for the agent's
 * region.
 */
final class ForgedImageException extends IOException {
  private static final long serialVersionUID = 1;

  ForgedImageException(RegionId region) {
    super(
        ("an agent of region %s offers an image without a valid signature of a coordinator for"
                + " this region; tell your administrator, because the agent may be compromised")
            .formatted(region));
  }
}
