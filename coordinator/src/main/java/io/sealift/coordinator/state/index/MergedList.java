package io.sealift.coordinator.state.index;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;

/**
 * A lazy k-way merge of sorted collections into one sorted list. It merges them only as far as it
 * is read, so a page does not visit the items after it. Valid only while the underlying collections
 * are unchanged.
 */
public final class MergedList<T> extends AbstractList<T> {
  private record Head<T>(T item, Iterator<T> remaining) {}

  private final List<T> merged = new ArrayList<>();
  private final PriorityQueue<Head<T>> heads;
  private final int size;
  private final List<? extends Collection<T>> parts;
  private final Comparator<T> order;

  /** Creates the merged list. Each of the {@code parts} must already be sorted by {@code order}. */
  public MergedList(List<? extends Collection<T>> parts, Comparator<T> order) {
    this.parts = parts;
    this.order = order;
    heads = new PriorityQueue<>(Comparator.comparing(Head::item, order));
    size = parts.stream().mapToInt(Collection::size).sum();
    parts.forEach(part -> advance(part.iterator()));
  }

  /** Returns a list that stays valid. This copies the references, but merges nothing yet. */
  public List<T> snapshot() {
    return new MergedList<>(parts.stream().map(part -> new ArrayList<T>(part)).toList(), order);
  }

  private void advance(Iterator<T> part) {
    if (part.hasNext()) {
      heads.add(new Head<>(part.next(), part));
    }
  }

  @Override
  public T get(int index) {
    Objects.checkIndex(index, size);
    while (merged.size() <= index) {
      Head<T> first = heads.remove();
      merged.add(first.item());
      advance(first.remaining());
    }
    return merged.get(index);
  }

  @Override
  public int size() {
    return size;
  }
}
