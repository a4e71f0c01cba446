package io.sealift.agent.transfer;

import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.RegionId;
import io.sealift.model.StopSignal;
import io.sealift.model.digest.Hashes;
import io.sealift.net.server.ConnectionGuard;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.protocol.ticket.TicketRefusedException;
import io.sealift.protocol.ticket.TicketVerifier;
import io.sealift.protocol.ticket.TransferTicket;
import io.sealift.runtime.json.ForwardCompatibleJson;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Accepts requests that have a valid ticket for this region, and finds out which agent sent them.
 * Safe for use by many threads.
 */
public record TicketAuthorizer(
    RegionId region,
    TicketVerifier tickets,
    AgentAuthenticator agentAuthenticator,
    AgentSigner signer) {
  /**
   * Returns the request's ticket, which must be of this kind and for this region.
   *
   * @throws HttpRefusalException with 401 if the ticket is missing, invalid or for something else
   */
  public <T extends TransferTicket> T require(HttpServerRequest request, Class<T> kind)
      throws HttpRefusalException {
    try {
      TransferTicket ticket = tickets.verify(ticketText(request));
      if (!kind.isInstance(ticket) || !ticket.region().equals(region)) {
        throw new HttpRefusalException(401, "ticket is for something else");
      }
      ConnectionGuard.connectionOf(request).markAuthenticated(holderOf(ticket));
      return kind.cast(ticket);
    } catch (TicketRefusedException e) {
      throw new HttpRefusalException(401, String.valueOf(e.getMessage()));
    }
  }

  /**
   * Parses a JSON request body, after checking that it has the SHA-256 hash that the request's
   * ticket names.
   *
   * @throws HttpRefusalException with 401 for another hash, or 400 for malformed JSON
   */
  public static <T> T parseBody(String sha256, byte[] body, Class<T> type)
      throws HttpRefusalException {
    if (!sha256.equals(Hashes.sha256Hex(body))) {
      throw new HttpRefusalException(401, "ticket is for something else");
    }
    try {
      return ForwardCompatibleJson.read(body, type);
    } catch (IOException e) {
      throw new HttpRefusalException(400, "the body is malformed");
    }
  }

  /**
   * Returns a signal that ends a transfer when its ticket becomes invalid. That takes at most a
   * tenth of a second after the signer's key, or a right that the ticket needs, was withdrawn.
   *
   * @throws HttpRefusalException with status 401 if the request has no ticket
   */
  public StopSignal untilWithdrawn(HttpServerRequest request, TransferTicket ticket)
      throws HttpRefusalException {
    String ticketText = ticketText(request);
    return () -> {
      try {
        tickets.requireNotWithdrawn(ticketText, ticket);
      } catch (TicketRefusedException e) {
        throw new FailureException(FailureCode.TICKET_REFUSED, String.valueOf(e.getMessage()), e);
      }
    };
  }

  /**
   * Returns a signal that ends a transfer when its ticket expires or is withdrawn.
   *
   * @throws HttpRefusalException with status 401 if the request has no ticket
   */
  public StopSignal untilExpiry(HttpServerRequest request, TransferTicket ticket)
      throws HttpRefusalException {
    String ticketText = ticketText(request);
    StopSignal withdrawn = untilWithdrawn(request, ticket);
    return () -> {
      withdrawn.check();
      if (tickets.signerTimeOf(ticketText).isAfter(ticket.expires())) {
        throw new FailureException(FailureCode.TICKET_REFUSED, "ticket has expired");
      }
    };
  }

  /**
   * Returns the agent that signed the request.
   *
   * @throws HttpRefusalException with 401 unless the signer is an agent of the region that the
   *     ticket is for.
   */
  public AgentRegistered authenticateCaller(HttpServerRequest request, RegionId target)
      throws HttpRefusalException {
    SignedRequestFields fields =
        new SignedRequestFields(
            request.method().name(), String.valueOf(request.path()), ticketText(request));
    try {
      return agentAuthenticator.authenticate(
          header(request, SignedRequestFields.HEADER), fields, target);
    } catch (TicketRefusedException e) {
      throw new HttpRefusalException(401, String.valueOf(e.getMessage()));
    }
  }

  /**
   * Sends a signed error response to a block port request. The signature also covers the request as
   * received, so the caller can detect an error that an attacker forged, or provoked by altering
   * the request.
   */
  public void refuse(HttpServerRequest request, HttpRefusalException refusal) {
    UnaryOperator<String> headerValues = name -> String.join(",", request.headers().getAll(name));
    String authorization = headerValues.apply("Authorization");
    SignedRequestFields fields =
        new SignedRequestFields(
            request.method().name(),
            request.uri(),
            authorization.startsWith(SignedRequestFields.TICKET_SCHEME)
                ? authorization.substring(SignedRequestFields.TICKET_SCHEME.length())
                : "");
    String reason = SignedRequestFields.sanitizeReason(refusal.line());
    byte[] text =
        fields.refusalSigningInput(
            headerValues.apply(SignedRequestFields.HEADER),
            headerValues.apply("Range"),
            refusal.status(),
            reason);
    request
        .response()
        .setStatusCode(refusal.status())
        .putHeader(SignedRequestFields.REFUSAL_HEADER, signer.sign(text))
        .end(reason + "\n");
  }

  /**
   * Returns the request's ticket as text, without verifying it.
   *
   * @throws HttpRefusalException with 401 if the request has no ticket
   */
  public String ticketText(HttpServerRequest request) throws HttpRefusalException {
    String authorization = header(request, "Authorization");
    if (!authorization.startsWith(SignedRequestFields.TICKET_SCHEME)) {
      throw new HttpRefusalException(401, "ticket is missing");
    }
    return authorization.substring(SignedRequestFields.TICKET_SCHEME.length());
  }

  /**
   * Returns the value of a header, or an empty text if there is none.
   *
   * @throws HttpRefusalException with 400 if the header appears twice
   */
  public static String header(HttpServerRequest request, String name) throws HttpRefusalException {
    List<String> values = request.headers().getAll(name);
    if (values.size() > 1) {
      throw new HttpRefusalException(400, "header %s appears twice".formatted(name));
    }
    return values.isEmpty() ? "" : values.get(0);
  }

  private static String holderOf(TransferTicket ticket) {
    if (ticket instanceof TransferTicket.OfUser user) {
      return "account " + user.account();
    } else if (ticket instanceof TransferTicket.Pull pull) {
      return "region " + pull.target();
    }
    return ticket instanceof TransferTicket.Grant grant
        ? "region " + grant.target()
        : "coordinator";
  }
}
