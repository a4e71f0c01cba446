package io.sealift.coordinator.audit;

import io.sealift.operations.audit.AuditTrail;
import java.util.Optional;

/** Writes the coordinator's audit log. Safe for use by many threads. */
public record CoordinatorAudit(AuditTrail trail, KeyRegionLookup keyNames)
    implements AutoCloseable {
  public RequestAudit begin(String action, String requestId, Optional<String> address) {
    return new RequestAudit(trail, action, requestId, address, new ResourceIdCollector(keyNames));
  }

  @Override
  public void close() {
    trail.close();
  }
}
