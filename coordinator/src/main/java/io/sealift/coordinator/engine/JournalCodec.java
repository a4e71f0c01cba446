package io.sealift.coordinator.engine;

import io.sealift.coordinator.state.Entity;
import io.sealift.model.EngineGeneration;
import io.sealift.protocol.message.JsonMessageCodec;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.runtime.file.DataFormat;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes journal records. The record's key is the entity's key. The value is the
 * entity as JSON, or null for a tombstone. The header {@code generation} holds the {@link
 * DataFormat} and the writer's generation, as in {@code 2:17}, also for tombstones. So each record
 * that compaction keeps tells the format.
 *
 * <p>The owner of the engine must understand every record, because it writes entities back. A
 * coordinator that only shows entities may be older than the owner.
 */
public final class JournalCodec {
  public static final String GENERATION_HEADER = "generation";
  private static final Pattern GENERATION = Pattern.compile("(\\d{1,4}):(\\d{1,18})");
  private static final String SUBJECT = "the journal in Kafka";
  private static final JsonMessageCodec<Entity> STRICT_CODEC =
      JsonMessageCodec.withoutDuplicateCheck(Entity.class);
  private static final JsonMessageCodec<Entity> LENIENT_CODEC =
      JsonMessageCodec.lenient(Entity.class);

  private JournalCodec() {}

  public static byte[] encode(Entity entity) {
    return STRICT_CODEC.encode(entity);
  }

  /**
   * Returns the entity, or empty for a tombstone.
   *
   * @throws MessageFormatException if the value is malformed, or has a type or field that this
   *     release does not know
   */
  public static Optional<Entity> decode(byte @Nullable [] value) throws MessageFormatException {
    return value == null ? Optional.empty() : Optional.of(STRICT_CODEC.decode(value));
  }

  /**
   * Returns the fields of the entity that this release knows. Empty for tombstones and for records
   * that need a newer release.
   *
   * @throws MessageFormatException if the value is malformed
   */
  public static Optional<Entity> decodeLeniently(byte @Nullable [] value)
      throws MessageFormatException {
    try {
      return value == null ? Optional.empty() : Optional.of(LENIENT_CODEC.decode(value));
    } catch (MessageFormatException e) {
      if (e.newerReleaseCause().isPresent()) {
        return Optional.empty();
      }
      throw e;
    }
  }

  public static byte[] encode(EngineGeneration generation) {
    return text(generation).getBytes(StandardCharsets.US_ASCII);
  }

  static String text(EngineGeneration generation) {
    return DataFormat.CURRENT + ":" + generation.number();
  }

  /**
   * Parses a data format and a generation, such as {@code 2:17}, as {@link #text} writes them.
   * Returns empty if the text is malformed.
   *
   * @param subject what the text was read from, for the error about another data format
   */
  static Optional<EngineGeneration> parse(String subject, String text)
      throws DataFormat.OtherFormatException {
    Matcher parts = GENERATION.matcher(text);
    if (!parts.matches()) {
      return Optional.empty();
    }
    DataFormat.require(subject, Integer.parseInt(parts.group(1)));
    return Optional.of(new EngineGeneration(Long.parseLong(parts.group(2))));
  }

  /**
   * Returns the generation of a record's writer.
   *
   * @throws UncheckedIOException if the record has another data format. It is unchecked, so that no
   *     reader takes it for a damaged record
   * @throws MessageFormatException if the header is absent or malformed
   */
  public static EngineGeneration generation(Headers headers) throws MessageFormatException {
    @Nullable Header header = headers.lastHeader(GENERATION_HEADER);
    if (header == null) {
      throw new MessageFormatException("generation: header is absent");
    }
    try {
      return parse(SUBJECT, new String(header.value(), StandardCharsets.US_ASCII))
          .orElseThrow(() -> new MessageFormatException("generation: header is not a number"));
    } catch (DataFormat.OtherFormatException e) {
      throw new UncheckedIOException(e);
    }
  }
}
