package io.sealift.agent.kms.vault;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.sealift.agent.kms.KmsException;
import io.sealift.agent.store.StoreException;
import io.sealift.model.Causes;
import io.sealift.net.dial.ProxySettings;
import io.sealift.net.http.BufferedResponse;
import io.sealift.net.http.HttpCall;
import io.sealift.net.http.HttpTarget;
import io.sealift.protocol.message.TextSanitizer;
import io.sealift.runtime.config.Loopback;
import io.sealift.runtime.json.StrictJson;
import io.sealift.runtime.telemetry.MetricNames;
import io.sealift.security.tls.ReloadingTrustStore;
import io.sealift.security.tls.TlsErrorClassifier;
import io.sealift.security.tls.TrustedAuthorities;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to Vault. After an outage, it sends none for five seconds, unless the token
 * changes. Safe for use by many threads.
 */
final class VaultClient {
  static final Duration OUTAGE_BACKOFF = Duration.ofSeconds(5);

  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int MAX_RESPONSE_BYTES = 64 << 10;
  private static final int MAX_TOKEN_BYTES = 8 << 10;
  private static final Pattern SERVER_URL_PATTERN =
      Pattern.compile("(https?)://([A-Za-z0-9][\\w.-]*|\\[[0-9A-Fa-f:]+])(:\\d{1,5})?(?=/)");

  /**
   * The result of a call to Vault's transit engine: the returned value, or Vault's reason for
   * rejecting the input.
   */
  record TransitResult(String value, Optional<String> refusal) {}

  private record Outage(String reason, String token, Instant until) {}

  private final VaultSettings settings;
  private final MeterRegistry meters;
  private final InstantSource clock;
  private volatile @Nullable Outage outage;
  private Optional<SSLSocketFactory> socketFactory = Optional.empty();

  VaultClient(VaultSettings settings, MeterRegistry meters, InstantSource clock) {
    this.settings = settings;
    this.meters = meters;
    this.clock = clock;
    // Register each timer at zero, or monitoring would miss its first increase.
    for (String operation : List.of("encrypt", "decrypt")) {
      for (String outcome : List.of("ok", "refused", "unavailable")) {
        meters.timer(MetricNames.VAULT_CALLS, "operation", operation, "outcome", outcome);
      }
    }
  }

  boolean isUnavailable() {
    return outage != null;
  }

  /**
   * Calls {@code encrypt} or {@code decrypt} of Vault's transit engine, and returns the named field
   * of the response.
   *
   * @throws KmsException marked as an outage, if Vault gives no usable response
   */
  TransitResult call(String operation, JsonNode body, String field) throws KmsException {
    String token = readToken();
    Outage lastOutage = outage;
    if (lastOutage != null
        && lastOutage.token().equals(token)
        && clock.instant().isBefore(lastOutage.until())) {
      throw KmsException.outage(lastOutage.reason());
    }
    Timer.Sample sample = Timer.start(meters);
    String outcome = "unavailable";
    try {
      TransitResult result = parseResponse(operation, send(operation, body, token), field);
      outcome = result.refusal().isEmpty() ? "ok" : "refused";
      outage = null;
      return result;
    } catch (IOException e) {
      throw recordOutage("Vault at %s %s".formatted(settings.url(), e.getMessage()), token);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw KmsException.outage("the call to Vault was interrupted");
    } finally {
      sample.stop(
          meters.timer(MetricNames.VAULT_CALLS, "operation", operation, "outcome", outcome));
    }
  }

  private KmsException recordOutage(String reason, String token) {
    outage = new Outage(reason, token, clock.instant().plus(OUTAGE_BACKOFF));
    return KmsException.outage(reason);
  }

  private String readToken() throws KmsException {
    try (InputStream input = Files.newInputStream(settings.tokenFile())) {
      String token =
          new String(input.readNBytes(MAX_TOKEN_BYTES), StandardCharsets.US_ASCII).strip();
      if (!token.matches("\\p{Graph}+")) {
        throw new IOException("the file must contain one token");
      }
      return token;
    } catch (IOException e) {
      throw recordOutage(
          "cannot read the token for Vault (keys.vault.token.file): " + StoreException.reason(e),
          "");
    }
  }

  /**
   * Sends the request and follows one redirect, because a standby server answers 307 with the
   * address of the active one.
   */
  private BufferedResponse send(String operation, JsonNode body, String token)
      throws IOException, InterruptedException {
    String path = "/v1/" + settings.path(operation);
    BufferedResponse response = send(URI.create(settings.url() + path), body, token);
    if (response.status() != 307) {
      return response;
    }
    Matcher activeServer = SERVER_URL_PATTERN.matcher(response.location());
    // The token and the keys must not cross the network in clear text.
    if (!activeServer.lookingAt()
        || !(activeServer.group(1).equals("https")
            || isLocal(URI.create(settings.url() + path), activeServer.group(2)))) {
      throw new IOException("is a standby, and names no active server with TLS: set its api_addr");
    }
    return send(URI.create(activeServer.group() + path), body, token);
  }

  private static boolean isLocal(URI standby, String activeHost) {
    return standby.getScheme().equals("http") && Loopback.isLoopback(activeHost);
  }

  private BufferedResponse send(URI address, JsonNode body, String token)
      throws IOException, InterruptedException {
    Map<String, String> headers =
        new HashMap<>(Map.of("X-Vault-Token", token, "X-Vault-Request", "true"));
    settings.namespace().ifPresent(name -> headers.put("X-Vault-Namespace", name));
    CompletableFuture<BufferedResponse> response =
        new HttpCall(
                "POST",
                address,
                headers,
                HttpTarget.of(address, socketFactory(), ProxySettings.NONE),
                TIMEOUT.multipliedBy(2))
            .sendAsync(body.toString().getBytes(StandardCharsets.UTF_8), MAX_RESPONSE_BYTES);
    try {
      return response.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } catch (TimeoutException e) {
      throw new IOException("does not answer within %d s".formatted(TIMEOUT.toSeconds()), e);
    } catch (ExecutionException e) {
      throw new IOException(
          Causes.hasAny(e, CertificateException.class)
              ? untrustedCertificateMessage(e)
              : "cannot be reached" + (e.getCause() instanceof SSLException ? " with TLS" : ""),
          e);
    } finally {
      response.cancel(true);
    }
  }

  private synchronized Optional<SSLSocketFactory> socketFactory() throws IOException {
    if (socketFactory.isEmpty() && settings.authorities().isPresent()) {
      try {
        socketFactory =
            Optional.of(
                TrustedAuthorities.context(new ReloadingTrustStore(settings.authorities().get()))
                    .getSocketFactory());
      } catch (IOException e) {
        throw new IOException("cannot be checked with keys.vault.ca: " + e.getMessage(), e);
      }
    }
    return socketFactory;
  }

  /**
   * Parses the response. It may come from a proxy, so only an error in Vault's JSON format counts
   * as a refusal.
   */
  private TransitResult parseResponse(String operation, BufferedResponse response, String field)
      throws IOException {
    JsonNode json = parseJson(response.text());
    String value = json.path("data").path(field).asText("");
    String error = TextSanitizer.printable(json.path("errors").path(0).asText("").strip());
    int status = response.status();
    if (status == 200 && !value.isEmpty()) {
      return new TransitResult(value, Optional.empty());
    }
    if (status == 400 && !error.isEmpty()) {
      return new TransitResult("", Optional.of(error));
    }
    throw new IOException(
        switch (status) {
          case 400 -> "gives no usable answer (status 400): keys.vault.url may need https://";
          case 403 ->
              "refuses the token: it has expired, was revoked, or may not update "
                  + settings.path(operation);
          case 404 ->
              "has no transit engine for %s: check keys.vault.key".formatted(settings.key());
          default ->
              error.contains("is sealed")
                  ? "is sealed"
                  : "gives no usable answer (status %d) %s".formatted(status, error).strip();
        });
  }

  private static JsonNode parseJson(String body) {
    try {
      return StrictJson.mapper().readTree(body);
    } catch (JsonProcessingException e) {
      return StrictJson.mapper().missingNode();
    }
  }

  private static String untrustedCertificateMessage(Throwable error) {
    return TlsErrorClassifier.of(error)
        .map(problem -> "shows a certificate that " + problem)
        .orElse(
            "shows no trusted certificate for its name: check keys.vault.url and keys.vault.ca");
  }
}
