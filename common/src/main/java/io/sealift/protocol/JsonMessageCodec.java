package io.sealift.protocol;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Writes and reads one family of messages as JSON, with the additional field {@code version}.
 * Unknown versions are refused. Safe for use by many threads.
 *
 * <p>Messages from users are read strictly: an unknown field may be an instruction, which must not
 * be ignored. Messages between roles are read leniently, because the sender may be one release
 * ahead.
 *
 * @param <M> the family
 */
public final class JsonMessageCodec<M> {
  /** The only version so far, for all families. */
  public static final int VERSION = 1;

  private static final String VERSION_FIELD = "version";
  private static final byte[] ONLY_VERSION = "{\"version\":1".getBytes(StandardCharsets.UTF_8);
  private static final byte[] START = "{\"version\":1,".getBytes(StandardCharsets.UTF_8);

  private final ObjectReader reader;

  private JsonMessageCodec(ObjectReader reader) {
    this.reader = reader;
  }

  /** Creates a codec that refuses unknown fields. */
  public static <M> JsonMessageCodec<M> of(Class<M> family) {
    return new JsonMessageCodec<>(StrictJson.mapper().readerFor(family));
  }

  /**
   * Creates a codec for texts that only {@link #encode} writes. It refuses unknown fields, but does
   * not look for duplicate ones. That check takes a tenth of the decoding time.
   */
  public static <M> JsonMessageCodec<M> withoutDuplicateCheck(Class<M> family) {
    // ObjectReader.without cannot switch this feature off.
    JsonFactory parsers =
        StrictJson.mapper()
            .getFactory()
            .rebuild()
            .disable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();
    return new JsonMessageCodec<>(StrictJson.mapper().readerFor(family).with(parsers));
  }

  /** Creates a codec that reads like {@link StrictJson#lenient}. */
  public static <M> JsonMessageCodec<M> lenient(Class<M> family) {
    return new JsonMessageCodec<>(StrictJson.lenient(family));
  }

  public byte[] encode(M message) {
    byte[] fields = StrictJson.bytes(message);
    boolean isEmpty = fields.length == "{}".length();
    byte[] start = isEmpty ? ONLY_VERSION : START;
    byte[] bytes = Arrays.copyOf(start, start.length + fields.length - 1);
    System.arraycopy(fields, 1, bytes, start.length, fields.length - 1);
    return bytes;
  }

  /**
   * Reads a message.
   *
   * @throws MessageFormatException if the bytes are not one message of this family in a known
   *     version
   */
  public M decode(byte[] bytes) throws MessageFormatException {
    try {
      if (Arrays.mismatch(bytes, START) == START.length) {
        return reader.readValue(withoutVersion(bytes));
      }
      JsonNode node = StrictJson.mapper().readTree(bytes);
      if (!(node instanceof ObjectNode object)) {
        throw new MessageFormatException("message is not a JSON object");
      }
      JsonNode version = object.remove(VERSION_FIELD);
      if (version == null || !version.isInt() || version.intValue() != VERSION) {
        throw new MessageFormatException(
            version == null ? "version: is missing" : "version: must be " + VERSION);
      }
      return reader.readValue(object);
    } catch (IOException e) {
      throw new MessageFormatException(JsonProblem.explain(e), e);
    }
  }

  // Most messages begin with the version. They are read without a tree of all fields, which takes
  // half of the time.
  private static byte[] withoutVersion(byte[] bytes) {
    byte[] fields = Arrays.copyOfRange(bytes, START.length - 1, bytes.length);
    fields[0] = '{';
    return fields;
  }
}
