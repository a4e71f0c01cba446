package io.sealift.model;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/** Binary search in sorted lists by a property of the elements. The JDK has no such method. */
public final class SortedLists {
  private SortedLists() {}

  /**
   * Returns the index of the first element that matches the predicate, or the size if there is
   * none.
   *
   * @param predicate if it holds for an element, it must hold for all later ones
   */
  public static <E> int firstIndexMatching(List<E> list, Predicate<E> predicate) {
    int low = 0;
    int high = list.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (predicate.test(list.get(middle))) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }

  /** Returns the element with this key. The list must be sorted by the keys. */
  public static <E, K extends Comparable<? super K>> Optional<E> find(
      List<E> list, Function<E, K> keyExtractor, K searchKey) {
    int index =
        firstIndexMatching(list, element -> keyExtractor.apply(element).compareTo(searchKey) >= 0);
    return index < list.size() && keyExtractor.apply(list.get(index)).equals(searchKey)
        ? Optional.of(list.get(index))
        : Optional.empty();
  }
}
