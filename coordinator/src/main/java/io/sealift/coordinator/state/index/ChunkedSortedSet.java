package io.sealift.coordinator.state.index;

import io.sealift.model.SortedLists;
import java.util.AbstractCollection;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.ConcurrentModificationException;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A sorted set for millions of items, most of which arrive in order. Items are stored in short
 * sorted lists (chunks), so an insertion shifts only one chunk. A {@code TreeSet} needs ten times
 * the memory, and has no access by index for paging. Only {@link #add} and {@link #remove} modify
 * the set. Not thread-safe.
 */
final class ChunkedSortedSet<T> extends AbstractCollection<T> {
  static final int MAX_CHUNK_SIZE = 512;

  private final Comparator<T> order;

  /** The items in order, split into short lists like the leaves of a B+ tree. No chunk is empty. */
  private final List<List<T>> chunks = new ArrayList<>();

  private int size;
  private int changeCount;

  ChunkedSortedSet(Comparator<T> order) {
    this.order = order;
  }

  /** Adds an item, or replaces the item that compares equal to it. Always returns true. */
  @Override
  public boolean add(T item) {
    changeCount++;
    if (chunks.isEmpty()) {
      chunks.add(new ArrayList<>());
    }
    int chunkIndex = chunkIndexOf(item);
    List<T> chunk = chunks.get(chunkIndex);
    int position = binarySearch(chunk, item);
    if (position >= 0) {
      chunk.set(position, item);
      return true;
    }
    chunk.add(-position - 1, item);
    size++;
    if (chunk.size() > MAX_CHUNK_SIZE) {
      int half = chunk.size() / 2;
      chunks.set(chunkIndex, new ArrayList<>(chunk.subList(0, half)));
      chunks.add(chunkIndex + 1, new ArrayList<>(chunk.subList(half, chunk.size())));
    }
    return true;
  }

  /** Removes the item that compares equal to the given one. */
  @Override
  @SuppressWarnings("unchecked") // As in a TreeSet, the comparator refuses other types.
  public boolean remove(Object removed) {
    if (chunks.isEmpty()) {
      return false;
    }
    T item = (T) removed;
    int chunkIndex = chunkIndexOf(item);
    List<T> chunk = chunks.get(chunkIndex);
    int position = binarySearch(chunk, item);
    if (position < 0) {
      return false;
    }
    changeCount++;
    chunk.remove(position);
    size--;
    if (chunk.isEmpty()) {
      chunks.remove(chunkIndex);
    }
    return true;
  }

  /**
   * Returns the index of the chunk in which the item belongs: the last chunk that starts at or
   * before the item, or 0 if there is none.
   */
  private int chunkIndexOf(T item) {
    int low = 0;
    int high = chunks.size() - 1;
    // Binary search that probes the last chunk first, because most items are appended.
    for (int probe = high; low < high; probe = (low + high + 1) / 2) {
      if (order.compare(chunks.get(probe).get(0), item) <= 0) {
        low = probe;
      } else {
        high = probe - 1;
      }
    }
    return low;
  }

  /**
   * Returns the item's index in the chunk, or {@code -(insertion point) - 1} if it is absent, like
   * {@link Collections#binarySearch}.
   */
  private int binarySearch(List<T> chunk, T item) {
    return chunk.isEmpty() || order.compare(chunk.getLast(), item) < 0
        ? -chunk.size() - 1
        : Collections.binarySearch(chunk, item, order);
  }

  @Override
  public int size() {
    return size;
  }

  @Override
  public Stream<T> stream() {
    return chunks.stream().flatMap(List::stream);
  }

  /**
   * Returns the first item that passes a test.
   *
   * @param isReached a monotonic predicate: once true for an item, it must be true for all later
   *     items
   */
  Optional<T> first(Predicate<T> isReached) {
    int chunkIndex =
        SortedLists.firstIndexMatching(chunks, chunk -> isReached.test(chunk.getLast()));
    return chunkIndex == chunks.size()
        ? Optional.empty()
        : Optional.of(
            chunks
                .get(chunkIndex)
                .get(SortedLists.firstIndexMatching(chunks.get(chunkIndex), isReached)));
  }

  @Override
  public Iterator<T> iterator() {
    return stream().iterator();
  }

  /**
   * Returns a view in reverse order. The view becomes invalid when the set is modified.
   *
   * @param mapper converts each item when it is read
   */
  List<T> reversed(UnaryOperator<T> mapper) {
    return new AbstractList<>() {
      // Caches the position of the last read: the chunk's index, and the item count before it.
      private int chunkIndex = chunks.size();
      private int itemsBefore = size;
      private final int expectedChangeCount = changeCount;

      @Override
      public T get(int index) {
        int position = size - 1 - Objects.checkIndex(index, size());
        while (position < itemsBefore) {
          itemsBefore -= chunks.get(--chunkIndex).size();
        }
        while (position >= itemsBefore + chunks.get(chunkIndex).size()) {
          itemsBefore += chunks.get(chunkIndex++).size();
        }
        return mapper.apply(chunks.get(chunkIndex).get(position - itemsBefore));
      }

      @Override
      public int size() {
        if (changeCount != expectedChangeCount) {
          throw new ConcurrentModificationException();
        }
        return size;
      }
    };
  }
}
