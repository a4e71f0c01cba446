package io.sealift.client.follow;

import io.sealift.client.report.QuantityFormat;
import io.sealift.runtime.file.DiskReserve;
import java.nio.file.Path;

/**
 * Compares the bytes that a new template needs with the free bytes of one storage location.
 *
 * @param location the location's name for messages, such as {@code the storage local-lvm}
 */
public record SpaceCheck(String location, long neededBytes, long freeBytes, long totalBytes) {

  /** Creates a check of {@code neededBytes} against the free space in an existing directory. */
  static SpaceCheck in(Path directory, String location, long neededBytes) {
    return new SpaceCheck(
        location,
        neededBytes,
        directory.toFile().getUsableSpace(),
        directory.toFile().getTotalSpace());
  }

  /** Returns this check as if {@code bytes} more were free. */
  SpaceCheck afterDeleting(long bytes) {
    return new SpaceCheck(location, neededBytes, freeBytes + bytes, totalBytes);
  }

  /**
   * Whether the template fits and leaves the required minimum of space free. A storage that reports
   * no size always counts as large enough.
   */
  boolean isSufficient(ImageFollowConfig config) {
    return totalBytes <= 0 || neededBytes <= freeBytes - reserveBytes(config);
  }

  void require(ImageFollowConfig config, TemplateOwnershipTag tag)
      throws InsufficientSpaceException {
    if (!isSufficient(config)) {
      throw new InsufficientSpaceException(
          "%s needs %s in %s, and %s must stay free, but only %s are free; make room, or lower --keep or --disk-reserve"
              .formatted(
                  tag.source(),
                  QuantityFormat.bytes(neededBytes),
                  location,
                  QuantityFormat.bytes(reserveBytes(config)),
                  QuantityFormat.bytes(freeBytes)));
    }
  }

  private long reserveBytes(ImageFollowConfig config) {
    return config.reserveBytes().orElse(DiskReserve.defaultFor(totalBytes));
  }
}
