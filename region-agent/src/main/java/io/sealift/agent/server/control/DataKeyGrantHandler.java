package io.sealift.agent.server.control;

import io.sealift.agent.certificate.ClientCertificates;
import io.sealift.agent.grant.SealedGrant;
import io.sealift.agent.kms.KeyAuditContext;
import io.sealift.agent.kms.KmsException;
import io.sealift.agent.snapshot.CommittedSnapshots;
import io.sealift.agent.snapshot.UnlockedSnapshot;
import io.sealift.agent.store.StoreException;
import io.sealift.agent.transfer.HttpRefusalException;
import io.sealift.agent.transfer.TicketAuthorizer;
import io.sealift.model.TraceParent;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.protocol.ticket.TransferTicket;
import io.vertx.core.http.HttpServerRequest;
import java.util.Base64;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Grants a snapshot's data key to an agent that has a ticket for it. The key is sealed for the
 * public key that this agent registered.
 */
record DataKeyGrantHandler(TicketAuthorizer authorizer, CommittedSnapshots snapshots) {
  private static final Logger LOGGER = LoggerFactory.getLogger(DataKeyGrantHandler.class);

  SealedGrant handle(HttpServerRequest request, TraceParent trace)
      throws HttpRefusalException, StoreException, KmsException {
    TransferTicket.Grant ticket = authorizer.require(request, TransferTicket.Grant.class);
    AgentRegistered agent = authorizer.authenticateCaller(request, ticket.target());
    requireCertificate(request, agent);
    KeyAuditContext auditContext =
        KeyAuditContext.of("grant", Optional.of(ticket.jobId())).in(trace);
    try (UnlockedSnapshot snapshot = snapshots.on(auditContext).open(ticket.snapshotId())) {
      byte[] grantKey = Base64.getDecoder().decode(agent.grantPublicKey());
      SealedGrant grant =
          SealedGrant.seal(
              snapshot.dataKey(),
              snapshot.manifest().sealId(),
              grantKey,
              authorizer.ticketText(request));
      LOGGER
          .atInfo()
          .addKeyValue("jobId", ticket.jobId())
          .addKeyValue("snapshotId", ticket.snapshotId())
          .addKeyValue("agentId", agent.agentId())
          .log("data key granted");
      return grant;
    } catch (IllegalArgumentException e) {
      throw new HttpRefusalException(400, "the agent's registered grant key is not an X25519 key");
    }
  }

  /**
   * Checks that the caller has presented the agent's TLS certificate, so that a stolen request
   * signature alone is useless.
   */
  private static void requireCertificate(HttpServerRequest request, AgentRegistered agent)
      throws HttpRefusalException {
    String presentedSha256 =
        ClientCertificates.sha256(request.connection().sslSession()).orElse("");
    if (!presentedSha256.equals(agent.certificateSha256())) {
      throw new HttpRefusalException(
          401, "client certificate is not the one that the agent registered");
    }
  }
}
