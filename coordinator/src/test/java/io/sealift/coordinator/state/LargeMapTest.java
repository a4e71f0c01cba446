package io.sealift.coordinator.state;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** {@link EntityTableTest} compares the map with a tree. */
class LargeMapTest {
  private int comparisons;

  /** All keys have the same hash code, as an attacker would choose them. */
  private final class Key implements Comparable<Key> {
    private final int number;

    Key(int number) {
      this.number = number;
    }

    @Override
    public int compareTo(Key other) {
      comparisons++;
      return Integer.compare(number, other.number);
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Key key && compareTo(key) == 0;
    }

    @Override
    public int hashCode() {
      return 1;
    }
  }

  @Test
  void keysWithOneHashCodeAreFoundWithFewComparisons() {
    LargeMap<Key, Integer> map = new LargeMap<>();
    int keys = 2_000;
    for (int i = 0; i < keys; i++) {
      map.put(new Key(i), i);
    }

    for (int i = 0; i < keys; i++) {
      comparisons = 0;
      assertThat(map.get(new Key(i))).isEqualTo(i);
      assertThat(comparisons).isLessThan(50);
    }
    assertThat(map.size()).isEqualTo(keys);
  }

  @Test
  void aKeyOfAFullBucketIsReplacedWhenTheBucketHasRoomAgain() {
    LargeMap<Key, Integer> map = new LargeMap<>();
    for (int i = 0; i < 100; i++) {
      map.put(new Key(i), i);
    }
    map.put(new Key(0), null);

    assertThat(map.put(new Key(99), -1)).isEqualTo(99);
    assertThat(map.put(new Key(98), null)).isEqualTo(98);
    assertThat(map.size()).isEqualTo(98);
    assertThat(map.sorted()).hasSize(98).containsEntry(new Key(99), -1);
  }
}
