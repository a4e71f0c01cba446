package io.sealift.coordinator.api.rest;

import io.sealift.coordinator.http.Response;
import io.sealift.coordinator.http.RestCall;
import io.sealift.coordinator.http.Routes;
import io.sealift.operations.audit.AuditReader;
import io.sealift.protocol.api.AccountApi;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.audit.AuditSearch.Question;
import java.io.IOException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code /v1/audit}: the audit log of this coordinator, for administrators.
 *
 * <p>Without {@code log}, the records are only in the coordinator's normal log, and this resource
 * cannot return them.
 */
public record AuditResource(Optional<AuditReader> log) {
  private static final Logger LOGGER = LoggerFactory.getLogger(AuditResource.class);

  public void addTo(Routes routes) {
    routes.get(AccountApi.LIST_AUDIT, this::listAudit, Question.class);
  }

  /** Reads the audit log of this coordinator. The newest record is first. */
  private Response listAudit(RestCall call) {
    call.requireAdministrator();
    AuditReader reader =
        log.orElseThrow(
            () ->
                RefusedException.conflict(
                    "log.audit-file", "is not set, read the records in the coordinator's log"));
    try {
      return Response.ok(reader.find(call.query(Question.class)));
    } catch (IOException e) {
      LOGGER.atError().addKeyValue("reason", e.toString()).log("audit log cannot be read");
      throw new RefusedException(RefusalReason.INTERNAL, "log.audit-file", "cannot be read");
    }
  }
}
