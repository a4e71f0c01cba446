package io.sealift.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A weak identity map from each decoded record to the JSON tree that it came from. {@code
 * WeakHashMap} does not fit, because equal records can come from different JSON. Safe for use by
 * many threads.
 */
final class OriginalJsonByRecord {
  private final Map<Key, JsonNode> trees = new ConcurrentHashMap<>();
  private final ReferenceQueue<Object> referenceQueue = new ReferenceQueue<>();

  void put(Object record, JsonNode json) {
    for (Reference<?> staleKey = referenceQueue.poll();
        staleKey != null;
        staleKey = referenceQueue.poll()) {
      trees.remove((Key) staleKey);
    }
    trees.put(new Key(record, referenceQueue), json);
  }

  @Nullable JsonNode get(Object record) {
    return trees.get(new Key(record, null));
  }

  private static final class Key extends WeakReference<Object> {
    private final int hash;

    Key(Object record, @Nullable ReferenceQueue<Object> queue) {
      super(record, queue);
      hash = System.identityHashCode(record);
    }

    @Override
    public boolean equals(@Nullable Object other) {
      Object record = get();
      return other == this || (record != null && other instanceof Key key && key.refersTo(record));
    }

    @Override
    public int hashCode() {
      return hash;
    }
  }
}
