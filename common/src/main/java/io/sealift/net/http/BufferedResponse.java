package io.sealift.net.http;

import io.sealift.model.release.ReleaseHeader;
import java.nio.charset.StandardCharsets;

/**
 * A complete HTTP response.
 *
 * @param release the value of the {@link ReleaseHeader}, or an empty text
 * @param location the target of a redirect, or an empty text
 */
@SuppressWarnings("ArrayRecordComponent") // Used once and never compared.
public record BufferedResponse(int status, byte[] body, String release, String location) {
  public String text() {
    return new String(body, StandardCharsets.UTF_8);
  }
}
