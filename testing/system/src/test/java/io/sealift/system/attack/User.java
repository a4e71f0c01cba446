package io.sealift.system.attack;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.sealift.security.signature.AccessKey;
import io.sealift.security.signature.Acs3Signature;
import io.sealift.security.signature.BearerToken;
import io.sealift.security.signature.RpcSignature;
import io.sealift.security.signature.SignedRequest;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;

/** An account with an access key, which may be wrong. */
record User(Server server, String account, AccessKey key) {
  private static final Map<String, String> VERSIONS =
      Map.of("ecs", "2014-05-26", "kms", "2016-01-20", "ros", "2019-09-10");

  /** A signed REST request. */
  Call rest(String method, String path, String body) {
    return rest(method, path, body, Instant.now());
  }

  Call rest(String method, String path, String body, Instant date) {
    Map<String, String> parameters = new TreeMap<>();
    for (String pair : path.substring(path.indexOf('?') + 1).split("&", -1)) {
      int equals = pair.indexOf('=');
      if (equals > 0) {
        parameters.put(pair.substring(0, equals), pair.substring(equals + 1));
      }
    }
    return signed(Call.plain(server, method, path, body), parameters, date);
  }

  /** A request with a token instead of a signature. */
  Call token(String method, String path, String body, Instant expires) {
    return Call.plain(server, method, path, body)
        .with("authorization", "Bearer " + BearerToken.of(key, expires).text());
  }

  /** An RPC request, signed in its headers. */
  Call rpc(String product, String action, Map<String, String> parameters) {
    Call call =
        Call.plain(server, "POST", "/?" + query(parameters), "")
            .with("x-acs-action", action)
            .with("x-acs-version", VERSIONS.getOrDefault(product, ""));
    return signed(call, parameters, Instant.now());
  }

  /** An RPC request with the old signature, which is one of its parameters. */
  Call oldRpc(String product, String action, Map<String, String> parameters) {
    TreeMap<String, String> all = new TreeMap<>(parameters);
    all.put("Action", action);
    all.put("Version", VERSIONS.getOrDefault(product, ""));
    all.put("Format", "JSON");
    all.put("AccessKeyId", key.id());
    all.put("SignatureMethod", "HMAC-SHA1");
    all.put("SignatureVersion", "1.0");
    all.put("SignatureNonce", UUID.randomUUID().toString());
    all.put("Timestamp", date(Instant.now()));
    String signed = RpcSignature.stringToSign("POST", List.copyOf(all.entrySet()));
    all.put(RpcSignature.PARAMETER, RpcSignature.sign(key.secret(), signed));
    return Call.plain(server, "POST", "/?" + query(all), "");
  }

  private Call signed(Call call, Map<String, String> parameters, Instant date) {
    SignedRequest request =
        new SignedRequest(
            call.method(), path(call), List.copyOf(parameters.entrySet()), call.headers());
    byte[] body = call.body().getBytes(ISO_8859_1);
    String nonce = UUID.randomUUID().toString();
    return call.with(Acs3Signature.headersFor(request, body, key, date(date), nonce));
  }

  private static String path(Call call) {
    int query = call.target().indexOf('?');
    return query < 0 ? call.target() : call.target().substring(0, query);
  }

  static String date(Instant time) {
    return time.truncatedTo(ChronoUnit.SECONDS).toString();
  }

  private static String query(Map<String, String> parameters) {
    return parameters.entrySet().stream()
        .map(entry -> encoded(entry.getKey()) + "=" + encoded(entry.getValue()))
        .collect(Collectors.joining("&"));
  }

  private static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }
}
