package io.sealift.coordinator.account;

import io.sealift.coordinator.account.CredentialLookup.Credential;
import io.sealift.coordinator.engine.CopyRequestAuthenticator;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.protocol.api.JobApi;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.message.CancelRequest;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.protocol.message.PartiallyParsedRequest;
import io.sealift.security.signature.KafkaRecordSignature;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * Checks the signatures of records on {@code sealift.copy-requests}. A signature stays valid for a
 * day, because the record waits in Kafka while no engine runs. There is no replay check here,
 * because a replayed request has the same idempotency token, and so creates no second job. Safe for
 * use by many threads, if each thread passes its own state.
 */
public final class KafkaRecordAuthenticator implements CopyRequestAuthenticator {

  /** The largest accepted age of a record. */
  public static final Duration MAX_AGE = Duration.ofDays(1);

  private static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(15);

  private final CredentialLookup credentials;
  private final String topic;
  private final AccessKeyUseTracker keyUses;

  public KafkaRecordAuthenticator(SecretSealer sealer, String topic, AccessKeyUseTracker keyUses) {
    this.keyUses = keyUses;
    this.credentials = new CredentialLookup(sealer);
    this.topic = topic;
  }

  /**
   * Verifies the signature of a Kafka request, and returns the sender's account. Read-only accounts
   * are refused, because every such request changes something.
   */
  @Override
  public AccountId authenticate(
      ClusterState state, Map<String, String> headers, byte[] value, Instant now)
      throws MessageFormatException {
    String accessKeyId = requiredHeader(headers, KafkaRecordSignature.ACCESS_KEY_ID);
    String date = requiredHeader(headers, KafkaRecordSignature.DATE);
    String signature = requiredHeader(headers, KafkaRecordSignature.SIGNATURE);
    Credential credential = credentials.unseal(credentials.find(state, accessKeyId));
    String expected =
        KafkaRecordSignature.sign(credential.secret(), topic, accessKeyId, date, value);
    if (!KafkaRecordSignature.equal(expected, signature) || credential.identity().isEmpty()) {
      throw new MessageFormatException(
          KafkaRecordSignature.SIGNATURE
              + ": the access key is unknown or disabled, or the signature is wrong");
    }
    CallerIdentity identity = credential.identity().get();
    keyUses.recordUse(identity, now);
    try {
      requireRights(
          state,
          identity,
          PartiallyParsedRequest.parseCancel(value).map(CancelRequest::cancel),
          now);
      requireRecentDate(date, now);
    } catch (MessageFormatException e) {
      throw new Denied(identity.account(), e);
    }
    return identity.account();
  }

  /**
   * Checks that the access key may send this Kafka request. Cancelling a job needs the same
   * permissions as in the REST API.
   */
  private void requireRights(
      ClusterState state, CallerIdentity identity, Optional<CopyJobId> cancelledJob, Instant now)
      throws MessageFormatException {
    try {
      String action = cancelledJob.isPresent() ? JobApi.CANCEL_JOB.toString() : ACTION;
      AccessKeyRestrictions.requireAction(identity, action, now);
      // The engine itself checks the jobs of a copy key, so that a wrong id is no dead letter.
      if (cancelledJob.isPresent() && identity.scope().isPresent() && !identity.onlyCopies()) {
        AccessKeyRestrictions.requireResourcesInScope(
            state, identity, Map.of("jobId", cancelledJob.get().value()));
      }
      if (!identity.mayChange()) {
        throw RefusedException.notPermitted(
            KafkaRecordSignature.ACCESS_KEY_ID, "the account is read-only");
      }
    } catch (RefusedException e) {
      throw new MessageFormatException(e.refusal().message(), e);
    }
  }

  private static String requiredHeader(Map<String, String> headers, String name)
      throws MessageFormatException {
    String value = headers.getOrDefault(name, "");
    if (value.isEmpty()) {
      throw new MessageFormatException(name + ": the record header is missing");
    }
    return value;
  }

  private static void requireRecentDate(String text, Instant now) throws MessageFormatException {
    Instant date =
        SignatureDateParser.parse(text)
            .orElseThrow(() ->
                new MessageFormatException(
                    KafkaRecordSignature.DATE + ": " + SignatureDateParser.FORMAT_HINT));
    if (date.isBefore(now.minus(MAX_AGE)) || date.isAfter(now.plus(MAX_CLOCK_SKEW))) {
      throw new MessageFormatException(
          KafkaRecordSignature.DATE + ": must be within the last day by this server's clock");
    }
  }
}
