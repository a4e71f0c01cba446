package io.sealift.coordinator.audit;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.model.AccountId;
import io.sealift.model.TraceParent;
import io.sealift.operations.audit.AuditTrail;
import io.sealift.protocol.api.Refusal;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.audit.AuditEntry;
import io.sealift.protocol.audit.AuditEntry.Outcome;
import io.sealift.protocol.audit.AuditEntry.What;
import io.sealift.protocol.audit.AuditEntry.Who;
import io.sealift.runtime.json.StrictJson;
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
  private final ResourceIdCollector resources;
  private final String action;
  private boolean isChange;
  private boolean isDryRun;
  private boolean denied;
  private boolean isCrossAccount;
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
      ResourceIdCollector resources) {
    this.trail = trail;
    this.action = ResourceIdCollector.truncate(action);
    this.requestId = requestId;
    this.address = address;
    this.resources = resources;
  }

  public String action() {
    return action;
  }

  /**
   * Marks the request as one that changes something or uses a key. Unlike an ordinary read, such a
   * request is audited even if it succeeds.
   */
  public RequestAuditRecorder markAsChange() {
    isChange = true;
    return this;
  }

  /** Marks the request as one that only asks what a change would do. */
  public void markAsDryRun() {
    isDryRun = true;
  }

  /** Marks the request as a mere heartbeat, which is audited like a read. */
  public void markAsHeartbeat() {
    isChange = false;
  }

  /**
   * Marks the request as an administrator's access to another account, so that it is always
   * audited. An empty {@code other} means all accounts.
   */
  public void markCrossAccount(Optional<AccountId> other) {
    isCrossAccount = true;
    addIds("accountId", other.map(AccountId::value).orElse("*"));
  }

  /**
   * Adds a setting that the request changes to the audit record, as {@code kind:value}, for example
   * {@code quota:1024}. Never pass free text from users, such as an image name: it must not reach
   * the audit log.
   */
  public void addValue(String kind, Object value) {
    resources.addFact(kind, value);
  }

  public RequestAuditRecorder setTrace(TraceParent traceParent) {
    trace = Optional.of(traceParent);
    return this;
  }

  /** Sets the access key that the request claims to be signed with. */
  public void setClaimedKey(String claimedAccessKeyId) {
    if (!claimedAccessKeyId.isEmpty()) {
      accessKeyId = Optional.of(ResourceIdCollector.truncate(claimedAccessKeyId));
    }
  }

  public void setCaller(String authenticatedAccount, String authenticatedRole) {
    account = Optional.of(authenticatedAccount);
    role = Optional.of(authenticatedRole);
  }

  public void addIds(String field, String value) {
    resources.add(field, value);
  }

  public void addIds(JsonNode object) {
    resources.add(object);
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
    if (isChange && versions.isEmpty()) {
      addIds(StrictJson.mapper().valueToTree(body));
    }
  }

  /**
   * Audits the request as denied, although the client gets another error, such as "not found".
   * Ordinary permission errors are recognized without this call.
   */
  public void markAsDenied() {
    denied = true;
  }

  /** Records that the request was accepted. Its job may still be running. */
  public void recordAccepted() {
    if (isChange || isCrossAccount) {
      trail.record(entry(Outcome.ACCEPTED, Optional.empty()));
    }
  }

  public void recordRefused(Refusal refusal) {
    recordRefused(refusal.reason(), refusal.code().name());
  }

  /**
   * Records that the request was refused. {@code code} is the error code that the client received.
   */
  public void recordRefused(RefusalReason reason, String code) {
    denied |= reason.isDenial();
    if (denied || isChange || isCrossAccount) {
      trail.record(entry(denied ? Outcome.DENIED : Outcome.FAILED, Optional.of(code)));
    }
  }

  private AuditEntry entry(Outcome outcome, Optional<String> code) {
    versions.ifPresent(imagesByVersion -> imagesByVersion.forEach(resources::add));
    boolean isStep = outcome == Outcome.ACCEPTED && (isDryRun || AuditActivities.isStep(action));
    return new AuditEntry(
        new Who(
            account,
            role,
            account.isPresent() ? accessKeyId : accessKeyId.map(AuditEntry.Who::sanitizeKeyId),
            address),
        new What(
            action,
            Optional.of(AuditActivities.of(action) + (isDryRun ? " (dry run)" : "")),
            isStep,
            Optional.empty(),
            Optional.of(requestId),
            trace.map(TraceParent::traceId),
            resources.job(),
            Optional.empty(),
            resources.resources(),
            resources.regions(),
            resources.omitted()),
        resources.keys(),
        outcome,
        code,
        Optional.empty());
  }
}
