package io.sealift.coordinator.state;

import java.util.AbstractList;
import java.util.List;
import java.util.function.UnaryOperator;

/** A view of a list in reverse order. It converts each item when the item is read. */
final class ReversedList<T> extends AbstractList<T> {
  private final List<T> items;
  private final UnaryOperator<T> shown;

  ReversedList(List<T> items, UnaryOperator<T> shown) {
    this.items = items;
    this.shown = shown;
  }

  @Override
  public T get(int index) {
    return shown.apply(items.get(items.size() - 1 - index));
  }

  @Override
  public int size() {
    return items.size();
  }
}
