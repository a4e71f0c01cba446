package io.sealift.coordinator.audit;

import io.sealift.operations.audit.AuditTrail;
import java.util.Optional;

/** Writes the coordinator's audit log. Safe for use by many threads. */
public record CoordinatorAuditLogger(AuditTrail trail, KeyRegionLookup keyRegions)
    implements AutoCloseable {
  public RequestAuditRecorder begin(String action, String requestId, Optional<String> address) {
    return new RequestAuditRecorder(
        trail, action, requestId, address, new ResourceIdCollector(keyRegions));
  }

  @Override
  public void close() {
    trail.close();
  }
}
