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
   * @param isReached if it holds for an element, it must hold for all later ones
   */
  public static <E> int firstIn(List<E> list, Predicate<E> isReached) {
    int low = 0;
    int high = list.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (isReached.test(list.get(middle))) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }

  /** Returns the element with this key. The list must be sorted by the keys. */
  public static <E, K extends Comparable<? super K>> Optional<E> find(
      List<E> list, Function<E, K> key, K wanted) {
    int index = firstIn(list, element -> key.apply(element).compareTo(wanted) >= 0);
    return index < list.size() && key.apply(list.get(index)).equals(wanted)
        ? Optional.of(list.get(index))
        : Optional.empty();
  }
}
