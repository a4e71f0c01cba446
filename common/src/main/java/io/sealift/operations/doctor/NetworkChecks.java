package io.sealift.operations.doctor;

import io.sealift.model.AgentId;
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
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.net.tunnel.TunnelClient;
import io.sealift.net.tunnel.TunnelException;
import io.sealift.net.tunnel.TunnelTarget;
import io.sealift.protocol.message.CheckResult;
import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.message.OtherAddresses;
import io.sealift.security.tls.LeafCertificateChecker;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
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
      var name = new QualifiedAgentId(region, tunnelTo.get());
      return direct.orThrough(port -> headOffice.get().to(TunnelTarget.ofAgent(name, port)));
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

  public static List<CheckResult> kafka(KafkaSettings kafka) {
    String servers = kafka.bootstrapServers();
    Optional<Path> unusable = kafka.clientCertificate().filter(file -> !isValid(file));
    if (unusable.isPresent()) {
      return List.of(
          CheckResult.notChecked(
              "port", "Kafka at %s needs the certificate %s".formatted(servers, unusable.get())));
    }
    Optional<NetworkPathFault> fault = KafkaPathProbe.fault(kafka);
    if (kafka.tunnel().isPresent()) {
      return kafkaThrough(kafka.tunnel().get(), fault);
    }
    return fault.isEmpty() && KafkaPathProbe.needsLogin(kafka)
        ? List.of(
            CheckResult.notChecked(
                "port",
                "Kafka at %s takes connections, but answers only after a login".formatted(servers)))
        : lines("Kafka", servers, fault);
  }

  private static List<CheckResult> kafkaThrough(
      TunnelClient tunnel, Optional<NetworkPathFault> fault) {
    if (tunnel.proxy().isEmpty()) {
      return lines("Kafka", tunnel.server().toString(), fault);
    }
    String port = "Kafka at " + tunnel.server();
    return List.of(
        fault
            .map(found -> unreachable(port, found))
            .orElseGet(
                () ->
                    CheckResult.ok(
                        "port", port + " answers through the proxy " + tunnel.proxy().get())),
        HIDDEN_PATH);
  }

  private static CheckResult unreachable(String what, NetworkPathFault fault) {
    return CheckResult.failed(
        "port", "cannot reach %s: %s".formatted(what, fault.finding()), fault.remedy());
  }

  private static boolean isValid(Path certificate) {
    try {
      return !MachineChecks.certificate(certificate, Instant.now()).hasFailed();
    } catch (IOException e) {
      return false;
    }
  }

  /** Checks the control port and the block port of an agent, on the route that transfers take. */
  public static List<CheckResult> agent(
      AgentAddress agent, AgentDialers routes, ProxySettings proxies) {
    SSLSocketFactory trust =
        LeafCertificateChecker.pinned(agent.certificateSha256()).getSocketFactory();
    String control = "the control port of " + agent.region();
    String block = "the block port of " + agent.region();
    DialRoute way;
    try (DialedConnection dialed =
        routes.control().orThrough(proxies).openTls(trust, TIMEOUT, TIMEOUT)) {
      way = dialed.way();
    } catch (IOException e) {
      return explain(
          control, new NetworkPathProbe(routes.first(), PortKind.CONTROL, Optional.of(trust)), e);
    }
    List<CheckResult> results =
        new ArrayList<>(along(way, control, PortKind.CONTROL, Optional.of(trust)));
    if (agent.blockPort().isEmpty() || results.stream().anyMatch(CheckResult::hasFailed)) {
      results.add(CheckResult.notChecked("port", block));
    } else {
      results.addAll(
          along(
              workingRoute(routes.block(way, agent.blockPort().get())),
              block,
              PortKind.BLOCK,
              Optional.empty()));
    }
    return results;
  }

  /** Returns the route that a transfer would take, or the first one if none works. */
  private static DialRoute workingRoute(Dialer dialer) {
    if (dialer.ways().size() == 1) {
      return dialer.ways().get(0);
    }
    try (DialedConnection dialed = dialer.open(TIMEOUT)) {
      return dialed.way();
    } catch (IOException explainedByTheCheck) {
      return dialer.ways().get(0);
    }
  }

  /**
   * Checks that a port is reachable on one route. Through a proxy or a tunnel, it only connects,
   * and cannot test large packets.
   *
   * @param what the port's name in messages, such as {@code the API}
   */
  public static List<CheckResult> along(
      DialRoute way, String what, PortKind kind, Optional<SSLSocketFactory> tls) {
    if (way.isDirect()) {
      return lines(
          what, way.endpoint().toString(), new NetworkPathProbe(way.endpoint(), kind, tls).fault());
    }
    try (DialedConnection dialed = new Dialer(List.of(way)).open(TIMEOUT)) {
      return way.tunnel().isPresent()
          ? List.of(CheckResult.ok("port", what + " answers through the head office's port"))
          : List.of(
              CheckResult.ok(
                  "port",
                  "%s at %s answers through the proxy".formatted(what, dialed.way().endpoint())),
              HIDDEN_PATH);
    } catch (IOException e) {
      return List.of(refusedByProxy(what, e));
    }
  }

  /**
   * Probes the network path after a failed connection, and returns the cause as check results.
   *
   * @param what the port's name in messages, such as {@code the API}
   */
  public static List<CheckResult> explain(String what, NetworkPathProbe path, IOException failure) {
    if (Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
        .anyMatch(cause -> cause instanceof ProxyException || cause instanceof TunnelException)) {
      return List.of(refusedByProxy(what, failure));
    }
    return lines(
        what,
        path.server().toString(),
        path.fault()
            .or(
                () ->
                    Optional.of(
                        new NetworkPathFault(
                            Cause.OTHER_MACHINE, String.valueOf(failure.getMessage())))));
  }

  /** Describes a connection that has failed at a proxy, or in a tunnel. */
  public static CheckResult refusedByProxy(String what, IOException failure) {
    if (failure instanceof TunnelException tunnel) {
      return unreachable(what + " through the head office's port", tunnel.fault());
    }
    return CheckResult.failed(
        "port",
        "cannot reach %s: %s".formatted(what, failure.getMessage()),
        "check HTTPS_PROXY and NO_PROXY, and the ports that the proxy allows");
  }

  private static List<CheckResult> lines(
      String what, String address, Optional<NetworkPathFault> fault) {
    String host = address.replaceAll(":\\d+(?=,|$)", "");
    String port = what + " at " + address;
    String packets = "large packets to and from " + host;
    Predicate<Cause> is = cause -> fault.map(NetworkPathFault::cause).equals(Optional.of(cause));
    Function<String, CheckResult> failed =
        check ->
            CheckResult.failed(
                check,
                "%s: %s"
                    .formatted(
                        check.equals("port") ? "cannot reach " + port : host,
                        fault.orElseThrow().finding()),
                fault.orElseThrow().remedy());
    if (is.test(Cause.UNKNOWN_NAME)) {
      return List.of(
          failed.apply("name"),
          CheckResult.notChecked("port", port),
          CheckResult.notChecked("packet-size", packets));
    }
    CheckResult name =
        CheckResult.ok(
            "name", host + (host.matches("[\\d.]+|\\[.*") ? " needs no lookup" : " is known here"));
    if (fault.isPresent() && !is.test(Cause.LARGE_PACKETS_LOST)) {
      return List.of(
          name,
          failed.apply(is.test(Cause.CERTIFICATE_DATES) ? "certificate" : "port"),
          CheckResult.notChecked("packet-size", packets));
    }
    return List.of(
        name,
        CheckResult.ok("port", port + " answers"),
        fault.isPresent()
            ? failed.apply("packet-size")
            : CheckResult.ok("packet-size", packets + " arrive"));
  }
}
