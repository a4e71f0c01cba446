package io.sealift.system.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sealift.net.http.ClientWebSocket;
import io.sealift.net.tunnel.TunnelCredentials;
import io.sealift.net.tunnel.TunnelRequest;
import io.sealift.net.tunnel.TunnelTarget;
import io.sealift.runtime.json.StrictJson;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;

/**
 * The caller's side of a tunnel, which can stop after each step, and reads none of the target's
 * bytes.
 */
record RawTunnel(Socket socket, String challenge) {
  static final String UPGRADE =
      "GET "
          + TunnelRequest.PATH
          + " HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"
          + "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n";

  private static final int TEXT = 0x81;
  private static final int BINARY = 0x82;
  private static final int MASKED = 0x80;
  private static final int TWO_BYTE_LENGTH = 126;

  static RawTunnel upgrade(Socket socket) throws IOException {
    socket.getOutputStream().write(UPGRADE.getBytes(UTF_8));
    return new RawTunnel(socket, readText(socket));
  }

  /** Returns whether the server has opened the tunnel. */
  boolean request(TunnelTarget target, TunnelCredentials credentials) throws IOException {
    byte[] text =
        StrictJson.text(new TunnelRequest(target, credentials.prove(challenge, target), false))
            .getBytes(UTF_8);
    write(TEXT, text.length, text);
    return !StrictJson.mapper().readTree(readText(socket)).hasNonNull("problem");
  }

  /** Sends the longest request but for its last byte. */
  void beginRequest() throws IOException {
    write(
        TEXT,
        ClientWebSocket.MAX_MESSAGE_BYTES - 1,
        new byte[ClientWebSocket.MAX_MESSAGE_BYTES - 2]);
  }

  void send(byte[] bytes) throws IOException {
    write(BINARY, bytes.length, bytes);
  }

  private void write(int type, int length, byte[] bytes) throws IOException {
    ByteBuffer frame = ByteBuffer.allocate(8 + bytes.length).put((byte) type);
    frame.put((byte) (MASKED | Math.min(length, TWO_BYTE_LENGTH)));
    if (length >= TWO_BYTE_LENGTH) {
      frame.putShort((short) length);
    }
    // A mask of zeros changes no byte.
    frame.putInt(0).put(bytes);
    socket.getOutputStream().write(frame.array(), 0, frame.position());
  }

  private static String readText(Socket socket) throws IOException {
    DataInputStream input = new DataInputStream(socket.getInputStream());
    while (input.readUnsignedByte() != TEXT) {
      // Skips the head of the HTTP response.
    }
    int length = input.readUnsignedByte();
    return new String(
        input.readNBytes(length == TWO_BYTE_LENGTH ? input.readUnsignedShort() : length), UTF_8);
  }
}
