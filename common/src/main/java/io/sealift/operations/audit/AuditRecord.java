package io.sealift.operations.audit;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.sealift.protocol.audit.AuditEntry;
import java.time.Instant;

/**
 * One line of an audit log.
 *
 * @param id unique among all records
 * @param recordedBy the coordinator or agent that wrote the record
 */
record AuditRecord(Instant time, String id, String recordedBy, @JsonUnwrapped AuditEntry entry) {
  AuditRecord truncated(int maxIds) {
    return new AuditRecord(time, id, recordedBy, entry.truncated(maxIds));
  }
}
