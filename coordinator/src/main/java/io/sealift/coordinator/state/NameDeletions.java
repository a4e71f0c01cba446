package io.sealift.coordinator.state;

import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The deleted versions of an image name, and whose hosts may still have templates of them. Neither
 * can be derived later, because images and shares leave the journal with the deletion.
 *
 * @param numbers the versions that have lost their last finished image, the highest first
 * @param regions the regions in which a finished image was deleted
 * @param readers the accounts whose share has ended with a deletion, the most recent first
 */
public record NameDeletions(List<Integer> numbers, List<RegionId> regions, List<Reader> readers) {
  public static final NameDeletions NONE = new NameDeletions(List.of(), List.of(), List.of());

  /** The maximum length of each list, so that the record fits into a Kafka message. */
  private static final int MAX_ENTRIES = 500;

  /** An account that may learn the deletions of the versions up to this number. */
  public record Reader(AccountId account, int upTo) {}

  public NameDeletions withNumber(int number) {
    return new NameDeletions(
        limit(Stream.concat(numbers.stream(), Stream.of(number)).sorted(Comparator.reverseOrder())),
        regions,
        readers);
  }

  public NameDeletions withRegion(RegionId region) {
    return regions.contains(region)
        ? this
        : new NameDeletions(
            numbers, limit(Stream.concat(Stream.of(region), regions.stream())), readers);
  }

  public NameDeletions withReader(AccountId account, int number) {
    Reader reader = new Reader(account, Math.max(number, visibleUpTo(account)));
    Stream<Reader> others = readers.stream().filter(other -> !other.account().equals(account));
    return new NameDeletions(numbers, regions, limit(Stream.concat(Stream.of(reader), others)));
  }

  /** Returns the highest version that a former reader could see, or 0 for any other account. */
  public int visibleUpTo(AccountId account) {
    return readers.stream()
        .filter(reader -> reader.account().equals(account))
        .mapToInt(Reader::upTo)
        .max()
        .orElse(0);
  }

  private static <T> List<T> limit(Stream<T> entries) {
    return entries.distinct().limit(MAX_ENTRIES).toList();
  }
}
