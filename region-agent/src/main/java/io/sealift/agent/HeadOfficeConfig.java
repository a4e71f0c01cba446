package io.sealift.agent;

import io.sealift.net.dial.ProxySettings;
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
          new ConfigType<>("URL", HeadOfficeConfig::url),
          "Address of the API, from `sealift join`. Blocks use this port if they have no direct"
              + " route. So does Kafka, if each of its addresses is `localhost:PORT`.");
  public static final ConfigKey<String> PROXY =
      ConfigKey.optional(
          "agent.proxy",
          new ConfigType<>("URL", HeadOfficeConfig::proxy),
          "HTTP proxy for `agent.head-office`, in the form of `HTTPS_PROXY`. `sealift join` saves"
              + " it.");
  static final List<ConfigKey<?>> KEYS = List.of(URL, PROXY);

  private static final String CERTIFICATE = "ssl.keystore.location";
  private static final String AUTHORITIES = "ssl.truststore.location";

  private HeadOfficeConfig() {}

  private static URI url(String text) {
    if (!text.matches("https://[^/@?#]+/?")
        || URI.create(text).getHost() == null
        || URI.create(text).getPort() > 65_535) {
      throw new IllegalArgumentException("must be https://HOST or https://HOST:PORT");
    }
    return URI.create(text);
  }

  private static String proxy(String text) {
    try {
      var unused = proxies(text).proxyFor(URI.create("https://head-office.invalid"));
      return text;
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "must be http://HOST:PORT or http://USER:PASSWORD@HOST:PORT", e);
    }
  }

  private static ProxySettings proxies(String proxy) {
    return new ProxySettings(Map.of("HTTPS_PROXY", proxy));
  }

  private static boolean hasCertificate(ConfigValues values) {
    return values.passThrough().keySet().containsAll(List.of(CERTIFICATE, AUTHORITIES));
  }

  static List<String> problems(ConfigValues values) {
    return values.find(URL).isPresent() && !hasCertificate(values)
        ? List.of(
            URL.name() + ": needs the certificate files of 'sealift join' in kafka.client.ssl.*")
        : List.of();
  }

  /** Returns the client for the configured head office, or else for this machine's coordinator. */
  static Optional<TunnelClient> client(ConfigValues values, Optional<URI> localCoordinator) {
    Path authorities = Path.of(values.passThrough().getOrDefault(AUTHORITIES, ""));
    Path certificate = Path.of(values.passThrough().getOrDefault(CERTIFICATE, ""));
    return values
        .find(URL)
        .or(() -> localCoordinator)
        .filter(any -> hasCertificate(values))
        .map(
            url ->
                new TunnelClient(
                    url,
                    () -> Pem.certificates(authorities),
                    proxies(values.find(PROXY).orElse("")),
                    TunnelCredentials.ofSite(certificate)));
  }

  /** Whether Kafka's addresses are local ports that must be forwarded to another machine. */
  static boolean forwards(ConfigValues values, String bootstrapServers) {
    return bootstrapServers.matches("localhost:\\d+(,localhost:\\d+)*")
        && values.find(URL).filter(url -> !Loopback.isLoopback(url.getHost())).isPresent();
  }
}
