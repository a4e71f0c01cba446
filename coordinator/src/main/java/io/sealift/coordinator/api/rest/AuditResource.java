package io.sealift.coordinator.api.rest;

import io.sealift.coordinator.audit.ClusterAuditLog;
import io.sealift.coordinator.http.Response;
import io.sealift.coordinator.http.RestCall;
import io.sealift.coordinator.http.Routes;
import io.sealift.protocol.api.AccountApi;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.audit.AuditSearch.Question;
import java.io.IOException;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code /v1/audit}: the audit log of all coordinators, for administrators.
 *
 * <p>Without an audit file, the records are only in the coordinator's normal log, and this resource
 * cannot return them.
 */
public record AuditResource(ClusterAuditLog log) {
  private static final Logger LOGGER = LoggerFactory.getLogger(AuditResource.class);

  public void addTo(Routes routes) {
    routes.getAsync(AccountApi.LIST_AUDIT, this::listAudit, Question.class);
  }

  /** Reads the audit log of all coordinators. The newest record is first. */
  private CompletionStage<Response> listAudit(RestCall call) {
    call.requireAdministrator();
    if (log.ownLog().isEmpty()) {
      throw RefusedException.conflict(
          "log.audit-file", "is not set, read the records in the coordinator's log");
    }
    try {
      return log.find(call.query(Question.class)).thenApply(found -> Response.ok(found));
    } catch (IOException e) {
      LOGGER.atError().addKeyValue("reason", e.toString()).log("audit log cannot be read");
      throw new RefusedException(RefusalReason.INTERNAL, "log.audit-file", "cannot be read");
    }
  }
}
