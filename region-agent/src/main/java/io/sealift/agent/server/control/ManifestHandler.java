package io.sealift.agent.server.control;

import io.sealift.agent.grant.SourceControlPortClient;
import io.sealift.agent.snapshot.CommittedSnapshots;
import io.sealift.agent.store.StoreException;
import io.sealift.agent.transfer.HttpRefusalException;
import io.sealift.agent.transfer.TicketAuthorizer;
import io.sealift.protocol.ticket.TransferTicket;
import io.vertx.core.http.HttpServerRequest;
import java.nio.charset.StandardCharsets;

/** Sends a snapshot's manifest to an agent that has a ticket for the snapshot's segments. */
record ManifestHandler(TicketAuthorizer authorizer, CommittedSnapshots snapshots) {
  String handle(HttpServerRequest request) throws HttpRefusalException, StoreException {
    TransferTicket.Pull ticket = authorizer.require(request, TransferTicket.Pull.class);
    if (!request.path().equals(SourceControlPortClient.MANIFESTS_PATH + ticket.snapshotId())) {
      throw new HttpRefusalException(401, "ticket is for something else");
    }
    authorizer.authenticateCaller(request, ticket.target());
    return new String(snapshots.manifestFile(ticket.snapshotId()), StandardCharsets.UTF_8);
  }
}
