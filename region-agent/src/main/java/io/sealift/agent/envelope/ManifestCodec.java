package io.sealift.agent.envelope;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.model.Hex;
import io.sealift.model.RegionId;
import io.sealift.model.SealId;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.model.release.NewerReleaseException;
import io.sealift.protocol.message.JsonErrorMessages;
import io.sealift.protocol.message.SegmentReceipt;
import io.sealift.protocol.message.WrappedKey;
import io.sealift.runtime.file.DataFormat;
import io.sealift.runtime.json.ForwardCompatibleJson;
import io.sealift.runtime.json.StrictJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * Reads and writes manifest files, version 2. A file is one JSON object with two fields, {@code
 * {"manifest":BODY,"hmac":"HEX"}}, and a line feed.
 *
 * <p>The HMAC covers the exact bytes of BODY in the file, so no canonical form of JSON is needed.
 * The text around BODY has only one valid spelling. {@code docs/dev/formats.md} lists the fields.
 */
public final class ManifestCodec {
  /** The longest file that is accepted, in bytes. 32,768 segments need 9 to 24 MiB. */
  public static final int MAX_LENGTH = 26 << 20;

  public static final int MAX_SEGMENTS = 32_768;

  private static final int VERSION = DataFormat.CURRENT;

  /** The first release that reads segment files of format 3. */
  private static final Optional<String> NEEDED_RELEASE = Optional.of("0.4.0");

  private static final String FORMAT = "sealift-manifest";
  private static final int HMAC_LENGTH = 32;
  private static final byte[] START = ascii("{\"manifest\":");
  private static final byte[] MIDDLE = ascii(",\"hmac\":\"");
  private static final byte[] END = ascii("\"}\n");
  private static final int TRAILER_LENGTH = MIDDLE.length + 2 * HMAC_LENGTH + END.length;

  private ManifestCodec() {}

  /**
   * Returns the manifest's file, with its HMAC. {@code dataKey} must be the key that sealed the
   * segments.
   */
  public static byte[] encode(Manifest manifest, DataKey dataKey) {
    if (manifest.segments().size() > MAX_SEGMENTS) {
      throw new IllegalArgumentException(
          "manifest may name at most %d segments".formatted(MAX_SEGMENTS));
    }
    byte[] body = StrictJson.bytes(Body.of(manifest));
    byte[] hmac = UnverifiedManifest.hmac(dataKey, manifest.context(), body);
    byte[] file = Arrays.copyOf(START, START.length + body.length + TRAILER_LENGTH);
    System.arraycopy(body, 0, file, START.length, body.length);
    int offset = START.length + body.length;
    for (byte[] part : List.of(MIDDLE, ascii(HexFormat.of().formatHex(hmac)), END)) {
      System.arraycopy(part, 0, file, offset, part.length);
      offset += part.length;
    }
    return file;
  }

  /**
   * Reads a manifest without authenticating it: see {@link UnverifiedManifest}.
   *
   * @throws EnvelopeException with {@code SOURCE_CORRUPT} if the file is not a well-formed manifest
   */
  public static UnverifiedManifest parse(byte[] file) throws EnvelopeException {
    if (file.length > MAX_LENGTH || file.length < START.length + TRAILER_LENGTH) {
      throw new EnvelopeException("manifest cannot have %d bytes".formatted(file.length));
    }
    int bodyEnd = file.length - TRAILER_LENGTH;
    int hmacStart = bodyEnd + MIDDLE.length;
    requireText(file, 0, START);
    requireText(file, bodyEnd, MIDDLE);
    requireText(file, file.length - END.length, END);
    byte[] body = Arrays.copyOfRange(file, START.length, bodyEnd);
    String hmac = new String(file, hmacStart, 2 * HMAC_LENGTH, StandardCharsets.ISO_8859_1);
    if (!Hex.hasDigits(hmac, 2 * HMAC_LENGTH)) {
      throw new EnvelopeException("hmac: must be 64 lower-case hexadecimal digits");
    }
    try {
      return parseBody(body, HexFormat.of().parseHex(hmac));
    } catch (IOException e) {
      throw new EnvelopeException(JsonErrorMessages.explain(e), e);
    }
  }

  private static UnverifiedManifest parseBody(byte[] bytes, byte[] hmac)
      throws IOException, EnvelopeException {
    JsonNode body = StrictJson.mapper().readTree(bytes);
    if (!body.isObject()) {
      throw new EnvelopeException("manifest is not a JSON object");
    }
    int version = version(body);
    UnverifiedManifest.StableFields head =
        StrictJson.lenient(UnverifiedManifest.StableFields.class).readValue(body);
    try {
      ForwardCompatibleJson.requireRelease(bytes);
      if (version > VERSION) {
        throw new NewerReleaseException(Optional.empty());
      }
      Manifest manifest = StrictJson.lenient(Body.class).<Body>readValue(body).toManifest();
      return new UnverifiedManifest(head, () -> manifest, bytes, hmac);
    } catch (NewerReleaseException e) {
      return new UnverifiedManifest(
          head,
          () -> {
            throw new EnvelopeException(e);
          },
          bytes,
          hmac);
    }
  }

  static boolean hasUnknownFields(byte[] body) {
    try {
      ForwardCompatibleJson.readStrict(body, Body.class);
      return false;
    } catch (IOException e) {
      return true;
    }
  }

  private static int version(JsonNode body) throws EnvelopeException {
    JsonNode version = body.path("version");
    if (!FORMAT.equals(body.path("format").textValue()) || !version.isInt()) {
      throw new EnvelopeException("format: not a manifest");
    }
    if (version.intValue() < VERSION && !DataFormat.isKnown(version.intValue())) {
      throw new EnvelopeException(
          "version: must be %d, not %d".formatted(VERSION, version.intValue()));
    }
    return version.intValue();
  }

  private static void requireText(byte[] file, int offset, byte[] text) throws EnvelopeException {
    if (!Arrays.equals(file, offset, offset + text.length, text, 0, text.length)) {
      throw new EnvelopeException("not a manifest: its beginning or end is wrong");
    }
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  /**
   * The JSON object under {@code "manifest"} in a manifest file, with its fields in the written
   * order.
   */
  private record Body(
      String format,
      int version,
      Optional<String> needsRelease,
      RegionId region,
      SnapshotId snapshotId,
      SealId sealId,
      SnapshotGeometry geometry,
      WrappedKey wrappedKey,
      List<SegmentReceipt> segments,
      SealedManifestField hashes,
      SealedManifestField catalog) {
    static Body of(Manifest manifest) {
      return new Body(
          FORMAT,
          VERSION,
          NEEDED_RELEASE,
          manifest.region(),
          manifest.snapshotId(),
          manifest.sealId(),
          manifest.geometry(),
          manifest.wrappedKey(),
          manifest.segments(),
          manifest.hashes(),
          manifest.catalog());
    }

    Manifest toManifest() throws EnvelopeException {
      if (segments.size() > MAX_SEGMENTS) {
        throw new EnvelopeException("segments: at most %d".formatted(MAX_SEGMENTS));
      }
      try {
        SealContext context = new SealContext(sealId, geometry);
        return new Manifest(region, snapshotId, context, wrappedKey, segments, hashes, catalog);
      } catch (IllegalArgumentException e) {
        throw new EnvelopeException("segments: " + e.getMessage(), e);
      }
    }
  }
}
