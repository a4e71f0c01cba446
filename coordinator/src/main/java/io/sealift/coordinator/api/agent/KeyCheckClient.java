package io.sealift.coordinator.api.agent;

import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.tunnel.LocalTargets;
import io.sealift.model.FailureCode;
import io.sealift.model.QualifiedAgentId;
import io.sealift.model.RegionId;
import io.sealift.model.TraceParent;
import io.sealift.model.digest.Hashes;
import io.sealift.net.dial.AgentDialers;
import io.sealift.net.http.BufferedResponse;
import io.sealift.net.http.PinnedTlsClientCache;
import io.sealift.protocol.message.AgentErrorResponse;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.protocol.message.KeyTestRequest;
import io.sealift.protocol.ticket.TicketSigner;
import io.sealift.protocol.ticket.TransferTicket;
import io.sealift.runtime.json.StrictJson;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Asks one of a region's agents to test whether an encryption key is usable. Each TLS connection
 * trusts only the certificate that the agent announced. Safe for use by many threads.
 */
public final class KeyCheckClient {
  // The timeout is short, because a user waits for the result of the dry run that checks the key.
  private static final Duration TIMEOUT = Duration.ofSeconds(3);
  private static final Duration TICKET_VALIDITY = Duration.ofMinutes(1);
  private static final int MAX_RESPONSE_BYTES = 1 << 20;

  private final LiveAgents agents;
  private final TicketSigner tickets;
  private final InstantSource clock;
  private final PinnedTlsClientCache clients;

  public KeyCheckClient(
      LiveAgents agents, TicketSigner tickets, InstantSource clock, LocalTargets local) {
    this.clients =
        new PinnedTlsClientCache(agent ->
            local
                    .agent()
                    .filter(own ->
                        own.id().equals(new QualifiedAgentId(agent.region(), agent.agentId())))
                    .isPresent()
                ? AgentDialers.of(agent).withLoopbackFallback()
                : AgentDialers.of(agent));
    this.agents = agents;
    this.tickets = tickets;
    this.clock = clock;
  }

  /**
   * Asks an agent of the region to test an encryption key. The result is empty if the key works,
   * and otherwise the reason. The reason is {@link FailureCode#NO_AGENT} if no agent answers within
   * seconds.
   */
  public CompletionStage<Optional<FailureCode>> checkKey(
      RegionId region, KeyTestRequest request, TraceParent trace) {
    Optional<AgentRegistered> agent = agents.pickForTransfer(region, clock.instant());
    if (agent.isEmpty()) {
      return CompletableFuture.completedFuture(Optional.of(FailureCode.NO_AGENT));
    }
    byte[] body = StrictJson.bytes(request);
    String ticket =
        tickets.sign(
            new TransferTicket.TryKey(
                region, Hashes.sha256Hex(body), tickets.now().plus(TICKET_VALIDITY)));
    Map<String, String> headers =
        Map.of(
            "Authorization",
            "Sealift-Ticket " + ticket,
            "Content-Type",
            "application/json",
            TraceParent.HEADER,
            trace.header());
    return clients
        .request(agent.get(), "POST", KeyTestRequest.PATH, headers, TIMEOUT)
        .sendAsync(body, MAX_RESPONSE_BYTES)
        .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
        .handle((response, failure) ->
            response == null ? Optional.of(FailureCode.NO_AGENT) : failureCodeOf(response));
  }

  private static Optional<FailureCode> failureCodeOf(BufferedResponse response) {
    if (response.status() == 200) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          response.status() == 403
              ? AgentErrorResponse.read(response.text()).code()
              : FailureCode.NO_AGENT);
    } catch (IOException e) {
      return Optional.of(FailureCode.NO_AGENT);
    }
  }
}
