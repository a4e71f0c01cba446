package io.sealift.protocol.message;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.model.release.NewerReleaseException;
import io.sealift.runtime.json.ForwardCompatibleJson;
import io.sealift.runtime.json.StrictJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;

/**
 * Writes and reads one family of messages as JSON, with the additional field {@code version}.
 * Unknown versions are refused. Safe for use by many threads.
 *
 * <p>Messages from users are read strictly: an unknown field may be an instruction, which must not
 * be ignored. Messages between roles follow {@link ForwardCompatibleJson}, because the sender may
 * run a newer release.
 *
 * @param <M> the family
 */
public final class JsonMessageCodec<M> {
  /** The value of the field {@code version} in every message. No other version exists yet. */
  public static final int VERSION = 1;

  private static final String VERSION_FIELD = "version";
  private static final byte[] EMPTY_MESSAGE_PREFIX =
      "{\"version\":1".getBytes(StandardCharsets.UTF_8);
  private static final byte[] MESSAGE_PREFIX = "{\"version\":1,".getBytes(StandardCharsets.UTF_8);

  private final ObjectReader reader;

  private final boolean isFromPeer;

  private JsonMessageCodec(ObjectReader reader, boolean isFromPeer) {
    this.isFromPeer = isFromPeer;
    this.reader = reader;
  }

  /**
   * Creates a strict codec, which rejects unknown fields. Use it to write messages, and to read
   * messages from users.
   */
  public static <M> JsonMessageCodec<M> of(Class<M> messageType) {
    return new JsonMessageCodec<>(StrictJson.mapper().readerFor(messageType), false);
  }

  /**
   * Creates a strict codec: a message with unknown fields is rejected as needing a newer Sealift
   * release.
   */
  public static <M> JsonMessageCodec<M> strictForPeers(Class<M> messageType) {
    return new JsonMessageCodec<>(StrictJson.mapper().readerFor(messageType), true);
  }

  /**
   * Creates a codec for texts that only {@link #encode} writes. It refuses unknown fields, but does
   * not look for duplicate fields, because that check takes a tenth of the decoding time.
   */
  public static <M> JsonMessageCodec<M> withoutDuplicateCheck(Class<M> messageType) {
    // Build a new parser factory, because ObjectReader.without cannot switch off duplicate
    // detection.
    JsonFactory jsonFactory =
        StrictJson.mapper()
            .getFactory()
            .rebuild()
            .disable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();
    return new JsonMessageCodec<>(
        StrictJson.mapper().readerFor(messageType).with(jsonFactory), true);
  }

  /**
   * Creates a codec that ignores unknown fields, for messages from peers that may run a newer
   * release.
   */
  public static <M> JsonMessageCodec<M> lenient(Class<M> messageType) {
    return new JsonMessageCodec<>(StrictJson.lenient(messageType), true);
  }

  public byte[] encode(M message) {
    byte[] fields = StrictJson.bytes(message);
    boolean isEmpty = fields.length == "{}".length();
    byte[] prefix = isEmpty ? EMPTY_MESSAGE_PREFIX : MESSAGE_PREFIX;
    byte[] bytes = Arrays.copyOf(prefix, prefix.length + fields.length - 1);
    System.arraycopy(fields, 1, bytes, prefix.length, fields.length - 1);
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
      if (Arrays.mismatch(bytes, MESSAGE_PREFIX) == MESSAGE_PREFIX.length) {
        return read(withoutVersion(bytes));
      }
      JsonNode node = StrictJson.mapper().readTree(bytes);
      if (!(node instanceof ObjectNode object)) {
        throw new MessageFormatException("message is not a JSON object");
      }
      JsonNode version = object.remove(VERSION_FIELD);
      if (isFromPeer && version != null && version.isInt() && version.intValue() > VERSION) {
        ForwardCompatibleJson.requireRelease(bytes);
        throw new NewerReleaseException(Optional.empty());
      }
      if (version == null || !version.isInt() || version.intValue() != VERSION) {
        throw new MessageFormatException(
            version == null ? "version: is missing" : "version: must be " + VERSION);
      }
      return isFromPeer ? read(StrictJson.bytes(object)) : reader.readValue(object);
    } catch (NewerReleaseException e) {
      throw new MessageFormatException(String.valueOf(e.getMessage()), e);
    } catch (IOException e) {
      throw new MessageFormatException(JsonErrorMessages.explain(e), e);
    }
  }

  /**
   * Reads only the fields that the class {@code type} declares, and ignores the rest. Used to
   * answer the sender of a message that only a newer release can decode completely.
   *
   * @throws MessageFormatException if even these fields cannot be read
   */
  public static <T> T decodePartially(byte[] bytes, Class<T> type) throws MessageFormatException {
    try {
      return StrictJson.readLenient(new String(bytes, StandardCharsets.UTF_8), type);
    } catch (IOException e) {
      throw new MessageFormatException(JsonErrorMessages.explain(e), e);
    }
  }

  @SuppressWarnings("unchecked") // The reader was created for the type M.
  private M read(byte[] fields) throws IOException {
    return isFromPeer ? (M) ForwardCompatibleJson.read(fields, reader) : reader.readValue(fields);
  }

  // Strips the version field from the start of a message. The rest can then be parsed directly,
  // without a JSON tree, in half the time.
  private static byte[] withoutVersion(byte[] bytes) {
    byte[] fields = Arrays.copyOfRange(bytes, MESSAGE_PREFIX.length - 1, bytes.length);
    fields[0] = '{';
    return fields;
  }
}
