package io.sealift.protocol.publisher;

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
    ByteBuffer buffer =
        ByteBuffer.allocate(
            Stream.of(fields).mapToInt(field -> Integer.BYTES + field.length).sum());
    Stream.of(fields).forEach(field -> buffer.putInt(field.length).put(field));
    return buffer.array();
  }

  /** Reads a fixed number of bytes, without a length prefix. */
  byte[] readBytes(int length) {
    require(length >= 0 && length <= bytes.remaining());
    byte[] result = new byte[length];
    bytes.get(result);
    return result;
  }

  byte[] readField() {
    return readBytes(readInt());
  }

  int readInt() {
    return ByteBuffer.wrap(readBytes(Integer.BYTES)).getInt();
  }

  void skipFields(int fieldCount) {
    for (int i = 0; i < fieldCount; i++) {
      var _ = readField();
    }
  }

  String readString() {
    return new String(readField(), StandardCharsets.US_ASCII);
  }

  BigInteger readBigInteger() {
    return new BigInteger(1, readField());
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
