package io.sealift.agent.link;

import io.sealift.agent.transfer.BlockClient;
import io.sealift.net.dial.DialedConnection;
import io.sealift.net.dial.Dialer;
import io.sealift.net.dial.NetworkPathFault;
import io.sealift.net.dial.NetworkPathProbe;
import io.sealift.net.dial.PathFaultDetector;
import io.sealift.net.dial.PortKind;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.message.LinkProbeResult;
import io.sealift.protocol.message.UntrustedText;
import io.sealift.security.tls.LeafCertificateChecker;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;

/** Tests whether another agent's control port and block port are reachable. Sends no ticket. */
public final class PortProbe {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private PortProbe() {}

  /**
   * Probes the agent's control port and block port, with a timeout of five seconds for each
   * response.
   *
   * @param isThorough also sends large packets, which doubles the traffic
   */
  public static LinkProbeResult of(AgentRegistered agent, boolean isThorough) {
    Dialer blockPort;
    try {
      blockPort = BlockClient.findBlockPort(agent, TIMEOUT, () -> {});
    } catch (IOException e) {
      return result(
          agent, agent.controlEndpoint(), Optional.of(controlFault(agent, e, isThorough)), 0);
    }
    // Report the agent's primary address even if another one was dialed, because users and
    // LinkProbeScheduler identify the agent by it.
    try (DialedConnection block = blockPort.open(TIMEOUT)) {
      Optional<NetworkPathFault> fault =
          isThorough
              ? PathFaultDetector.of(blockPort, PortKind.BLOCK, Optional.empty())
              : Optional.empty();
      return result(agent, agent.blockEndpoint(), fault, block.roundTripNanos());
    } catch (IOException e) {
      return result(agent, agent.blockEndpoint(), Optional.of(NetworkPathProbe.unconnected(e)), 0);
    }
  }

  private static NetworkPathFault controlFault(
      AgentRegistered agent, IOException e, boolean isThorough) {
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
      long roundTripNanos) {
    return new LinkProbeResult(
        agent.region(),
        agent.certificateSha256(),
        tried,
        fault.map(
            found -> new UntrustedText(found.isHidden() ? found.toString() : found.finding())),
        fault.isPresent() ? 0 : TimeUnit.NANOSECONDS.toMicros(roundTripNanos),
        Optional.empty());
  }
}
