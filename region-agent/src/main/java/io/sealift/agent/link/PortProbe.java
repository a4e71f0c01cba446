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
public record PortProbe(Function<AgentRegistered, AgentDialers> dialers) {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /**
   * Probes the agent's control port and block port, with a timeout of five seconds for each
   * response.
   *
   * @param isThorough also sends large packets, which doubles the traffic
   */
  public LinkProbeResult probe(AgentRegistered agent, boolean isThorough) {
    Dialer blockPort;
    try {
      blockPort = BlockClient.findBlockPort(agent, dialers.apply(agent), TIMEOUT, () -> {});
    } catch (IOException e) {
      return result(
          agent,
          agent.controlEndpoint(),
          Optional.of(controlFault(agent, e, isThorough)),
          Optional.empty());
    }
    // Report the agent's primary address even if another one was dialed, because users and
    // LinkProbeScheduler identify the agent by it.
    try (DialedConnection connection = blockPort.open(TIMEOUT)) {
      Optional<NetworkPathFault> fault =
          isThorough
              ? PathFaultDetector.detect(blockPort, PortKind.BLOCK, Optional.empty())
              : Optional.empty();
      return result(
          agent,
          agent.blockEndpoint(),
          fault,
          fault.isEmpty() ? Optional.of(connection) : Optional.empty());
    } catch (IOException e) {
      return result(
          agent,
          agent.blockEndpoint(),
          Optional.of(
              e instanceof TunnelException tunnel
                  ? tunnel.fault()
                  : NetworkPathProbe.connectFault(e)),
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
      return NetworkPathProbe.connectFault(e);
    }
    // In a quick probe, assume that a TLS error means another machine at this address. That is
    // common, because sites often use the same private addresses.
    if (!isThorough && e instanceof SSLException) {
      return NetworkPathFault.otherMachine("it lacks the agent's certificate");
    }
    var socketFactory = LeafCertificateChecker.pinned(agent.certificateSha256()).getSocketFactory();
    return new NetworkPathProbe(
            agent.controlEndpoint(), PortKind.CONTROL, Optional.of(socketFactory))
        .findFault()
        .orElse(new NetworkPathFault(NetworkPathFault.Cause.SILENT, "no answer"));
  }

  private static LinkProbeResult result(
      AgentRegistered agent,
      Endpoint endpoint,
      Optional<NetworkPathFault> fault,
      Optional<DialedConnection> open) {
    return new LinkProbeResult(
        agent.region(),
        agent.certificateSha256(),
        endpoint,
        fault.map(pathFault ->
            new UntrustedText(pathFault.isHidden() ? pathFault.toString() : pathFault.finding())),
        TimeUnit.NANOSECONDS.toMicros(open.map(DialedConnection::roundTripNanos).orElse(0L)),
        Optional.empty(),
        open.flatMap(connection -> connection.route().tunnel()).isPresent());
  }
}
