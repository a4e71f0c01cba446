package io.sealift.security.signature;

import java.util.List;
import java.util.Map;

/**
 * The parts of an HTTP request that a signature covers.
 *
 * @param method upper case
 * @param path as sent, percent-encoded
 * @param query decoded names and values
 * @param headers with lower-case names; the signature may cover only some of them
 */
public record SignedRequest(
    String method,
    String path,
    List<Map.Entry<String, String>> query,
    Map<String, String> headers) {
  public SignedRequest {
    query = List.copyOf(query);
    headers = Map.copyOf(headers);
  }
}
