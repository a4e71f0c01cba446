package io.sealift.client.trust;

import io.sealift.client.ImageNames;
import io.sealift.model.digest.DiskDigest;
import io.sealift.model.digest.ImageDigest;
import io.sealift.model.release.NewerFormatDetector;
import io.sealift.protocol.api.ImageJson;
import io.sealift.protocol.api.ImageName;
import java.util.List;
import java.util.Optional;

/**
 * Verifies that an image's digest matches its disks' digests, against which readers check each
 * block. Otherwise a compromised head office could pair a trusted image digest with other disks.
 */
public final class DigestCheck {
  private DigestCheck() {}

  /**
   * Verifies an image's digest.
   *
   * @param requestedName the image name as the user entered it, which may include an expected
   *     digest
   * @throws UntrustedImageException if the image's digest does not match its disks or the expected
   *     digest
   */
  public static void require(String requestedName, ImageJson image) throws UntrustedImageException {
    Optional<String> pinnedDigest = ImageName.parse(requestedName).flatMap(ImageName::digest);
    if (pinnedDigest.isPresent() && !pinnedDigest.equals(image.digest().map(ImageDigest::value))) {
      throw new UntrustedImageException(
          NewerFormatDetector.detect(pinnedDigest.get(), ImageDigest.PREFIX)
              .map(newerRelease -> "this digest " + newerRelease.getMessage())
              .orElse(mismatchMessage(image, pinnedDigest.get())));
    }
    Optional<String> mismatch =
        findMismatch(image, image.disks().stream().map(ImageJson.ImageDisk::digest).toList());
    if (mismatch.isPresent()) {
      throw new UntrustedImageException(mismatch.get());
    }
  }

  /**
   * Returns an error message if the digest computed from these disk digests differs from the
   * image's digest. Returns empty for an image without a digest, such as a failed copy.
   */
  public static Optional<String> findMismatch(ImageJson image, List<DiskDigest> disks) {
    return image
        .digest()
        .filter(digest -> !digest.equals(ImageDigest.of(disks)))
        .map(digest -> mismatchMessage(image, digest.value()));
  }

  private static String mismatchMessage(ImageJson image, String digest) {
    return "the disks that the cluster offers as %s do not have the digest %s; tell your administrator, because the head office may be compromised"
        .formatted(ImageNames.version(image), digest);
  }
}
