package io.sealift.client;

import io.sealift.model.release.NewerReleaseException;
import java.io.IOException;

/** Thrown when Sealift must be upgraded. The message says what requires the upgrade. */
public final class UpgradeNeededException extends IOException {
  UpgradeNeededException(String message) {
    super(message);
  }

  private UpgradeNeededException(String message, NewerReleaseException cause) {
    super(message, cause);
  }

  /**
   * Creates the error for data in a newer format. {@code data} is a path, or a phrase such as "an
   * image in region south".
   */
  public static UpgradeNeededException toRead(Object data, NewerReleaseException cause) {
    return new UpgradeNeededException(
        "%s %s; upgrade Sealift on this machine".formatted(data, cause.getMessage()), cause);
  }
}
