package io.sealift.coordinator.audit;

import io.sealift.protocol.audit.AuditSearch.Found;
import io.sealift.protocol.audit.AuditSearch.Question;
import java.util.concurrent.CompletableFuture;

/** The audit logs of the single coordinators. Thread-safe. */
public interface AuditLogSource {
  /**
   * Searches the log of one coordinator, which may be this one. The result fails within seconds if
   * that coordinator does not answer, or cannot read its log.
   */
  CompletableFuture<Found> find(String coordinatorId, Question question);
}
