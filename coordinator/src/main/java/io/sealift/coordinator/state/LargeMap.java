package io.sealift.coordinator.state;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A map for millions of random keys. The entries are in lists, and the buckets hold only their
 * numbers. A {@code HashMap} or {@code TreeMap} would write references all over the old heap, and
 * the garbage collector examines each of these places.
 *
 * <p>All entries move to a tree at the first read in order. Until then, the tree holds only keys
 * with a full bucket. An attacker can fill one with chosen names or request tokens. Not
 * thread-safe.
 */
final class LargeMap<K extends Comparable<K>, V> {
  private static final int NONE = -1;
  private static final int FIRST_CAPACITY = 8;

  /** The size of a full bucket. Random keys almost never reach it. */
  private static final int CROWD = 16;

  private List<K> keys = new ArrayList<>();
  private List<V> values = new ArrayList<>();

  // All three have the same length, a power of two.
  private int[] firstOfBucket = emptyBuckets(FIRST_CAPACITY);
  private int[] nextInBucket = new int[FIRST_CAPACITY];
  private int[] hashes = new int[FIRST_CAPACITY];

  private final NavigableMap<K, V> tree = new TreeMap<>();
  private boolean isSorted;

  private static int[] emptyBuckets(int capacity) {
    int[] buckets = new int[capacity];
    Arrays.fill(buckets, NONE);
    return buckets;
  }

  @Nullable V get(K key) {
    int number = numberOf(key);
    return number == NONE ? tree.get(key) : values.get(number);
  }

  /** Replaces the value of a key, or removes it for null. Returns the earlier value. */
  @Nullable V put(K key, @Nullable V value) {
    int number = numberOf(key);
    if (number != NONE) {
      return value == null ? remove(number) : values.set(number, value);
    }
    if (value == null) {
      return tree.remove(key);
    }
    if (isSorted || isCrowded(key) || tree.containsKey(key)) {
      return tree.put(key, value);
    }
    if (keys.size() == hashes.length) {
      grow();
    }
    hashes[keys.size()] = key.hashCode();
    link(keys.size());
    keys.add(key);
    values.add(value);
    return null;
  }

  private boolean isCrowded(K key) {
    int count = 0;
    for (int at = firstOfBucket[bucket(key.hashCode())]; at != NONE; at = nextInBucket[at]) {
      count++;
    }
    return count >= CROWD;
  }

  /** The last entry takes the number of the removed one. */
  private V remove(int number) {
    V removed = values.get(number);
    int last = keys.size() - 1;
    unlink(number);
    if (number != last) {
      unlink(last);
      hashes[number] = hashes[last];
      keys.set(number, keys.get(last));
      values.set(number, values.get(last));
      link(number);
    }
    keys.remove(last);
    values.remove(last);
    return removed;
  }

  int size() {
    return keys.size() + tree.size();
  }

  /** Returns a live view. For a million keys, the first call takes seconds. */
  NavigableMap<K, V> sorted() {
    if (!isSorted) {
      isSorted = true;
      copyListsTo(tree);
      keys = List.of();
      values = List.of();
      firstOfBucket = emptyBuckets(1);
      nextInBucket = new int[1];
      hashes = new int[1];
    }
    return tree;
  }

  void copyTo(Map<K, V> target) {
    target.putAll(tree);
    copyListsTo(target);
  }

  private void copyListsTo(Map<K, V> target) {
    for (int number = 0; number < keys.size(); number++) {
      target.put(keys.get(number), values.get(number));
    }
  }

  private int numberOf(K key) {
    int hash = key.hashCode();
    int number = firstOfBucket[bucket(hash)];
    while (number != NONE && !(hashes[number] == hash && keys.get(number).equals(key))) {
      number = nextInBucket[number];
    }
    return number;
  }

  private int bucket(int hash) {
    return (hash ^ (hash >>> Short.SIZE)) & (firstOfBucket.length - 1);
  }

  private void link(int number) {
    int bucket = bucket(hashes[number]);
    nextInBucket[number] = firstOfBucket[bucket];
    firstOfBucket[bucket] = number;
  }

  private void unlink(int number) {
    int bucket = bucket(hashes[number]);
    if (firstOfBucket[bucket] == number) {
      firstOfBucket[bucket] = nextInBucket[number];
      return;
    }
    int before = firstOfBucket[bucket];
    while (nextInBucket[before] != number) {
      before = nextInBucket[before];
    }
    nextInBucket[before] = nextInBucket[number];
  }

  private void grow() {
    hashes = Arrays.copyOf(hashes, 2 * hashes.length);
    firstOfBucket = emptyBuckets(hashes.length);
    nextInBucket = new int[hashes.length];
    for (int number = 0; number < keys.size(); number++) {
      link(number);
    }
  }
}
