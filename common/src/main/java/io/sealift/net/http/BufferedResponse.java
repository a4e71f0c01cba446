package io.sealift.net.http;

import java.nio.charset.StandardCharsets;

/**
 * A complete HTTP response.
 *
 * @param location the target of a redirect, or an empty text
 */
@SuppressWarnings("ArrayRecordComponent") // Used once and never compared.
public record BufferedResponse(int status, byte[] body, String location) {
  public String text() {
    return new String(body, StandardCharsets.UTF_8);
  }
}
