package io.sealift.agent.link;

import io.sealift.agent.transfer.BlockClient;
import io.sealift.net.dial.AgentDialers;
import io.sealift.net.dial.DialedConnection;
import io.sealift.net.dial.Dialer;
import io.sealift.net.dial.NetworkPathFault;
import io.sealift.net.dial.NetworkPathProbe;
import io.sealift.net.dial.PathFaultDetector;
import io.sealift.net.dial.PortKind;
import io.sealift.net.tunnel.TunnelException;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.message.LinkProbeResult;
import io.sealift.protocol.message.UntrustedText;
import io.sealift.security.tls.LeafCertificateChecker;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import javax.net.ssl.SSLException;

/** Tests whether another agent's control port and block port are reachable. Sends no ticket. */
public record PortProbe(Function<AgentRegistered, AgentDialers> routes) {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /**
   * Probes the agent's control port and block port, with a timeout of five seconds for each
   * response.
   *
   * @param isThorough also sends large packets, which doubles the traffic
   */
  public LinkProbeResult of(AgentRegistered agent, boolean isThorough) {
    Dialer blockPort;
    try {
      blockPort = BlockClient.findBlockPort(agent, routes.apply(agent), TIMEOUT, () -> {});
    } catch (IOException e) {
      return result(
          agent,
          agent.controlEndpoint(),
          Optional.of(controlFault(agent, e, isThorough)),
          Optional.empty());
    }
    // Report the agent's primary address even if another one was dialed, because users and
    // LinkProbeScheduler identify the agent by it.
    try (DialedConnection block = blockPort.open(TIMEOUT)) {
      Optional<NetworkPathFault> fault =
          isThorough
              ? PathFaultDetector.of(blockPort, PortKind.BLOCK, Optional.empty())
              : Optional.empty();
      return result(
          agent, agent.blockEndpoint(), fault, Optional.of(block).filter(any -> fault.isEmpty()));
    } catch (IOException e) {
      return result(
          agent,
          agent.blockEndpoint(),
          Optional.of(
              e instanceof TunnelException tunnel
                  ? tunnel.fault()
                  : NetworkPathProbe.unconnected(e)),
          Optional.empty());
    }
  }

  private static NetworkPathFault controlFault(
      AgentRegistered agent, IOException e, boolean isThorough) {
    if (e instanceof TunnelException tunnel) {
      return tunnel.fault();
    }
    // Only the exception's message shows whether the connection was accepted before it failed.
    boolean wasAccepted =
        e instanceof SSLException || String.valueOf(e.getMessage()).matches("Read.*|.*reset.*");
    if (!wasAccepted) {
      return NetworkPathProbe.unconnected(e);
    }
    // In a quick probe, assume that a TLS error means another machine at this address. That is
    // common, because sites often use the same private addresses.
    if (!isThorough && e instanceof SSLException) {
      return NetworkPathFault.otherMachine("it lacks the agent's certificate");
    }
    var trust = LeafCertificateChecker.pinned(agent.certificateSha256()).getSocketFactory();
    return new NetworkPathProbe(agent.controlEndpoint(), PortKind.CONTROL, Optional.of(trust))
        .fault()
        .orElse(new NetworkPathFault(NetworkPathFault.Cause.SILENT, "no answer"));
  }

  private static LinkProbeResult result(
      AgentRegistered agent,
      Endpoint tried,
      Optional<NetworkPathFault> fault,
      Optional<DialedConnection> open) {
    return new LinkProbeResult(
        agent.region(),
        agent.certificateSha256(),
        tried,
        fault.map(
            found -> new UntrustedText(found.isHidden() ? found.toString() : found.finding())),
        TimeUnit.NANOSECONDS.toMicros(open.map(DialedConnection::roundTripNanos).orElse(0L)),
        Optional.empty(),
        open.flatMap(block -> block.way().tunnel()).map(any -> true));
  }
}
