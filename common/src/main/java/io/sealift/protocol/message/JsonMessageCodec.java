package io.sealift.protocol.message;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.model.release.NewerReleaseException;
import io.sealift.model.release.ProtocolVersion;
import io.sealift.runtime.json.ForwardCompatibleJson;
import io.sealift.runtime.json.StrictJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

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

  /**
   * The start of each message that depends on the protocol. Its form never changes. The field is
   * the one by which all releases recognize data that is too new for them.
   */
  private static final byte[] STAMPED_PREFIX =
      "{\"version\":1,\"needsRelease\":\"%s\","
          .formatted(ProtocolVersion.CURRENT)
          .getBytes(StandardCharsets.UTF_8);

  private static final Pattern STAMP =
      Pattern.compile("\\{\"version\":[0-9]+,(?:\"needsRelease\":\"([^\"]*)\")?");
  private static final int MAX_STAMP_BYTES = 100;

  private final ObjectReader reader;
  private final boolean isFromPeer;
  private final byte[] prefix;

  private JsonMessageCodec(ObjectReader reader, boolean isFromPeer) {
    this(reader, isFromPeer, MESSAGE_PREFIX);
  }

  private JsonMessageCodec(ObjectReader reader, boolean isFromPeer, byte[] prefix) {
    this.prefix = prefix;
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
   * Creates a codec that stamps each message with this program's {@link ProtocolVersion}, so that a
   * program with an older protocol cannot act on it.
   */
  public static <M> JsonMessageCodec<M> stamping(Class<M> messageType) {
    return new JsonMessageCodec<>(
        StrictJson.mapper().readerFor(messageType), false, STAMPED_PREFIX);
  }

  /**
   * Compares a message's stamp with this program's protocol, without reading the rest. Empty if the
   * two are equal, or if the bytes are no message at all.
   */
  public static Optional<ProtocolVersion.Mismatch> findMismatch(byte[] bytes) {
    Matcher stamp =
        STAMP.matcher(
            new String(
                bytes, 0, Math.min(bytes.length, MAX_STAMP_BYTES), StandardCharsets.ISO_8859_1));
    if (!stamp.lookingAt()) {
      return Optional.empty();
    }
    return (stamp.group(1) == null
            ? Optional.of(ProtocolVersion.UNNAMED)
            : ProtocolVersion.parse(stamp.group(1)))
        .flatMap(protocol -> ProtocolVersion.CURRENT.mismatchWith(protocol, Optional.empty()));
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
    byte[] start = isEmpty ? EMPTY_MESSAGE_PREFIX : prefix;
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
      for (byte[] start : List.of(STAMPED_PREFIX, MESSAGE_PREFIX)) {
        if (Arrays.mismatch(bytes, start) == start.length) {
          return read(withoutPrefix(bytes, start));
        }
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
   * Reads only the fields that the class {@code type} declares, and ignores the rest.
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
  private static byte[] withoutPrefix(byte[] bytes, byte[] prefix) {
    byte[] fields = Arrays.copyOfRange(bytes, prefix.length - 1, bytes.length);
    fields[0] = '{';
    return fields;
  }
}
