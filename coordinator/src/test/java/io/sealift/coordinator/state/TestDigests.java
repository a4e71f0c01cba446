package io.sealift.coordinator.state;

import io.sealift.model.digest.DiskDigest;
import io.sealift.model.digest.Hashes;
import io.sealift.protocol.api.ImportRequest;
import java.nio.charset.StandardCharsets;

/** Digests for tests that have no bytes. Equal seeds stand for equal content. */
public final class TestDigests {
  private TestDigests() {}

  public static DiskDigest of(Object seed) {
    return DiskDigest.of(
        Hashes.newSha256().digest(seed.toString().getBytes(StandardCharsets.UTF_8)));
  }

  /** Returns a disk to import. With the request's token as the seed, a repetition is equal. */
  public static ImportRequest.Disk disk(long sizeBytes, Object seed) {
    return new ImportRequest.Disk(sizeBytes, of(sizeBytes + " " + seed));
  }
}
