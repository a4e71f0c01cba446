package io.sealift.coordinator.state;

import io.sealift.model.AccountId;
import java.util.Comparator;

/**
 * Identifies the versions of one image by account and name. Two accounts can use the same name for
 * different images.
 */
public record ImageNameId(AccountId account, String name) implements Comparable<ImageNameId> {

  private static final Comparator<ImageNameId> ORDER =
      Comparator.comparing(ImageNameId::account).thenComparing(ImageNameId::name);

  public ImageNameId {
    // Reject slashes, because the name becomes one part of slash-separated journal keys.
    if (name.isEmpty() || name.contains("/")) {
      throw new IllegalArgumentException("a name must not be empty or contain '/'");
    }
  }

  public VersionId version(int number) {
    return new VersionId(this, number);
  }

  @Override
  public int compareTo(ImageNameId other) {
    return ORDER.compare(this, other);
  }

  @Override
  public String toString() {
    return account + "/" + name;
  }
}
