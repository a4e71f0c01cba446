package io.sealift.agent.link;

import io.sealift.agent.transfer.BlockClient;
import io.sealift.network.Dialed;
import io.sealift.network.Dialer;
import io.sealift.protocol.AgentMessage.AgentRegistered;
import io.sealift.protocol.Endpoint;
import io.sealift.protocol.LinkProbe;
import io.sealift.protocol.Quotation;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Tries both ports of another agent. Sends no ticket and no request. */
public final class PortProbe {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private PortProbe() {}

  /** Waits up to five seconds for each answer. */
  public static LinkProbe of(AgentRegistered agent) {
    Endpoint tried = agent.controlEndpoint();
    try {
      Dialer blockPort = BlockClient.findBlockPort(agent, TIMEOUT, () -> {});
      // The report names only the first address, by which users and LinkProbes know the agent.
      tried = agent.blockEndpoint();
      Dialed block = blockPort.open(TIMEOUT);
      block.close();
      return new LinkProbe(
          agent.region(),
          agent.certificateSha256(),
          tried,
          Optional.empty(),
          TimeUnit.NANOSECONDS.toMicros(block.roundTripNanos()),
          Optional.empty());
    } catch (IOException e) {
      return new LinkProbe(
          agent.region(),
          agent.certificateSha256(),
          tried,
          Optional.of(new Quotation(reason(e))),
          0,
          Optional.empty());
    }
  }

  private static String reason(IOException problem) {
    if (problem.getCause() instanceof CertificateException) {
      return "another server answers there";
    }
    if (problem instanceof UnknownHostException) {
      return "unknown host";
    }
    // Some versions of Java add the failed call, as "(connect failed)".
    return problem instanceof SocketTimeoutException
        ? "no answer"
        : String.valueOf(problem.getMessage())
            .replace(" (connect failed)", "")
            .toLowerCase(Locale.ROOT);
  }
}
