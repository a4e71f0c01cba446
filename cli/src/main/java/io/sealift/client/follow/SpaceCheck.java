package io.sealift.client.follow;

import io.sealift.client.report.QuantityFormat;
import java.nio.file.Path;

/**
 * Compares the bytes that a new template needs with the free bytes of one storage location.
 *
 * @param place the location's name for messages, such as {@code the storage local-lvm}
 */
public record SpaceCheck(String place, long neededBytes, long freeBytes, long totalBytes) {
  /**
   * The divisor for the default free-space reserve: one tenth of the storage, capped at {@link
   * #MAX_USUAL_RESERVE}.
   */
  private static final int USUAL_PARTS = 10;

  private static final long MAX_USUAL_RESERVE = 10L << 30;

  /** Creates a check of {@code neededBytes} against the free space in an existing directory. */
  static SpaceCheck in(Path directory, String place, long neededBytes) {
    return new SpaceCheck(
        place,
        neededBytes,
        directory.toFile().getUsableSpace(),
        directory.toFile().getTotalSpace());
  }

  /** Returns this check as if {@code bytes} more were free. */
  SpaceCheck afterDeleting(long bytes) {
    return new SpaceCheck(place, neededBytes, freeBytes + bytes, totalBytes);
  }

  /**
   * Whether the template fits and leaves the required minimum of space free. A storage that reports
   * no size always counts as large enough.
   */
  boolean suffices(ImageFollowConfig entry) {
    return totalBytes <= 0 || neededBytes <= freeBytes - reserve(entry);
  }

  void require(ImageFollowConfig entry, TemplateOwnershipTag mark)
      throws InsufficientSpaceException {
    if (!suffices(entry)) {
      throw new InsufficientSpaceException(
          "%s needs %s in %s, and %s must stay free, but only %s are free; make room, or lower --keep or --disk-reserve"
              .formatted(
                  mark.source(),
                  QuantityFormat.bytes(neededBytes),
                  place,
                  QuantityFormat.bytes(reserve(entry)),
                  QuantityFormat.bytes(freeBytes)));
    }
  }

  private long reserve(ImageFollowConfig entry) {
    return entry.reserveBytes().orElse(Math.min(MAX_USUAL_RESERVE, totalBytes / USUAL_PARTS));
  }
}
