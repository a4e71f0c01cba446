package io.sealift.coordinator.api.agent;

import io.sealift.api.RefusedException;
import io.sealift.coordinator.api.http.RequestPipeline;
import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.copy.RegionId;
import io.sealift.copy.TraceParent;
import io.sealift.http.LimitedBody;
import io.sealift.protocol.AgentMessage.AgentRegistered;
import io.sealift.signature.Hashes;
import io.sealift.ticket.TicketSigner;
import io.sealift.ticket.TransferTicket;
import io.sealift.tls.PinnedClients;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Sends short requests to the control port of one of a region's agents. Each TLS connection trusts
 * only the certificate that the agent announced. Safe for use by many threads.
 */
public final class AgentCalls {
  private static final Duration TICKET_VALIDITY = Duration.ofMinutes(1);
  private static final long MAX_ANSWER_BYTES = 1 << 20;

  private final LiveAgents agents;
  private final TicketSigner tickets;
  private final InstantSource clock;
  private final PinnedClients clients = new PinnedClients();

  public AgentCalls(LiveAgents agents, TicketSigner tickets, InstantSource clock) {
    this.agents = agents;
    this.tickets = tickets;
    this.clock = clock;
  }

  /**
   * Posts a request to use a key. The stage fails with a {@link RefusedException} if no agent of
   * the region answers.
   *
   * @param trace the trace that the agent's work belongs to
   */
  CompletionStage<HttpResponse<String>> useKey(
      RegionId region, TraceParent trace, Duration timeout, byte[] body) {
    Instant now = clock.instant();
    Optional<AgentRegistered> agent = agents.pickForTransfer(region, now);
    if (agent.isEmpty()) {
      return CompletableFuture.failedFuture(unavailable(region));
    }
    String ticket =
        tickets.sign(
            new TransferTicket.UseKey(
                region, Hashes.sha256Hex(body), tickets.now().plus(TICKET_VALIDITY)));
    return post(agent.get(), trace, "/v1/key-uses", timeout, ticket, body);
  }

  /** Posts a JSON body to this agent, with a ticket that permits it. */
  CompletionStage<HttpResponse<String>> post(
      AgentRegistered agent,
      TraceParent trace,
      String path,
      Duration timeout,
      String ticket,
      byte[] body) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("https://" + agent.controlEndpoint() + path))
            .timeout(timeout)
            .header("Authorization", "Sealift-Ticket " + ticket)
            .header("Content-Type", "application/json")
            .header(TraceParent.HEADER, trace.header())
            .POST(HttpRequest.BodyPublishers.ofByteArray(body))
            .build();
    return clients
        .trusting(agent.certificateSha256())
        .sendAsync(request, LimitedBody.text(MAX_ANSWER_BYTES))
        .handle((response, problem) -> answered(agent.region(), response, problem));
  }

  static RefusedException unavailable(RegionId region) {
    return RefusedException.unavailable("region", "no agent of %s answers".formatted(region));
  }

  private static HttpResponse<String> answered(
      RegionId region, @Nullable HttpResponse<String> response, @Nullable Throwable problem) {
    if (response != null) {
      return response;
    }
    if (RequestPipeline.rootOf(problem) instanceof IOException) {
      throw unavailable(region);
    }
    throw new CompletionException(problem);
  }
}
