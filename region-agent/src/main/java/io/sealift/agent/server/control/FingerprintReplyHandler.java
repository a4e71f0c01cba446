package io.sealift.agent.server.control;

import io.sealift.agent.grant.SourceControlPortClient;
import io.sealift.agent.patch.PatchService;
import io.sealift.agent.transfer.FingerprintReply;
import io.sealift.agent.transfer.HttpRefusalException;
import io.sealift.agent.transfer.PatchPendingException;
import io.sealift.agent.transfer.TicketAuthorizer;
import io.sealift.model.FailureException;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.protocol.ticket.TransferTicket;
import io.sealift.runtime.json.StrictJson;
import io.vertx.core.http.HttpServerRequest;

/**
 * Receives the fingerprints of a site's delta base, for a patch against a version that this region
 * lacks.
 */
record FingerprintReplyHandler(TicketAuthorizer authorizer, PatchService patches) {
  String handle(HttpServerRequest request, byte[] body)
      throws HttpRefusalException, FailureException {
    TransferTicket.Pull ticket = authorizer.require(request, TransferTicket.Pull.class);
    if (!request.path().equals(FingerprintReply.PATH_PREFIX + ticket.snapshotId())) {
      throw new HttpRefusalException(401, "ticket is for something else");
    }
    authorizer.authenticateCaller(request, ticket.target());
    try {
      return StrictJson.text(
          new SourceControlPortClient.FingerprintQuestion(
              patches
                  .exchangeFingerprints(ticket, FingerprintReply.decode(body))
                  .orElse(new byte[0])));
    } catch (PatchPendingException e) {
      throw new HttpRefusalException(429, String.valueOf(e.getMessage()));
    } catch (MessageFormatException e) {
      throw new HttpRefusalException(400, String.valueOf(e.getMessage()));
    }
  }
}
