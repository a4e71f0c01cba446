package io.sealift.agent.link;

import io.sealift.agent.transfer.BlockClient;
import io.sealift.net.dial.Dialed;
import io.sealift.net.dial.Dialer;
import io.sealift.net.dial.HiddenFaults;
import io.sealift.net.dial.PathCheck;
import io.sealift.net.dial.PathFault;
import io.sealift.net.dial.PortKind;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.message.LinkProbe;
import io.sealift.protocol.message.Quotation;
import io.sealift.security.tls.CertificateTrust;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;

/** Tries both ports of another agent. Sends no ticket. */
public final class PortProbe {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private PortProbe() {}

  /**
   * Probes the agent's control port and block port, with a timeout of five seconds for each response.
   *
   * @param isThorough also sends large packets, which doubles the traffic
   */
  public static LinkProbe of(AgentRegistered agent, boolean isThorough) {
    Dialer blockPort;
    try {
      blockPort = BlockClient.findBlockPort(agent, TIMEOUT, () -> {});
    } catch (IOException e) {
      return result(
          agent, agent.controlEndpoint(), Optional.of(controlFault(agent, e, isThorough)), 0);
    }
    // The report names only the first address, by which users and LinkProbes know the agent.
    try (Dialed block = blockPort.open(TIMEOUT)) {
      Optional<PathFault> fault =
          isThorough
              ? HiddenFaults.of(blockPort, PortKind.BLOCK, Optional.empty())
              : Optional.empty();
      return result(agent, agent.blockEndpoint(), fault, block.roundTripNanos());
    } catch (IOException e) {
      return result(agent, agent.blockEndpoint(), Optional.of(PathCheck.unconnected(e)), 0);
    }
  }

  private static PathFault controlFault(AgentRegistered agent, IOException e, boolean isThorough) {
    // Only the exception's message shows whether the connection was accepted before it failed.
    boolean wasAccepted =
        e instanceof SSLException || String.valueOf(e.getMessage()).matches("Read.*|.*reset.*");
    if (!wasAccepted) {
      return PathCheck.unconnected(e);
    }
    // Sites often reuse private addresses, so this error is common. When idle, skip the diagnosis.
    if (!isThorough && e instanceof SSLException) {
      return PathFault.otherMachine("it lacks the agent's certificate");
    }
    var trust = CertificateTrust.pinned(agent.certificateSha256()).getSocketFactory();
    return new PathCheck(agent.controlEndpoint(), PortKind.CONTROL, Optional.of(trust))
        .fault()
        .orElse(new PathFault(PathFault.Cause.SILENT, "no answer"));
  }

  private static LinkProbe result(
      AgentRegistered agent, Endpoint tried, Optional<PathFault> fault, long roundTripNanos) {
    return new LinkProbe(
        agent.region(),
        agent.certificateSha256(),
        tried,
        fault.map(found -> new Quotation(found.isHidden() ? found.toString() : found.finding())),
        fault.isPresent() ? 0 : TimeUnit.NANOSECONDS.toMicros(roundTripNanos),
        Optional.empty());
  }
}
