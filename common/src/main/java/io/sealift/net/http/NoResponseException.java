package io.sealift.net.http;

import java.net.SocketException;

/** The server closed the connection before the first byte of its response. */
public final class NoResponseException extends SocketException {
  NoResponseException() {
    super("Unexpected end of file from server");
  }
}
