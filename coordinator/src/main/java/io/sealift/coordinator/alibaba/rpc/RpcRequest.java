package io.sealift.coordinator.alibaba.rpc;

import io.sealift.coordinator.account.Authenticator;
import io.sealift.coordinator.alibaba.rpc.RpcResponses.Format;
import io.sealift.coordinator.http.HttpExchange;
import io.sealift.coordinator.http.QueryString;
import io.sealift.coordinator.http.RequestHead;
import io.sealift.coordinator.http.RequestHead.BodyFormat;
import io.sealift.security.signature.SignedRequest;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * An RPC request as it was received. Its parameters are decoded only once, so the signature check
 * and the action see the same values.
 *
 * @param host the host name that the client used
 * @param request the data covered by a header-based signature, including the query parameters
 * @param form the parameters in the body
 */
record RpcRequest(
    String host, SignedRequest request, List<Map.Entry<String, String>> form, Buffer body) {
  private static final Pattern HOST = Pattern.compile("[A-Za-z0-9.:\\[\\]-]{1,255}");

  /**
   * A placeholder for building the error response to a request that could not be parsed. It has
   * {@code Format=JSON}, so that the error is sent as JSON.
   */
  static final RpcRequest UNKNOWN =
      new RpcRequest(
          "unknown",
          new SignedRequest("GET", "/", List.of(Map.entry("Format", "JSON")), Map.of()),
          List.of(),
          Buffer.buffer());

  static RpcRequest of(HttpExchange exchange, RequestHead head, Buffer body) {
    if (body.length() > 0) {
      // Check the content type here, too: with chunked encoding, the headers did not show whether
      // there is a body.
      RequestHead.requireFormat(exchange, BodyFormat.FORM);
    }
    String host = head.signed().headers().getOrDefault("host", "");
    return new RpcRequest(
        HOST.matcher(host).matches() ? host : UNKNOWN.host(),
        head.signed(),
        QueryString.parse(RequestHead.text(body.getBytes())).pairs(),
        body);
  }

  List<Map.Entry<String, String>> parameters() {
    List<Map.Entry<String, String>> parameters = new ArrayList<>(request.query());
    parameters.addAll(form);
    return parameters;
  }

  /** Returns a header, or an empty text if it is missing or repeated. */
  String header(String name) {
    return request.headers().getOrDefault(name, "");
  }

  /** Returns the raw, unvalidated value of a query or form parameter. */
  Optional<String> parameter(String name) {
    return parameters().stream()
        .filter(pair -> pair.getKey().equals(name))
        .map(Map.Entry::getValue)
        .findFirst();
  }

  boolean isHeaderSigned() {
    return !header("authorization").isEmpty();
  }

  /**
   * Returns the action's name: from {@code x-acs-action} if the request is signed in its headers,
   * and otherwise from the {@code Action} parameter.
   */
  String action() {
    return isHeaderSigned() ? header("x-acs-action") : parameter("Action").orElse("");
  }

  String claimedKeyId() {
    return isHeaderSigned()
        ? Authenticator.claimedKeyId(header("authorization"))
        : parameter("AccessKeyId").orElse("");
  }

  String version() {
    return isHeaderSigned() ? header("x-acs-version") : parameter("Version").orElse("");
  }

  /**
   * Returns the Alibaba Cloud API that the request's version selects, for formatting errors.
   * Defaults to ECS.
   */
  AlibabaProduct product() {
    return AlibabaProduct.ofVersion(version()).orElse(AlibabaProduct.ECS);
  }

  /**
   * Returns the format of the response. The default is JSON for a request that is signed in its
   * headers, and XML for one with the legacy signature.
   */
  Format format() {
    Optional<String> requestedFormat =
        parameter("Format").map(text -> text.toUpperCase(Locale.ROOT));
    return requestedFormat.map(text -> text.equals("XML")).orElse(!isHeaderSigned())
        ? Format.XML
        : Format.JSON;
  }
}
