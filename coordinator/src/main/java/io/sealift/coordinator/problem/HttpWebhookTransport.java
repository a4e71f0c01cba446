package io.sealift.coordinator.problem;

import io.sealift.net.dial.ProxySettings;
import io.sealift.net.dial.WebUrl;
import io.sealift.net.http.BufferedResponse;
import io.sealift.net.http.HttpCall;
import io.sealift.net.http.HttpTarget;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Posts the messages of webhooks over HTTP. */
public record HttpWebhookTransport(ProxySettings proxies) implements WebhookClient.Transport {
  /**
   * The timeout of a delivery. It must be shorter than the command line's request timeout, so that
   * a test of a webhook can report the failure.
   */
  private static final Duration TIMEOUT = Duration.ofSeconds(6);

  private static final int MAX_RESPONSE_BYTES = 1 << 20;

  @Override
  public CompletableFuture<BufferedResponse> send(URI url, String contentType, byte[] body) {
    Map<String, String> headers = new HashMap<>(Map.of("content-type", contentType));
    WebUrl.parseRedirect(url.toString())
        .authorization()
        .ifPresent(value -> headers.put("Authorization", value));
    try {
      var target = HttpTarget.of(url, Optional.empty(), proxiesFor(url));
      return new HttpCall("POST", url, headers, target, TIMEOUT)
          .sendAsync(body, MAX_RESPONSE_BYTES)
          .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** Java's properties, such as {@code https.proxyHost}, override the environment. */
  private ProxySettings proxiesFor(URI url) {
    Proxy proxy = ProxySelector.getDefault().select(url).get(0);
    return proxy.type() == Proxy.Type.HTTP && proxy.address() instanceof InetSocketAddress address
        ? new ProxySettings(
            Map.of(url.getScheme() + "_proxy", address.getHostString() + ":" + address.getPort()))
        : proxies;
  }
}
