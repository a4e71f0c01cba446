package io.sealift.coordinator.audit;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.model.AccountId;
import io.sealift.model.TraceParent;
import io.sealift.operations.audit.AuditEntry;
import io.sealift.operations.audit.AuditEntry.Outcome;
import io.sealift.operations.audit.AuditEntry.What;
import io.sealift.operations.audit.AuditEntry.Who;
import io.sealift.operations.audit.AuditTrail;
import io.sealift.protocol.api.Refusal;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.message.StrictJson;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Collects facts about one request and writes one record when the outcome is known. Requests that
 * change something or use a key are always recorded. Read requests are recorded only if they are
 * denied, or if an administrator looks at other accounts. Used by one thread at a time.
 */
public final class RequestAuditRecorder {

  private final AuditTrail trail;
  private final String requestId;
  private final Optional<String> address;
  private final ResourceIdCollector things;
  private final String action;
  private boolean changes;
  private boolean denied;
  private boolean oversees;
  private Optional<Map<Integer, List<String>>> versions = Optional.empty();
  private Optional<TraceParent> trace = Optional.empty();
  private Optional<String> account = Optional.empty();
  private Optional<String> role = Optional.empty();
  private Optional<String> accessKeyId = Optional.empty();

  RequestAuditRecorder(
      AuditTrail trail,
      String action,
      String requestId,
      Optional<String> address,
      ResourceIdCollector things) {
    this.trail = trail;
    this.action = ResourceIdCollector.shortened(action);
    this.requestId = requestId;
    this.address = address;
    this.things = things;
  }

  public String action() {
    return action;
  }

  /**
   * Marks the request as one that changes something or uses a key. Unlike an ordinary read, such a
   * request is audited even if it succeeds.
   */
  public RequestAuditRecorder markAsChange() {
    changes = true;
    return this;
  }

  /** Marks the request as a mere heartbeat, which is audited like a read. */
  public void markAsHeartbeat() {
    changes = false;
  }

  /**
   * Marks the request as an administrator's access to another account, so that it is always
   * audited. An empty {@code other} means all accounts.
   */
  public void markCrossAccount(Optional<AccountId> other) {
    oversees = true;
    addIds("accountId", other.map(AccountId::value).orElse("*"));
  }

  /**
   * Adds a setting that the request changes to the audit record, as {@code kind:value}, for example
   * {@code quota:1024}. Never pass free text from users, such as an image name: it must not reach
   * the audit log.
   */
  public void addValue(String kind, Object value) {
    things.addFact(kind, value);
  }

  public RequestAuditRecorder setTrace(TraceParent its) {
    trace = Optional.of(its);
    return this;
  }

  /** Sets the access key that the request claims to be signed with. */
  public void setClaimedKey(String claimedAccessKeyId) {
    if (!claimedAccessKeyId.isEmpty()) {
      accessKeyId = Optional.of(ResourceIdCollector.shortened(claimedAccessKeyId));
    }
  }

  public void setCaller(String provenAccount, String provenRole) {
    account = Optional.of(provenAccount);
    role = Optional.of(provenRole);
  }

  public void addIds(String field, String value) {
    things.add(field, value);
  }

  public void addIds(JsonNode object) {
    things.add(object);
  }

  /**
   * Sets the versions that the request is about, with the ids of their images. The audit record
   * then lists these ids and not those in the response, which may also show unaffected versions.
   */
  public void setVersions(Map<Integer, List<String>> imagesByVersion) {
    versions = Optional.of(new TreeMap<>(imagesByVersion));
  }

  /**
   * Adds the resource ids in a response body to the audit record. Skips read requests, because
   * their responses are never recorded.
   */
  public void addResponse(Object body) {
    if (changes && versions.isEmpty()) {
      addIds(StrictJson.mapper().valueToTree(body));
    }
  }

  /**
   * Audits the request as denied, although the client gets another error, such as "not found".
   * Ordinary permission errors are recognized without this call.
   */
  public void deny() {
    denied = true;
  }

  /** Records that the request was accepted. Its job may still be running. */
  public void accepted() {
    if (changes || oversees) {
      trail.record(entry(Outcome.ACCEPTED, Optional.empty()));
    }
  }

  public void refused(Refusal refusal) {
    refused(refusal.reason(), refusal.code().name());
  }

  /**
   * Records that the request was refused. {@code code} is the error code that the client received.
   */
  public void refused(RefusalReason reason, String code) {
    denied |= reason.isDenial();
    if (denied || changes || oversees) {
      trail.record(entry(denied ? Outcome.DENIED : Outcome.FAILED, Optional.of(code)));
    }
  }

  private AuditEntry entry(Outcome outcome, Optional<String> code) {
    versions.ifPresent(all -> all.forEach(things::add));
    return new AuditEntry(
        new Who(
            account,
            role,
            account.isPresent() ? accessKeyId : accessKeyId.map(AuditEntry.Who::claim),
            address),
        new What(
            action,
            Optional.empty(),
            Optional.of(requestId),
            trace.map(TraceParent::traceId),
            things.job(),
            Optional.empty(),
            things.resources(),
            things.regions(),
            things.omitted()),
        things.keys(),
        outcome,
        code,
        Optional.empty());
  }
}
