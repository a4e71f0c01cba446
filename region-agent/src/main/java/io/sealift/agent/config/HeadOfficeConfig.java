package io.sealift.agent.config;

import io.sealift.net.dial.ProxySettings;
import io.sealift.net.dial.Urls;
import io.sealift.net.dial.WebUrl;
import io.sealift.net.tunnel.TunnelClient;
import io.sealift.net.tunnel.TunnelCredentials;
import io.sealift.runtime.config.ConfigKey;
import io.sealift.runtime.config.ConfigType;
import io.sealift.runtime.config.ConfigValues;
import io.sealift.runtime.config.Loopback;
import io.sealift.security.tls.Pem;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The settings with which an agent reaches the head office through its single port. */
public final class HeadOfficeConfig {
  public static final ConfigKey<URI> URL =
      ConfigKey.optional(
          "agent.head-office",
          new ConfigType<>("URL", HeadOfficeConfig::parseUrl),
          "Address of the API, from `sealift join`. Blocks use this port if they have no direct"
              + " route. So does Kafka, if each of its addresses is `localhost:PORT`.");
  public static final ConfigKey<String> PROXY =
      ConfigKey.optional(
          "agent.proxy",
          new ConfigType<>("URL", HeadOfficeConfig::parseProxy),
          "HTTP proxy for `agent.head-office`, in the form of `HTTPS_PROXY`. `sealift join` saves"
              + " it.");
  static final List<ConfigKey<?>> KEYS = List.of(URL, PROXY);

  private static final String KEYSTORE_PROPERTY = "ssl.keystore.location";
  private static final String TRUSTSTORE_PROPERTY = "ssl.truststore.location";

  private HeadOfficeConfig() {}

  private static URI parseUrl(String text) {
    URI url = WebUrl.parse(text).plainUri();
    if (!url.getScheme().equals("https") || url.getPath().length() > 1) {
      throw new IllegalArgumentException("must be https://HOST or https://HOST:PORT");
    }
    return url;
  }

  private static String parseProxy(String text) {
    try {
      var _ = proxySettings(text).proxyFor(URI.create("https://head-office.invalid"));
      return text;
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "must be http://HOST:PORT or http://USER:PASSWORD@HOST:PORT", e);
    }
  }

  private static ProxySettings proxySettings(String proxy) {
    return new ProxySettings(Map.of("HTTPS_PROXY", proxy));
  }

  private static boolean hasCertificate(ConfigValues values) {
    return values
        .passThrough()
        .keySet()
        .containsAll(List.of(KEYSTORE_PROPERTY, TRUSTSTORE_PROPERTY));
  }

  static List<String> problems(ConfigValues values) {
    return values.find(URL).isPresent() && !hasCertificate(values)
        ? List.of(
            URL.name() + ": needs the certificate files of 'sealift join' in kafka.client.ssl.*")
        : List.of();
  }

  /** Returns the client for the configured head office, or else for this machine's coordinator. */
  static Optional<TunnelClient> client(ConfigValues values, Optional<URI> localCoordinator) {
    Path authorities = Path.of(values.passThrough().getOrDefault(TRUSTSTORE_PROPERTY, ""));
    Path certificate = Path.of(values.passThrough().getOrDefault(KEYSTORE_PROPERTY, ""));
    return values
        .find(URL)
        .or(() -> localCoordinator)
        .filter(url -> hasCertificate(values))
        .map(url ->
            new TunnelClient(
                url,
                () -> Pem.certificates(authorities),
                proxySettings(values.find(PROXY).orElse("")),
                TunnelCredentials.ofSite(certificate)));
  }

  /** Whether Kafka's addresses are local ports that must be forwarded to another machine. */
  static boolean forwardsKafka(ConfigValues values, String bootstrapServers) {
    return bootstrapServers.matches("localhost:\\d+(,localhost:\\d+)*")
        && values.find(URL).filter(url -> !Loopback.isLoopback(Urls.host(url))).isPresent();
  }
}
