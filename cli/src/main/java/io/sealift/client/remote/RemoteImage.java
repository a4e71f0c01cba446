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
  private final ImageJson description;
  private final List<AgentBlockSource> disks;
  private final Runnable release;
  private final AtomicBoolean closed = new AtomicBoolean();

  RemoteImage(ImageJson description, List<AgentBlockSource> disks, Runnable release) {
    this.description = description;
    this.disks = disks;
    this.release = release;
  }

  /**
   * Opens one of the image's disks. Waits during an outage, like {@link RemoteDisk#read}.
   *
   * @param number 0 is the system disk
   * @param digest the expected digest, if known. It pins the content, because the cluster could map
   *     the image's id to other bytes
   * @throws FailureException with {@code SOURCE_GONE} for an unknown number or another digest,
   *     {@code TICKET_REFUSED} if access is denied, {@code SOURCE_CORRUPT} for damaged data, or
   *     {@code CANCELLED} on an interrupt
   */
  public RemoteDisk disk(int number, Optional<DiskDigest> digest) throws FailureException {
    String version = ImageNames.version(description);
    if (number >= disks.size()) {
      throw new FailureException(
          FailureCode.SOURCE_GONE, "%s has no disk %d".formatted(version, number));
    }
    try {
      // Check the digest before building the disk, because a forged size could exhaust the memory.
      DiskDigest found = disks.get(number).digest();
      if (!digest.orElse(found).equals(found)) {
        throw new FailureException(
            FailureCode.SOURCE_GONE,
            "disk %d of %s does not have the digest %s".formatted(number, version, digest.get()));
      }
      return disks.get(number).disk();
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
