package io.sealift.app.setup;

import io.sealift.app.broker.FreePortFinder;
import io.sealift.app.layout.HeadOfficeRoles;
import io.sealift.app.layout.MachineLayout;
import io.sealift.app.layout.Role;
import io.sealift.app.layout.SettingsFile;
import io.sealift.client.report.CommandFailure;
import io.sealift.net.dial.HttpProxy;
import io.sealift.net.dial.ProxySettings;
import io.sealift.net.dial.ServerCertificateProbe;
import io.sealift.net.dial.Urls;
import io.sealift.net.kafka.KafkaReachability;
import io.sealift.net.kafka.Topics;
import io.sealift.net.tunnel.TunnelClient;
import io.sealift.net.tunnel.TunnelCredentials;
import io.sealift.net.tunnel.TunnelPath;
import io.sealift.net.tunnel.TunnelTarget;
import io.sealift.protocol.api.SiteApi;
import io.sealift.protocol.message.Endpoint;
import io.sealift.runtime.config.Loopback;
import io.sealift.runtime.privilege.SymlinkSafeFile;
import io.sealift.security.tls.Pem;
import io.sealift.security.tls.TlsCertificate;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Chooses and checks how a joining site reaches the head office, and puts that into the agent's
 * settings. Saves nothing.
 *
 * @param environment the command's variables, with the proxy that applies
 */
record HeadOfficeRoute(
    MachineLayout layout,
    SettingsFile agent,
    URI server,
    SettingOverrides overrides,
    Map<String, String> environment) {
  private static final String URL_SETTING = "agent.head-office";
  private static final String PROXY_SETTING = "agent.proxy";
  private static final String PROXY_FILE_SETTING = PROXY_SETTING + ".file";
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /**
   * The route that {@link #configure} has chosen.
   *
   * @param localAddress this machine's address on the way to the head office
   * @param kafkaClientAddress the address from which Kafka's clients connect
   * @param portsMessage tells the user whether the site needs further ports
   */
  record Choice(String localAddress, String kafkaClientAddress, String portsMessage) {}

  /**
   * Takes the proxy from {@code --set}, else from the environment, else from an earlier join. So a
   * repetition under sudo, which drops the variables, does not cut the site off.
   */
  static HeadOfficeRoute of(
      MachineLayout layout,
      SettingsFile agent,
      URI server,
      SettingOverrides overrides,
      Map<String, String> environment)
      throws IOException {
    Map<String, String> variables = new HashMap<>(environment);
    if (overrides.has(PROXY_SETTING)) {
      variables.keySet().removeIf(name -> name.matches("(?i)(https|all|no)_proxy"));
    }
    if (new ProxySettings(variables).valueFor(server).isEmpty()) {
      variables.put("HTTPS_PROXY", savedProxy(agent));
    }
    return new HeadOfficeRoute(layout, agent, server, overrides, variables);
  }

  private static String savedProxy(SettingsFile agent) throws IOException {
    return agent.get(PROXY_SETTING).isEmpty() && !agent.get(PROXY_FILE_SETTING).isEmpty()
        ? new String(
                SymlinkSafeFile.readAllBytes(Path.of(agent.get(PROXY_FILE_SETTING))),
                StandardCharsets.UTF_8)
            .strip()
        : agent.get(PROXY_SETTING);
  }

  /** Sets the addresses of the head office and of Kafka. Fails if the agent could not use them. */
  Choice configure(SiteApi.AuthorityJson cluster, Consumer<String> messages)
      throws IOException, CommandFailure {
    // The head office's own agent finds its coordinator without a setting.
    boolean isRemoteSite =
        HeadOfficeRoles.coordinatorUrl(Optional.of(Role.AGENT.fileIn(layout.settings()))).isEmpty();
    setHeadOffice(isRemoteSite && cluster.tunnel().isPresent(), messages);
    List<Endpoint> forwarded =
        cluster.tunnel().filter(_ -> !Loopback.isLoopback(Urls.host(server))).stream()
            .flatMap(tunnel -> tunnel.forwardedPorts().stream())
            .map(port -> new Endpoint("localhost", port))
            .toList();
    String brokers = forwarded.stream().map(Endpoint::toString).collect(Collectors.joining(","));
    cluster.kafkaPrefix().ifPresent(prefix -> agent.set(Topics.PREFIX.name(), prefix));
    if (!overrides.has(SettingsFile.KAFKA)) {
      agent.set(SettingsFile.KAFKA, forwarded.isEmpty() ? cluster.kafka() : brokers);
    }
    if (!isRemoteSite || forwarded.isEmpty() || !brokers.equals(agent.get(SettingsFile.KAFKA))) {
      String localAddress = checkDirectKafka();
      return new Choice(
          localAddress,
          localAddress,
          "It also needs Kafka at %s.".formatted(agent.get(SettingsFile.KAFKA)));
    }
    List<X509Certificate> authorities = Pem.certificates(server.toString(), cluster.certificates());
    for (Endpoint local : forwarded) {
      requireUsable(local, authorities);
    }
    TunnelPath path =
        TunnelClient.of(server, authorities, proxies(), TunnelCredentials.NONE)
            .check(TunnelTarget.API);
    if (path.endsTlsEarly()
        && layout.isPackage()
        && environment.keySet().stream().anyMatch(name -> name.startsWith("SSL_CERT_"))) {
      messages.accept(
          "warning: the service does not get your SSL_CERT variables. If the proxy's certificate"
              + " needs them, add its authority with update-ca-certificates.");
    }
    return new Choice(path.localAddress(), "127.0.0.1", "It needs no other port there.");
  }

  private ProxySettings proxies() {
    return new ProxySettings(environment);
  }

  private void setHeadOffice(boolean hasTunnel, Consumer<String> messages) throws IOException {
    if (!hasTunnel) {
      agent.remove(URL_SETTING);
    } else if (!overrides.has(URL_SETTING)) {
      agent.set(URL_SETTING, "https://" + Urls.hostHeader(server));
    }
    Optional<HttpProxy> proxy = hasTunnel ? proxies().proxyFor(server) : Optional.empty();
    if (proxy.isEmpty()) {
      agent.remove(PROXY_SETTING);
      agent.remove(PROXY_FILE_SETTING);
    } else if (overrides.has(PROXY_SETTING)
        || !savedProxy(agent).equals(proxies().valueFor(server))) {
      agent.set(PROXY_SETTING, proxies().valueFor(server));
      agent.remove(PROXY_FILE_SETTING);
    }
    proxy.ifPresent(httpProxy ->
        messages.accept(
            "The agent will use the proxy %s. Other commands need HTTPS_PROXY."
                .formatted(httpProxy)));
  }

  private String checkDirectKafka() throws IOException {
    try {
      return KafkaReachability.localAddress(agent.get(SettingsFile.KAFKA));
    } catch (IOException e) {
      if (proxies().proxyFor(server).isEmpty()) {
        throw e;
      }
      throw new IOException(
          e.getMessage()
              + ". Through a proxy, a site reaches only the Kafka of 'sealift server init'",
          e);
    }
  }

  /** Checks that the agent can listen on Kafka's local port, or that this cluster already does. */
  private void requireUsable(Endpoint local, List<X509Certificate> authorities)
      throws IOException, CommandFailure {
    // The running agent still holds the port after the head office has moved, but cannot prove it.
    boolean isUsedByAgent =
        List.of(new SettingsFile(Role.AGENT, layout).get(SettingsFile.KAFKA).split(",", -1))
            .contains(local.toString());
    if (!isUsedByAgent
        && !FreePortFinder.isFree(local.port())
        && !leadsToCluster(local, authorities)) {
      throw CommandFailure.refused(
          "port %1$d is in use, but every site needs it on localhost for Kafka: stop its program; to find it: ss -ltnp sport = :%1$d"
              .formatted(local.port()));
    }
  }

  private static boolean leadsToCluster(Endpoint local, List<X509Certificate> authorities) {
    try {
      return TlsCertificate.isSignedBy(
          ServerCertificateProbe.of(local, Optional.empty(), TIMEOUT), authorities);
    } catch (IOException e) {
      return false;
    }
  }

  /** Omits the environment, which may contain the proxy's password. */
  @Override
  public String toString() {
    return server.toString();
  }
}
