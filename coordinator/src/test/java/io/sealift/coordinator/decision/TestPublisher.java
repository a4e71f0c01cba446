package io.sealift.coordinator.decision;

import io.sealift.model.digest.Hashes;
import io.sealift.protocol.publisher.PublisherKey;
import io.sealift.protocol.publisher.PublisherSignature;
import io.sealift.protocol.publisher.PublisherStatement;
import io.sealift.security.signature.Ed25519;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.KeyPair;
import java.util.Arrays;
import java.util.Base64;
import java.util.stream.Stream;

/** Signs as {@code ssh-keygen -Y sign} does, without a process for each signature. */
public final class TestPublisher {
  private static final String TYPE = "ssh-ed25519";

  private final KeyPair pair = Ed25519.newKeyPair();

  private byte[] key() {
    byte[] x509 = pair.getPublic().getEncoded();
    return fields(ascii(TYPE), Arrays.copyOfRange(x509, x509.length - 32, x509.length));
  }

  /** The line of its {@code .pub} file. */
  public String line() {
    return "%s %s ci@build".formatted(TYPE, Base64.getEncoder().encodeToString(key()));
  }

  public String fingerprint() {
    return PublisherKey.parse(line()).fingerprint();
  }

  public String sign(PublisherStatement statement) {
    byte[] hash = Hashes.newSha256().digest(PublisherSignature.message(statement));
    byte[] head = fields(ascii("sealift"), new byte[0], ascii("sha256"));
    byte[] signature = Ed25519.sign(pair.getPrivate(), joined(ascii("SSHSIG"), head, fields(hash)));
    return Base64.getEncoder()
        .encodeToString(
            joined(
                ascii("SSHSIG\0\0\0\1"),
                fields(key()),
                head,
                fields(fields(ascii(TYPE), signature))));
  }

  private static byte[] fields(byte[]... fields) {
    return joined(
        Stream.of(fields)
            .map(field ->
                ByteBuffer.allocate(4 + field.length).putInt(field.length).put(field).array())
            .toArray(byte[][]::new));
  }

  private static byte[] joined(byte[]... parts) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    Stream.of(parts).forEach(all::writeBytes);
    return all.toByteArray();
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
