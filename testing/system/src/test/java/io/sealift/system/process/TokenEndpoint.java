package io.sealift.system.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import java.time.Instant;
import java.util.Base64;

/** An identity provider with OAuth 2's client credentials grant (RFC 6749, section 4.4). */
final class TokenEndpoint implements AutoCloseable {
  private final KeyPair keys;
  private final HttpServer server;

  TokenEndpoint() throws GeneralSecurityException, IOException {
    keys = KeyPairGenerator.getInstance("RSA").generateKeyPair();
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    RSAPublicKey key = (RSAPublicKey) keys.getPublic();
    String jwks =
        "{\"keys\":[{\"kty\":\"RSA\",\"kid\":\"1\",\"n\":\"%s\",\"e\":\"%s\"}]}"
            .formatted(
                base64(key.getModulus().toByteArray()),
                base64(key.getPublicExponent().toByteArray()));
    server.createContext("/keys", exchange -> answer(exchange, 200, jwks));
    server.createContext("/token", this::issue);
    server.start();
  }

  String url() {
    return "http://127.0.0.1:%d/token".formatted(server.getAddress().getPort());
  }

  String keysUrl() {
    return url().replace("/token", "/keys");
  }

  private void issue(HttpExchange exchange) throws IOException {
    String basic =
        exchange.getRequestHeaders().getFirst("Authorization").substring("Basic ".length());
    String[] login = new String(Base64.getDecoder().decode(basic), UTF_8).split(":", 2);
    if (!login[1].equals(PlainKafka.password(login[0]))) {
      answer(exchange, 401, "{\"error\":\"invalid_client\"}");
      return;
    }
    long now = Instant.now().getEpochSecond();
    String claims =
        "{\"sub\":\"%s\",\"aud\":\"kafka\",\"iss\":\"tests\",\"iat\":%d,\"exp\":%d}"
            .formatted(login[0], now, now + 3600);
    String text =
        base64("{\"alg\":\"RS256\",\"kid\":\"1\"}".getBytes(UTF_8))
            + "."
            + base64(claims.getBytes(UTF_8));
    try {
      Signature signature = Signature.getInstance("SHA256withRSA");
      signature.initSign(keys.getPrivate());
      signature.update(text.getBytes(UTF_8));
      answer(
          exchange,
          200,
          "{\"access_token\":\"%s.%s\",\"token_type\":\"Bearer\"}"
              .formatted(text, base64(signature.sign())));
    } catch (GeneralSecurityException e) {
      throw new IOException(e);
    }
  }

  private static void answer(HttpExchange exchange, int status, String json) throws IOException {
    try (exchange) {
      byte[] body = json.getBytes(UTF_8);
      exchange.sendResponseHeaders(status, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  private static String base64(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
