package io.sealift.security.publisher;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;

/**
 * Reads and writes the length-prefixed fields of SSH (RFC 4251, section 5). Confined to one thread.
 */
final class SshWireFormat {
  private final ByteBuffer bytes;

  SshWireFormat(byte[] bytes) {
    this.bytes = ByteBuffer.wrap(bytes);
  }

  /** Concatenates the fields, each with its length as a prefix. */
  static byte[] join(byte[]... fields) {
    ByteBuffer all =
        ByteBuffer.allocate(
            Stream.of(fields).mapToInt(field -> Integer.BYTES + field.length).sum());
    Stream.of(fields).forEach(field -> all.putInt(field.length).put(field));
    return all.array();
  }

  /** Reads a fixed number of bytes, without a length prefix. */
  byte[] take(int length) {
    require(length >= 0 && length <= bytes.remaining());
    byte[] taken = new byte[length];
    bytes.get(taken);
    return taken;
  }

  byte[] next() {
    return take(nextInt());
  }

  int nextInt() {
    return ByteBuffer.wrap(take(Integer.BYTES)).getInt();
  }

  void skip(int fields) {
    for (int i = 0; i < fields; i++) {
      var unused = next();
    }
  }

  String nextText() {
    return new String(next(), StandardCharsets.US_ASCII);
  }

  BigInteger nextNumber() {
    return new BigInteger(1, next());
  }

  void requireEnd() {
    require(!bytes.hasRemaining());
  }

  static void require(boolean isWellFormed) {
    if (!isWellFormed) {
      throw new IllegalArgumentException("is not in the format of OpenSSH");
    }
  }
}
