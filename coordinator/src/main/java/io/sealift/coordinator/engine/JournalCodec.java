package io.sealift.coordinator.engine;

import io.sealift.coordinator.state.Entity;
import io.sealift.copy.Generation;
import io.sealift.protocol.JsonMessageCodec;
import io.sealift.protocol.MessageFormatException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes journal records. The record's key is the entity's key. The value is the
 * entity as JSON, or null for a tombstone. The header {@code generation} holds the writer's
 * generation as a decimal number, also for tombstones.
 *
 * <p>The owner of the engine must understand every record, because it writes entities back. A
 * coordinator that only shows entities may be one release older than the owner.
 */
public final class JournalCodec {
  public static final String GENERATION_HEADER = "generation";
  private static final JsonMessageCodec<Entity> ENTITIES =
      JsonMessageCodec.withoutDuplicateCheck(Entity.class);
  private static final JsonMessageCodec<Entity> SHOWN = JsonMessageCodec.lenient(Entity.class);

  private JournalCodec() {}

  public static byte[] encode(Entity entity) {
    return ENTITIES.encode(entity);
  }

  /** Returns the entity, or empty for a tombstone. */
  public static Optional<Entity> decode(byte @Nullable [] value) throws MessageFormatException {
    return value == null ? Optional.empty() : Optional.of(ENTITIES.decode(value));
  }

  /**
   * Returns the fields of the entity that this release knows. Empty for tombstones and for types
   * that only a newer release knows.
   */
  public static Optional<Entity> decodeToShow(byte @Nullable [] value)
      throws MessageFormatException {
    try {
      return value == null ? Optional.empty() : Optional.of(SHOWN.decode(value));
    } catch (MessageFormatException e) {
      if (e.isOfUnknownType()) {
        return Optional.empty();
      }
      throw e;
    }
  }

  public static byte[] encode(Generation generation) {
    return Long.toString(generation.number()).getBytes(StandardCharsets.US_ASCII);
  }

  public static Generation generation(Headers headers) throws MessageFormatException {
    @Nullable Header header = headers.lastHeader(GENERATION_HEADER);
    if (header == null) {
      throw new MessageFormatException("generation: header is absent");
    }
    try {
      return new Generation(Long.parseLong(new String(header.value(), StandardCharsets.US_ASCII)));
    } catch (IllegalArgumentException e) {
      throw new MessageFormatException("generation: header is not a number", e);
    }
  }
}
