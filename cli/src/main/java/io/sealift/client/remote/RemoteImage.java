package io.sealift.client.remote;

import io.sealift.client.ImageNames;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.digest.DiskDigest;
import io.sealift.protocol.api.ImageJson;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * One reader's handle on an image of a {@link RemoteImagePool}. The image's disks can be read until
 * the handle is closed. Thread-safe.
 */
public final class RemoteImage implements AutoCloseable {
  private final ImageJson image;
  private final List<AgentBlockSource> disks;
  private final Runnable release;
  private final AtomicBoolean closed = new AtomicBoolean();

  RemoteImage(ImageJson image, List<AgentBlockSource> disks, Runnable release) {
    this.image = image;
    this.disks = disks;
    this.release = release;
  }

  /**
   * Opens one of the image's disks. Waits during an outage, like {@link RemoteDisk#read}.
   *
   * @param diskIndex 0 is the system disk
   * @param expectedDigest the expected digest, if known. It pins the content, because the cluster
   *     could map the image's id to other bytes
   * @throws FailureException with {@code SOURCE_GONE} for an unknown number or another digest,
   *     {@code TICKET_REFUSED} if access is denied, {@code SOURCE_CORRUPT} for damaged data, or
   *     {@code CANCELLED} on an interrupt
   */
  public RemoteDisk disk(int diskIndex, Optional<DiskDigest> expectedDigest)
      throws FailureException {
    String version = ImageNames.version(image);
    if (diskIndex >= disks.size()) {
      throw new FailureException(
          FailureCode.SOURCE_GONE, "%s has no disk %d".formatted(version, diskIndex));
    }
    try {
      // Check the digest before building the disk, because a forged size could exhaust the memory.
      DiskDigest actualDigest = disks.get(diskIndex).digest();
      if (!expectedDigest.orElse(actualDigest).equals(actualDigest)) {
        throw new FailureException(
            FailureCode.SOURCE_GONE,
            "disk %d of %s does not have the digest %s"
                .formatted(diskIndex, version, expectedDigest.get()));
      }
      return disks.get(diskIndex).disk();
    } catch (InterruptedException e) {
      throw RemoteDisk.interrupted(e);
    }
  }

  @Override
  public void close() {
    if (!closed.getAndSet(true)) {
      release.run();
    }
  }
}
