package io.sealift.operations.doctor;

import io.sealift.model.AgentId;
import io.sealift.model.Causes;
import io.sealift.model.QualifiedAgentId;
import io.sealift.model.RegionId;
import io.sealift.net.dial.AgentDialers;
import io.sealift.net.dial.DialRoute;
import io.sealift.net.dial.DialedConnection;
import io.sealift.net.dial.Dialer;
import io.sealift.net.dial.NetworkPathFault;
import io.sealift.net.dial.NetworkPathFault.Cause;
import io.sealift.net.dial.NetworkPathProbe;
import io.sealift.net.dial.PortKind;
import io.sealift.net.dial.ProxyException;
import io.sealift.net.dial.ProxySettings;
import io.sealift.net.kafka.KafkaPathProbe;
import io.sealift.net.kafka.KafkaRightsCheck;
import io.sealift.net.kafka.KafkaRole;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.net.tunnel.TunnelClient;
import io.sealift.net.tunnel.TunnelException;
import io.sealift.net.tunnel.TunnelTarget;
import io.sealift.protocol.message.CheckResult;
import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.message.OtherAddresses;
import io.sealift.runtime.config.IpLiterals;
import io.sealift.security.tls.LeafCertificateChecker;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import javax.net.ssl.SSLSocketFactory;

/**
 * The network checks of {@code sealift doctor}: whether a server's name resolves, its port answers,
 * and large packets arrive.
 */
public final class NetworkChecks {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final CheckResult HIDDEN_PATH =
      CheckResult.notChecked("packet-size", "a proxy hides the path behind it");

  /**
   * An agent's addresses, and the hash of the TLS certificate that it must present.
   *
   * @param tunnelTo the agent's id, if a site can reach it through a tunnel
   */
  public record AgentAddress(
      RegionId region,
      ControlPort ports,
      Optional<Integer> blockPort,
      String certificateSha256,
      Optional<AgentId> tunnelTo) {
    /** Returns a site's routes to the agent. */
    public AgentDialers dialers(Optional<TunnelClient> headOffice) {
      AgentDialers direct = new AgentDialers(ports.first(), ports.others());
      if (headOffice.isEmpty() || tunnelTo.isEmpty()) {
        return direct;
      }
      var agentId = new QualifiedAgentId(region, tunnelTo.get());
      return direct.withTunnelFallback(
          port -> headOffice.get().tunnelTo(TunnelTarget.ofAgent(agentId, port)));
    }
  }

  /** The addresses of an agent's control port, in a form that can be saved. */
  public record ControlPort(Endpoint first, Optional<OtherAddresses> others) {}

  private NetworkChecks() {}

  /**
   * Returns TLS sockets that accept any certificate. Use them only for requests that carry no
   * secret.
   */
  public static SSLSocketFactory anyCertificate() {
    return LeafCertificateChecker.context(any -> {}).getSocketFactory();
  }

  /**
   * Checks the path to Kafka. On a Kafka whose ACLs Sealift does not manage, also names each
   * feature, topic and ACL that the role lacks.
   *
   * @param regions the regions whose topics a coordinator needs
   */
  public static List<CheckResult> checkKafka(
      KafkaSettings kafka, KafkaRole role, Collection<RegionId> regions, short replicationFactor)
      throws InterruptedException {
    List<CheckResult> results = new ArrayList<>(checkKafkaPort(kafka));
    if (kafka.isDedicated()
        || kafka.tunnel().isPresent()
        || results.stream().anyMatch(CheckResult::hasFailed)) {
      return results;
    }
    try {
      KafkaRightsCheck.Findings findings =
          KafkaRightsCheck.run(kafka, role, regions, replicationFactor);
      if (kafka.usesSasl()) {
        results =
            new ArrayList<>(
                List.of(
                    CheckResult.ok(
                        "port",
                        "Kafka at %s accepts the login".formatted(kafka.bootstrapServers()))));
      }
      for (String problem : findings.problems()) {
        results.add(
            CheckResult.failed(
                "kafka",
                problem,
                "for the commands that create all topics and ACLs, repeat your 'sealift init kafka'"
                    + " with --dry-run"));
      }
      if (findings.problems().isEmpty()) {
        results.add(
            CheckResult.ok(
                "kafka", "%s has the topics and ACLs that it needs".formatted(role.name())));
      }
      for (String warning : findings.warnings()) {
        results.add(CheckResult.ok("kafka", "optional: " + warning));
      }
    } catch (IOException e) {
      results.add(
          CheckResult.failed(
              "kafka",
              "cannot use Kafka at %s: %s".formatted(kafka.bootstrapServers(), e.getMessage()),
              "check the kafka.client.* settings, and the addresses that the brokers advertise"));
    }
    return results;
  }

  private static List<CheckResult> checkKafkaPort(KafkaSettings kafka) {
    String servers = kafka.bootstrapServers();
    Optional<Path> invalidCertificate = kafka.clientCertificate().filter(file -> !isValid(file));
    if (invalidCertificate.isPresent()) {
      return List.of(
          CheckResult.notChecked(
              "port",
              "Kafka at %s needs the certificate %s".formatted(servers, invalidCertificate.get())));
    }
    Optional<NetworkPathFault> fault = KafkaPathProbe.findFault(kafka);
    if (kafka.tunnel().isPresent()) {
      return checkKafkaThroughTunnel(kafka.tunnel().get(), fault);
    }
    return fault.isEmpty() && KafkaPathProbe.requiresSasl(kafka)
        ? List.of(
            CheckResult.notChecked(
                "port",
                "Kafka at %s takes connections, but answers only after a login".formatted(servers)))
        : toResults("Kafka", servers, fault);
  }

  private static List<CheckResult> checkKafkaThroughTunnel(
      TunnelClient tunnel, Optional<NetworkPathFault> fault) {
    if (tunnel.proxy().isEmpty()) {
      return toResults("Kafka", tunnel.server().toString(), fault);
    }
    String portDescription = "Kafka at " + tunnel.server();
    return List.of(
        fault
            .map(pathFault -> unreachable(portDescription, pathFault))
            .orElseGet(() ->
                CheckResult.ok(
                    "port",
                    portDescription + " answers through the proxy " + tunnel.proxy().get())),
        HIDDEN_PATH);
  }

  private static CheckResult unreachable(String portName, NetworkPathFault fault) {
    return CheckResult.failed(
        "port", "cannot reach %s: %s".formatted(portName, fault.finding()), fault.remedy());
  }

  private static boolean isValid(Path certificate) {
    try {
      return !MachineChecks.checkCertificate(certificate, Instant.now()).hasFailed();
    } catch (IOException e) {
      return false;
    }
  }

  /** Checks the control port and the block port of an agent, on the route that transfers take. */
  public static List<CheckResult> checkAgent(
      AgentAddress agent, AgentDialers dialers, ProxySettings proxies) {
    SSLSocketFactory socketFactory =
        LeafCertificateChecker.pinned(agent.certificateSha256()).getSocketFactory();
    String controlPortName = "the control port of " + agent.region();
    String blockPortName = "the block port of " + agent.region();
    DialRoute route;
    try (DialedConnection connection =
        dialers.control().withFallback(proxies).openTls(socketFactory, TIMEOUT, TIMEOUT)) {
      route = connection.route();
    } catch (IOException e) {
      return diagnoseFailure(
          controlPortName,
          new NetworkPathProbe(
              dialers.primaryEndpoint(), PortKind.CONTROL, Optional.of(socketFactory)),
          e);
    }
    List<CheckResult> results =
        new ArrayList<>(
            checkRoute(route, controlPortName, PortKind.CONTROL, Optional.of(socketFactory)));
    if (agent.blockPort().isEmpty() || results.stream().anyMatch(CheckResult::hasFailed)) {
      results.add(CheckResult.notChecked("port", blockPortName));
    } else {
      results.addAll(
          checkRoute(
              workingRoute(dialers.block(route, agent.blockPort().get())),
              blockPortName,
              PortKind.BLOCK,
              Optional.empty()));
    }
    return results;
  }

  /** Returns the route that a transfer would take, or the first one if none works. */
  private static DialRoute workingRoute(Dialer dialer) {
    if (dialer.routes().size() == 1) {
      return dialer.routes().get(0);
    }
    try (DialedConnection connection = dialer.open(TIMEOUT)) {
      return connection.route();
    } catch (IOException e) {
      return dialer.routes().get(0);
    }
  }

  /**
   * Checks that a port is reachable on one route. Through a proxy or a tunnel, it only connects,
   * and cannot test large packets.
   *
   * @param portName the port's name in messages, such as {@code the API}
   */
  public static List<CheckResult> checkRoute(
      DialRoute route, String portName, PortKind kind, Optional<SSLSocketFactory> tls) {
    if (route.isDirect()) {
      return toResults(
          portName,
          route.endpoint().toString(),
          new NetworkPathProbe(route.endpoint(), kind, tls).findFault());
    }
    try (DialedConnection connection = new Dialer(List.of(route)).open(TIMEOUT)) {
      return route.tunnel().isPresent()
          ? List.of(CheckResult.ok("port", portName + " answers through the head office's port"))
          : List.of(
              CheckResult.ok(
                  "port",
                  "%s at %s answers through the proxy"
                      .formatted(portName, connection.route().endpoint())),
              HIDDEN_PATH);
    } catch (IOException e) {
      return List.of(proxyFailure(portName, e));
    }
  }

  /**
   * Probes the network path after a failed connection, and returns the cause as check results.
   *
   * @param portName the port's name in messages, such as {@code the API}
   */
  public static List<CheckResult> diagnoseFailure(
      String portName, NetworkPathProbe probe, IOException failure) {
    if (Causes.hasAny(failure, ProxyException.class, TunnelException.class)) {
      return List.of(proxyFailure(portName, failure));
    }
    return toResults(
        portName,
        probe.server().toString(),
        probe
            .findFault()
            .or(() ->
                Optional.of(
                    new NetworkPathFault(
                        Cause.OTHER_MACHINE, String.valueOf(failure.getMessage())))));
  }

  /** Describes a connection that has failed at a proxy, or in a tunnel. */
  public static CheckResult proxyFailure(String portName, IOException failure) {
    if (failure instanceof TunnelException tunnelException) {
      return unreachable(portName + " through the head office's port", tunnelException.fault());
    }
    return CheckResult.failed(
        "port",
        "cannot reach %s: %s".formatted(portName, failure.getMessage()),
        "check HTTPS_PROXY and NO_PROXY, and the ports that the proxy allows");
  }

  private static List<CheckResult> toResults(
      String portName, String address, Optional<NetworkPathFault> fault) {
    String host = address.replaceAll(":\\d+(?=,|$)", "");
    String portDescription = portName + " at " + address;
    String packetsDescription = "large packets to and from " + host;
    Predicate<Cause> hasCause =
        cause -> fault.map(NetworkPathFault::cause).equals(Optional.of(cause));
    Function<String, CheckResult> failedResult =
        check ->
            CheckResult.failed(
                check,
                "%s: %s"
                    .formatted(
                        check.equals("port") ? "cannot reach " + portDescription : host,
                        fault.orElseThrow().finding()),
                fault.orElseThrow().remedy());
    if (hasCause.test(Cause.UNKNOWN_NAME)) {
      return List.of(
          failedResult.apply("name"),
          CheckResult.notChecked("port", portDescription),
          CheckResult.notChecked("packet-size", packetsDescription));
    }
    CheckResult nameResult =
        CheckResult.ok(
            "name",
            host + (IpLiterals.parse(host).isPresent() ? " needs no lookup" : " is known here"));
    if (fault.isPresent() && !hasCause.test(Cause.LARGE_PACKETS_LOST)) {
      return List.of(
          nameResult,
          failedResult.apply(hasCause.test(Cause.CERTIFICATE_DATES) ? "certificate" : "port"),
          CheckResult.notChecked("packet-size", packetsDescription));
    }
    return List.of(
        nameResult,
        CheckResult.ok("port", portDescription + " answers"),
        fault.isPresent()
            ? failedResult.apply("packet-size")
            : CheckResult.ok("packet-size", packetsDescription + " arrive"));
  }
}
