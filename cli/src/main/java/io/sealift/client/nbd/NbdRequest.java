package io.sealift.client.nbd;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A request after the handshake. Its fields are not checked yet.
 *
 * @param cookie the client's request id, which the reply echoes
 * @param length in bytes, from 0 to 2^32 - 1
 */
record NbdRequest(short flags, short type, long cookie, long position, long length) {
  /** Reads the next NBD request. The payload of a write request is discarded. */
  static NbdRequest receive(NbdMessageChannel channel) throws IOException {
    ByteBuffer bytes = channel.receive(NbdProtocol.REQUEST_BYTES);
    NbdMessageChannel.require(bytes.getInt() == NbdProtocol.REQUEST_MAGIC, "not a request");
    NbdRequest request =
        new NbdRequest(
            bytes.getShort(),
            bytes.getShort(),
            bytes.getLong(),
            bytes.getLong(),
            Integer.toUnsignedLong(bytes.getInt()));
    if (request.type == NbdProtocol.CMD_WRITE) {
      NbdMessageChannel.require(
          request.length <= NbdProtocol.MAX_PAYLOAD_BYTES, "a write is too long");
      for (long remaining = request.length;
          remaining > 0;
          remaining -= NbdProtocol.MAX_OPTION_BYTES) {
        channel.receive((int) Math.min(remaining, NbdProtocol.MAX_OPTION_BYTES));
      }
    }
    return request;
  }

  void send(NbdMessageChannel channel) throws IOException {
    ByteBuffer bytes =
        ByteBuffer.allocate(NbdProtocol.REQUEST_BYTES).putInt(NbdProtocol.REQUEST_MAGIC);
    channel.send(
        bytes
            .putShort(flags)
            .putShort(type)
            .putLong(cookie)
            .putLong(position)
            .putInt((int) length));
  }

  long end() {
    return position + length;
  }
}
