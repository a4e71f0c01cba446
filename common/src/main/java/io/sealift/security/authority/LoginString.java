package io.sealift.security.authority;

import io.sealift.model.release.NewerFormatDetector;
import io.sealift.security.signature.AccessKey;
import io.sealift.security.tls.Pem;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import java.util.zip.CRC32;

/**
 * A cluster's address, its CA certificates and an access key, encoded as one secret string. Its
 * text is {@code sealift-login1.} and then, in base64url, a CRC-32 of the rest, the line {@code
 * SECRET ID ENDPOINT}, and the certificates in DER. GitLab and GitHub can mask these characters,
 * and no shell needs quotes for them.
 *
 * @param authorities the CA certificates; empty for plain HTTP, or to use the system's trust store
 */
public record LoginString(String endpoint, AccessKey accessKey, List<X509Certificate> authorities) {
  private static final String PREFIX = "sealift-login1.";
  private static final Pattern ANY_VERSION = Pattern.compile("sealift-login\\d+\\.[\\w-]{16}");
  private static final String DAMAGED_MESSAGE =
      "is incomplete or has a wrong character; copy the whole line again";

  /**
   * Whether the text contains a login. A damaged login counts too, because it may still contain the
   * secret.
   */
  public static boolean occursIn(String text) {
    return ANY_VERSION.matcher(text).find();
  }

  /**
   * Parses a login. Ignores white space, because mail programs break long lines.
   *
   * @throws IOException if the text is not a login, is damaged, or is from a newer Sealift release.
   *     The message never quotes the text; callers prefix it with the text's source
   */
  public static LoginString parse(String text) throws IOException {
    String compactText = text.replaceAll("\\s", "");
    if (!compactText.startsWith(PREFIX)) {
      throw new IOException(
          NewerFormatDetector.detect(compactText, PREFIX).isPresent()
              ? "is from a newer release; update this program"
              : "%s; it must be the line from 'sealift account key-create', which begins with %s"
                  .formatted(compactText.isEmpty() ? "is empty" : "is not a login", PREFIX));
    }
    try {
      byte[] bytes = Base64.getUrlDecoder().decode(compactText.substring(PREFIX.length()));
      byte[] content =
          Arrays.copyOfRange(bytes, Math.min(Integer.BYTES, bytes.length), bytes.length);
      int lineEnd = new String(content, StandardCharsets.ISO_8859_1).indexOf('\n');
      String[] fields =
          new String(content, 0, Math.max(0, lineEnd), StandardCharsets.UTF_8).split(" ", 3);
      if (!encode(content).equals(compactText) || fields.length < 3) {
        throw new IOException(DAMAGED_MESSAGE);
      }
      return new LoginString(
          fields[2],
          new AccessKey(fields[1], fields[0]),
          Pem.fromDer("its certificate", Arrays.copyOfRange(content, lineEnd + 1, content.length)));
    } catch (IllegalArgumentException e) {
      throw new IOException(DAMAGED_MESSAGE, e);
    }
  }

  public String text() {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    String line = String.join(" ", accessKey.secret(), accessKey.id(), endpoint) + "\n";
    content.writeBytes(line.getBytes(StandardCharsets.UTF_8));
    content.writeBytes(Pem.toDer(authorities));
    return encode(content.toByteArray());
  }

  private static String encode(byte[] content) {
    CRC32 crc = new CRC32();
    crc.update(content);
    byte[] bytes = new byte[Integer.BYTES + content.length];
    ByteBuffer.wrap(bytes).putInt((int) crc.getValue()).put(content);
    return PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }
}
