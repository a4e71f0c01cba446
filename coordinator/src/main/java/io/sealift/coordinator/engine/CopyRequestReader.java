package io.sealift.coordinator.engine;

import io.sealift.coordinator.audit.CoordinatorAuditLogger;
import io.sealift.coordinator.audit.RequestAuditRecorder;
import io.sealift.coordinator.decision.EngineDecider;
import io.sealift.coordinator.decision.KafkaRequestResult;
import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.decision.batch.RefusedRequest;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.RequestToken;
import io.sealift.protocol.api.Refusal;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.message.CancelRequest;
import io.sealift.protocol.message.CopyRequest;
import io.sealift.protocol.message.JsonMessageCodec;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.protocol.message.PartiallyParsedRequest;
import io.sealift.security.signature.KafkaRecordSignature;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * Reads users' copy and cancellation requests from Kafka. Anyone with a producer's certificate can
 * write to the topic, so only requests with the signature of an account are decided. Every request
 * is answered with an event and recorded in the audit log. Confined to the engine's thread.
 */
final class CopyRequestReader {

  private final JsonMessageCodec<CopyRequest> codec = JsonMessageCodec.of(CopyRequest.class);
  private final EngineDecider decider;
  private final CopyRequestAuthenticator authenticator;
  private final CoordinatorAuditLogger auditLogger;
  private final List<Runnable> pendingAudits = new ArrayList<>();

  /** The last record with a valid signature, so that its failure is answered to its account. */
  private Optional<SignedRecord> lastSigned = Optional.empty();

  private record SignedRecord(String position, AccountId signer) {}

  CopyRequestReader(
      EngineDecider decider,
      CopyRequestAuthenticator authenticator,
      CoordinatorAuditLogger auditLogger) {
    this.decider = decider;
    this.authenticator = authenticator;
    this.auditLogger = auditLogger;
  }

  /**
   * Decides one request.
   *
   * @throws MessageFormatException if the record is not a signed request. The refusal has already
   *     been published.
   */
  void decide(ConsumerRecord<String, byte[]> record, BatchChanges changes, Instant now)
      throws MessageFormatException {
    RequestAuditRecorder audit = audit(record, changes);
    Optional<AccountId> account = Optional.empty();
    try {
      byte[] value = value(record);
      Map<String, String> headers = headers(record);
      audit.setClaimedKey(headers.getOrDefault(KafkaRecordSignature.ACCESS_KEY_ID, ""));
      AccountId signer = authenticator.authenticate(changes.state(), headers, value, now);
      account = Optional.of(signer);
      lastSigned = Optional.of(new SignedRecord(RecordKeyDecoder.position(record), signer));
      audit.setCaller(signer.value(), role(changes.state(), signer));
      requireSize(value);
      Optional<CancelRequest> cancel = PartiallyParsedRequest.parseCancel(value);
      if (cancel.isPresent()) {
        audit.addValue("cancel", cancel.get().cancel());
        queueAudit(
            audit, decider.cancel(changes, signer, cancel.get(), positionOf(record, account), now));
      } else {
        CopyRequest request = codec.decode(value);
        audit.addResponse(request);
        queueAudit(
            audit, decider.request(changes, signer, request, positionOf(record, account), now));
      }
    } catch (MessageFormatException e) {
      if (account.isEmpty()) {
        audit.markAsDenied();
      }
      if (e instanceof CopyRequestAuthenticator.Denied denied) {
        account = Optional.of(denied.account());
      }
      Refusal refusal =
          e.getCause() instanceof RefusedException refused
              ? refused.refusal()
              : Refusal.of(RefusalReason.INVALID, "", String.valueOf(e.getMessage()));
      refuse(record, changes, account, refusal, now);
      pendingAudits.add(() -> audit.recordRefused(refusal));
      throw e;
    }
  }

  /**
   * Answers a request with an {@code INTERNAL} refusal, after deciding it has failed unexpectedly.
   */
  void refuseAfterFailure(
      ConsumerRecord<String, byte[]> record, BatchChanges changes, String reason, Instant now) {
    RequestAuditRecorder audit = audit(record, changes);
    Refusal refusal = Refusal.of(RefusalReason.INTERNAL, "", reason);
    Optional<AccountId> signer =
        lastSigned
            .filter(signed -> signed.position().equals(RecordKeyDecoder.position(record)))
            .map(SignedRecord::signer);
    refuse(record, changes, signer, refusal, now);
    pendingAudits.add(() -> audit.recordRefused(refusal));
  }

  private void refuse(
      ConsumerRecord<String, byte[]> record,
      BatchChanges changes,
      Optional<AccountId> account,
      Refusal refusal,
      Instant now) {
    // The refusal event includes the request token only for a signed request. Otherwise a forged
    // request could make another sender's token look refused.
    Optional<RequestToken> token =
        account.flatMap(signer -> PartiallyParsedRequest.of(record.value()).token());
    decider.refuse(
        changes, new RefusedRequest(positionOf(record, account), account, token, refusal), now);
  }

  private static RefusedRequest.RecordPosition positionOf(
      ConsumerRecord<String, byte[]> record, Optional<AccountId> signer) {
    return new RefusedRequest.RecordPosition(
        record.partition(),
        record.offset(),
        RecordKeyDecoder.sha256(record),
        signer.map(verified -> headers(record).get(KafkaRecordSignature.ACCESS_KEY_ID)));
  }

  private RequestAuditRecorder audit(ConsumerRecord<String, byte[]> record, BatchChanges changes) {
    RequestAuditRecorder audit =
        auditLogger
            .begin(
                CopyRequestAuthenticator.ACTION,
                RecordKeyDecoder.position(record),
                Optional.empty())
            .markAsChange();
    changes.cause().ifPresent(audit::setTrace);
    return audit;
  }

  private static String role(ClusterState state, AccountId account) {
    return state.account(account).map(stored -> stored.role().name()).orElse("");
  }

  private void queueAudit(RequestAuditRecorder audit, KafkaRequestResult result) {
    if (result instanceof KafkaRequestResult.Refused refused) {
      pendingAudits.add(() -> audit.recordRefused(refused.refusal()));
    } else {
      audit.addResponse(((KafkaRequestResult.Accepted) result).job());
      pendingAudits.add(audit::recordAccepted);
    }
  }

  // A header that occurs twice is left out, because it is unclear which of the two was signed.
  private static Map<String, String> headers(ConsumerRecord<String, byte[]> record) {
    Map<String, String> headers = new TreeMap<>();
    Set<String> seen = new HashSet<>();
    for (Header header : record.headers()) {
      if (!seen.add(header.key())) {
        headers.remove(header.key());
      } else if (header.value() != null) {
        headers.put(header.key(), new String(header.value(), StandardCharsets.UTF_8));
      }
    }
    return headers;
  }

  private static byte[] value(ConsumerRecord<String, byte[]> record) throws MessageFormatException {
    byte @Nullable [] value = record.value();
    if (value == null) {
      throw new MessageFormatException("record has no value");
    }
    return value;
  }

  private static void requireSize(byte[] value) throws MessageFormatException {
    if (value.length > PartiallyParsedRequest.MAX_BYTES) {
      throw new MessageFormatException(
          "request has %d bytes, the limit is %d"
              .formatted(value.length, PartiallyParsedRequest.MAX_BYTES));
    }
  }

  /** Writes the requests of the batch to the audit log, after the journal has stored the batch. */
  void audit() {
    pendingAudits.forEach(Runnable::run);
    pendingAudits.clear();
  }

  /**
   * Discards the audit records collected for the current batch of requests. Called when the batch
   * is rolled back instead of being written to the journal.
   */
  void discardAudits() {
    pendingAudits.clear();
  }
}
