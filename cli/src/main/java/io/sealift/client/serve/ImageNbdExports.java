package io.sealift.client.serve;

import io.sealift.client.nbd.NbdExports;
import io.sealift.client.remote.RemoteImage;
import io.sealift.client.remote.RemoteImagePool;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.ImageId;
import io.sealift.model.digest.DiskDigest;
import io.sealift.protocol.api.ImageJson;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The disks of a region's images as NBD exports. An export is named {@code IMAGE_ID/DISK}, so it
 * always has the same content. A client can append {@code /DISK_DIGEST} to pin the content even
 * against a compromised head office. Safe for use by many threads.
 */
public record ImageNbdExports(RemoteImagePool images) implements NbdExports {
  private static final Pattern EXPORT_NAME =
      Pattern.compile("(m-[a-z0-9]{1,32})/(\\d{1,2})(?:/(sld1-[0-9a-f]{64}))?");

  /** The names of an image's exports; the system disk is first. */
  public static List<String> namesOf(ImageJson image) {
    return IntStream.range(0, image.disks().size())
        .mapToObj(disk -> image.imageId().value() + "/" + disk)
        .toList();
  }

  /**
   * Returns an export name that includes the disk's digest, so that it cannot be opened with other
   * content.
   */
  public static String pinnedName(ImageJson image, int disk) {
    return namesOf(image).get(disk) + "/" + image.disks().get(disk).digest();
  }

  @Override
  public List<String> names() throws FailureException {
    return images.list().stream().flatMap(image -> namesOf(image).stream()).toList();
  }

  @Override
  public Export open(String name) throws FailureException {
    Matcher matcher = EXPORT_NAME.matcher(name);
    if (!matcher.matches()) {
      throw new FailureException(
          FailureCode.SOURCE_GONE, "name an export as IMAGE_ID/DISK; 'nbdinfo --list' shows them");
    }
    RemoteImage image = images.open(new ImageId(matcher.group(1)));
    try {
      return new Export(
          image.disk(
              Integer.parseInt(matcher.group(2)),
              Optional.ofNullable(matcher.group(3)).map(DiskDigest::new)),
          image::close);
    } catch (FailureException e) {
      image.close();
      throw e;
    }
  }
}
