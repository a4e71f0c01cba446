package io.sealift.protocol.message;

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
  private static final int PLACES = 512;

  /** The longest text that is cached. Every valid id and time is shorter. */
  private static final int MAX_CHARACTERS = 64;

  private record Value(String text, Object object) {}

  // The cache needs no lock: its entries are immutable, and an entry that a race overwrites is
  // simply parsed again.
  private final @Nullable Value[] recent;

  private InterningDeserializer(JsonDeserializer<?> reader, @Nullable Value[] recent) {
    super(reader);
    this.recent = recent;
  }

  static Module module() {
    // Keep one cache per type, because Jackson may create a separate deserializer for each field of
    // that type.
    Map<Class<?>, @Nullable Value[]> types = new ConcurrentHashMap<>();
    return new SimpleModule()
        .setDeserializerModifier(
            new BeanDeserializerModifier() {
              @Override
              public JsonDeserializer<?> modifyDeserializer(
                  DeserializationConfig config, BeanDescription type, JsonDeserializer<?> reader) {
                return isShared(type.getBeanClass())
                    ? new InterningDeserializer(
                        reader,
                        types.computeIfAbsent(type.getBeanClass(), key -> new Value[PLACES]))
                    : reader;
              }
            });
  }

  private static boolean isShared(Class<?> type) {
    return ComparableId.class.isAssignableFrom(type)
        || type == KeyReference.class
        || type == Instant.class;
  }

  @Override
  protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> reader) {
    return new InterningDeserializer(reader, recent);
  }

  @Override
  public @Nullable Object deserialize(JsonParser parser, DeserializationContext context)
      throws IOException {
    if (!parser.hasToken(JsonToken.VALUE_STRING)) {
      return super.deserialize(parser, context);
    }
    String text = parser.getText();
    int place = text.hashCode() & (PLACES - 1);
    @Nullable Value known = recent[place];
    if (known != null && known.text().equals(text)) {
      return known.object();
    }
    @Nullable Object object = super.deserialize(parser, context);
    if (object != null && text.length() <= MAX_CHARACTERS) {
      recent[place] = new Value(text, object);
    }
    return object;
  }
}
