package io.sealift.coordinator.state;

import io.sealift.model.AccountId;
import io.sealift.model.ImageId;
import io.sealift.protocol.api.Build;
import io.sealift.protocol.publisher.PublisherStatement;
import java.util.Comparator;

/**
 * Names one version, as {@code web:7}. All its images have the same plain bytes.
 *
 * @param number 1 to 999,999,999, in the order of acceptance
 */
public record VersionId(ImageNameId nameId, int number) implements Comparable<VersionId> {

  public static final int MAX_NUMBER = 999_999_999;
  private static final Comparator<VersionId> ORDER =
      Comparator.comparing(VersionId::nameId).thenComparingInt(VersionId::number);

  public VersionId {
    if (!isNumber(number)) {
      throw new IllegalArgumentException(
          "a version must be 1 to %d, not %d".formatted(MAX_NUMBER, number));
    }
  }

  /** Whether a version can have this number. */
  public static boolean isNumber(int number) {
    return number >= 1 && number <= MAX_NUMBER;
  }

  /**
   * Returns {@code IMAGE_ID:1}, the placeholder version of an image that the user has not named.
   */
  public static VersionId unnamed(AccountId account, ImageId image) {
    return new ImageNameId(account, image.value()).version(1);
  }

  @Override
  public int compareTo(VersionId other) {
    return ORDER.compare(this, other);
  }

  @Override
  public String toString() {
    return nameId.name() + ":" + number;
  }

  /**
   * Returns the statement that a publisher signs to certify that this version has the given build.
   */
  public PublisherStatement statement(Build build) {
    return new PublisherStatement(nameId.account(), nameId.name(), number, build);
  }
}
