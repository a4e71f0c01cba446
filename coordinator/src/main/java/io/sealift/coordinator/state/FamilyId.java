package io.sealift.coordinator.state;

import io.sealift.copy.AccountId;
import java.util.Comparator;

/**
 * Identifies the versions of one image by account and name. Two accounts can use the same name for
 * different images.
 */
public record FamilyId(AccountId account, String name) implements Comparable<FamilyId> {

  private static final Comparator<FamilyId> ORDER =
      Comparator.comparing(FamilyId::account).thenComparing(FamilyId::name);

  public FamilyId {
    // The name is a part of the journal's keys.
    if (name.isEmpty() || name.contains("/")) {
      throw new IllegalArgumentException("the name of a family must not be empty or contain '/'");
    }
  }

  public VersionId version(int number) {
    return new VersionId(this, number);
  }

  @Override
  public int compareTo(FamilyId other) {
    return ORDER.compare(this, other);
  }

  @Override
  public String toString() {
    return account + "/" + name;
  }
}
