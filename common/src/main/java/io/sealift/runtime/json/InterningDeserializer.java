package io.sealift.runtime.json;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import io.sealift.model.ComparableId;
import io.sealift.model.KeyReference;
import java.io.IOException;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Interns recently parsed ids and times, to save memory. Neighbouring records of the journal repeat
 * them, and millions of entities name the same few regions, accounts and keys. Safe for use by many
 * threads.
 */
final class InterningDeserializer extends DelegatingDeserializer {
  private static final long serialVersionUID = 1;

  /** The number of cache slots for each type. Must be a power of two. */
  private static final int CACHE_SLOTS = 512;

  /** The longest text that is cached. Every valid id and time is shorter. */
  private static final int MAX_CHARACTERS = 64;

  private record Value(String text, Object object) {}

  // The cache needs no lock: its entries are immutable, and an entry that a race overwrites is
  // simply parsed again.
  private final @Nullable Value[] cache;

  private InterningDeserializer(JsonDeserializer<?> delegate, @Nullable Value[] cache) {
    super(delegate);
    this.cache = cache;
  }

  static Module module() {
    // Keep one cache per type, because Jackson may create a separate deserializer for each field of
    // that type.
    Map<Class<?>, @Nullable Value[]> cachesByType = new ConcurrentHashMap<>();
    return new SimpleModule()
        .setDeserializerModifier(
            new BeanDeserializerModifier() {
              @Override
              public JsonDeserializer<?> modifyDeserializer(
                  DeserializationConfig config,
                  BeanDescription type,
                  JsonDeserializer<?> delegate) {
                return isInternable(type.getBeanClass())
                    ? new InterningDeserializer(
                        delegate,
                        cachesByType.computeIfAbsent(
                            type.getBeanClass(), key -> new Value[CACHE_SLOTS]))
                    : delegate;
              }
            });
  }

  private static boolean isInternable(Class<?> type) {
    return ComparableId.class.isAssignableFrom(type)
        || type == KeyReference.class
        || type == Instant.class;
  }

  @Override
  protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> delegate) {
    return new InterningDeserializer(delegate, cache);
  }

  @Override
  public @Nullable Object deserialize(JsonParser parser, DeserializationContext context)
      throws IOException {
    if (!parser.hasToken(JsonToken.VALUE_STRING)) {
      return super.deserialize(parser, context);
    }
    String text = parser.getText();
    int slot = text.hashCode() & (CACHE_SLOTS - 1);
    @Nullable Value cached = cache[slot];
    if (cached != null && cached.text().equals(text)) {
      return cached.object();
    }
    @Nullable Object object = super.deserialize(parser, context);
    if (object != null && text.length() <= MAX_CHARACTERS) {
      cache[slot] = new Value(text, object);
    }
    return object;
  }
}
