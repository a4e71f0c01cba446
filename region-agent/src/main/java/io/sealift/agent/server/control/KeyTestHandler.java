package io.sealift.agent.server.control;

import io.sealift.agent.kms.EncryptionContext;
import io.sealift.agent.kms.GeneratedDataKey;
import io.sealift.agent.kms.KeyAuditContext;
import io.sealift.agent.kms.KeyWrapper;
import io.sealift.agent.kms.KmsException;
import io.sealift.agent.transfer.HttpRefusalException;
import io.sealift.agent.transfer.TicketAuthorizer;
import io.sealift.model.SealId;
import io.sealift.model.SnapshotId;
import io.sealift.model.TraceParent;
import io.sealift.protocol.message.KeyTestRequest;
import io.sealift.protocol.ticket.TransferTicket;
import io.vertx.core.http.HttpServerRequest;
import java.util.Optional;

/**
 * Tests, at a coordinator's request, whether a key of this region can wrap and unwrap a data key.
 * Each request needs a ticket. The keys never leave the agent.
 */
record KeyTestHandler(TicketAuthorizer authorizer, KeyWrapper keyWrapper) {
  // A dummy snapshot id for key tests. Real ids are much longer, so no real data key is ever
  // wrapped for this snapshot.
  private static final SnapshotId NO_SNAPSHOT = new SnapshotId("s-0");

  /** Tests a key by wrapping and unwrapping a throwaway data key. Returns an empty JSON object. */
  String handle(HttpServerRequest request, byte[] body, TraceParent trace)
      throws HttpRefusalException, KmsException {
    TransferTicket.TryKey ticket = authorizer.require(request, TransferTicket.TryKey.class);
    KeyTestRequest testRequest =
        TicketAuthorizer.parseBody(ticket.bodySha256(), body, KeyTestRequest.class);
    KeyWrapper auditedWrapper =
        keyWrapper.on(KeyAuditContext.of("key-check", Optional.empty()).in(trace));
    EncryptionContext context =
        new EncryptionContext(ticket.region(), NO_SNAPSHOT, new SealId("c-0"));
    try (GeneratedDataKey dataKey =
        auditedWrapper.generateDataKey(testRequest.key(), testRequest.account(), context)) {
      auditedWrapper.unwrap(dataKey.wrapped(), context).close();
    }
    return "{}";
  }
}
