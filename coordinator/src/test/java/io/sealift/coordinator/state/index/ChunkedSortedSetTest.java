package io.sealift.coordinator.state.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Comparator;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ChunkedSortedSetTest {
  private static final int PLACES = 8 * ChunkedSortedSet.MAX_CHUNK_SIZE;

  private record Item(int place, long version) {}

  private final ChunkedSortedSet<Item> chunks =
      new ChunkedSortedSet<>(Comparator.comparingInt(Item::place));
  private final TreeMap<Integer, Item> tree = new TreeMap<>();

  static LongStream seeds() {
    return LongStream.range(0, 5);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void itAnswersLikeATreeWhileItGrowsAndShrinks(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    for (int round = 0; round < 60; round++) {
      // Neighbours fill and empty whole chunks.
      int from = random.nextInt(PLACES);
      int step = 1 + random.nextInt(2);
      boolean adds = random.nextBoolean();
      int to = from + random.nextInt(PLACES / 2);
      for (int place = from; place < to; place += step) {
        change(new Item(place % PLACES, round), adds);
      }
      compare(random);
    }
    List.copyOf(tree.values()).forEach(item -> change(item, false));
    change(new Item(0, 0), false);
    compare(random);
    change(new Item(0, 0), true);
    compare(random);
  }

  @Test
  void aViewHasNoSizeAfterAChange() {
    List<Item> reversed = chunks.reversed(same -> same);

    chunks.add(new Item(0, 0));

    assertThatThrownBy(reversed::size).isInstanceOf(ConcurrentModificationException.class);
  }

  private void change(Item item, boolean adds) {
    if (adds) {
      chunks.add(item);
      tree.put(item.place(), item);
    } else {
      assertThat(chunks.remove(item)).isEqualTo(tree.remove(item.place()) != null);
    }
  }

  private void compare(SplittableRandom random) {
    assertThat(chunks.size()).isEqualTo(tree.size());
    assertThat(List.copyOf(chunks)).isEqualTo(List.copyOf(tree.values()));
    List<Item> expected = List.copyOf(tree.descendingMap().values());
    List<Item> reversed = chunks.reversed(same -> same);
    for (int read = 0; read < Math.min(20, expected.size()); read++) {
      int index = random.nextInt(expected.size());
      assertThat(reversed.get(index)).isSameAs(expected.get(index));
    }
    assertThat(reversed).isEqualTo(expected);
  }
}
