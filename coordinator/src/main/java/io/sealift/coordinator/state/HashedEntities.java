package io.sealift.coordinator.state;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A hash table for millions of entities. The entities are in a list, and the buckets hold only
 * their numbers. A {@code HashMap} or {@code TreeMap} would write references all over the old heap,
 * and the garbage collector examines each of these places. Not thread-safe.
 */
final class HashedEntities {
  private static final int NONE = -1;
  private static final int FIRST_CAPACITY = 8;

  /** Random keys never put this many into one bucket. */
  private static final int CROWD = 64;

  private final List<String> keys = new ArrayList<>();
  private final List<Entity> entities = new ArrayList<>();

  // All three have the same length, a power of two.
  private int[] firstOfBucket = emptyBuckets(FIRST_CAPACITY);
  private int[] nextInBucket = new int[FIRST_CAPACITY];
  private int[] hashes = new int[FIRST_CAPACITY];

  private static int[] emptyBuckets(int capacity) {
    int[] buckets = new int[capacity];
    Arrays.fill(buckets, NONE);
    return buckets;
  }

  @Nullable Entity get(String key) {
    int number = numberOf(key);
    return number == NONE ? null : entities.get(number);
  }

  /** Returns the earlier entity with this key. */
  @Nullable Entity put(String key, Entity entity) {
    int known = numberOf(key);
    if (known != NONE) {
      return entities.set(known, entity);
    }
    if (size() == hashes.length) {
      grow();
    }
    hashes[size()] = key.hashCode();
    link(size());
    keys.add(key);
    entities.add(entity);
    return null;
  }

  /** Returns the removed entity. The last one takes its number. */
  @Nullable Entity remove(String key) {
    int number = numberOf(key);
    if (number == NONE) {
      return null;
    }
    Entity removed = entities.get(number);
    int last = size() - 1;
    unlink(number);
    if (number != last) {
      unlink(last);
      hashes[number] = hashes[last];
      keys.set(number, keys.get(last));
      entities.set(number, entities.get(last));
      link(number);
    }
    keys.remove(last);
    entities.remove(last);
    return removed;
  }

  int size() {
    return keys.size();
  }

  void copyTo(Map<String, Entity> target) {
    for (int number = 0; number < size(); number++) {
      target.put(keys.get(number), entities.get(number));
    }
  }

  /** Whether this key's bucket is so full that an attacker must have chosen the keys. */
  boolean isCrowded(String key) {
    int count = 0;
    for (int at = firstOfBucket[bucket(key.hashCode())]; at != NONE; at = nextInBucket[at]) {
      count++;
    }
    return count >= CROWD;
  }

  private int numberOf(String key) {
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
    for (int number = 0; number < size(); number++) {
      link(number);
    }
  }
}
