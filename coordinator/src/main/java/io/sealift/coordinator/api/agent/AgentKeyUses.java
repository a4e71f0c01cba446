package io.sealift.coordinator.api.agent;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.sealift.api.Reason;
import io.sealift.api.RefusedException;
import io.sealift.copy.FailureCode;
import io.sealift.copy.RegionId;
import io.sealift.copy.TraceParent;
import io.sealift.protocol.KeyUse;
import io.sealift.protocol.StrictJson;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Asks a region's agents to use a key. Plaintext in an answer is passed to the caller, and is
 * neither stored nor logged. Safe for use by many threads.
 */
public record AgentKeyUses(AgentCalls calls) {

  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  // The timeout is short, because a user waits for the plan that needs the answer.
  private static final Duration TRIAL_TIMEOUT = Duration.ofSeconds(3);

  public CompletionStage<KeyUse.Done> use(RegionId region, KeyUse use, TraceParent trace) {
    return calls
        .useKey(region, trace, TIMEOUT, StrictJson.bytes(use))
        .thenApply(response -> done(region, response));
  }

  private static KeyUse.Done done(RegionId region, HttpResponse<String> response) {
    try {
      if (response.statusCode() == 200) {
        return StrictJson.lenient(KeyUse.Done.class).readValue(response.body());
      }
      if (response.statusCode() == 403) {
        throw refused(region, code(response));
      }
    } catch (JsonProcessingException e) {
      // The exception is dropped, because its message would quote the answer.
      throw AgentCalls.unavailable(region);
    }
    if (response.statusCode() == 400) {
      throw new RefusedException(Reason.MALFORMED_PLAINTEXT, "plaintext");
    }
    throw AgentCalls.unavailable(region);
  }

  /**
   * Tries a key. The answer is empty if the key works, and otherwise the reason. The reason is
   * {@link FailureCode#NO_AGENT} if no agent answers within seconds.
   */
  public CompletionStage<Optional<FailureCode>> tryOut(
      RegionId region, KeyUse.Try trial, TraceParent trace) {
    return calls
        .useKey(region, trace, TRIAL_TIMEOUT, StrictJson.bytes(trial))
        .handle(
            (response, problem) ->
                response == null ? Optional.of(FailureCode.NO_AGENT) : reason(response));
  }

  private static Optional<FailureCode> reason(HttpResponse<String> response) {
    if (response.statusCode() == 200) {
      return Optional.empty();
    }
    try {
      return Optional.of(response.statusCode() == 403 ? code(response) : FailureCode.NO_AGENT);
    } catch (JsonProcessingException | IllegalArgumentException e) {
      return Optional.of(FailureCode.NO_AGENT);
    }
  }

  private static FailureCode code(HttpResponse<String> refusal) throws JsonProcessingException {
    return StrictJson.lenient(FailureCode.class)
        .treeToValue(StrictJson.mapper().readTree(refusal.body()).path("code"), FailureCode.class);
  }

  private static RefusedException refused(RegionId region, FailureCode code) {
    return switch (code) {
      case KEY_DISABLED -> new RefusedException(Reason.KEY_DISABLED, "keyId");
      case KEY_PENDING_DELETION -> new RefusedException(Reason.KEY_PENDING_DELETION, "keyId");
      case KEY_FOREIGN -> new RefusedException(Reason.NO_SUCH_KEY, "keyId", "there is no such key");
      case KEY_NOT_FOUND -> new RefusedException(Reason.MALFORMED_CIPHERTEXT, "ciphertextBlob");
      default -> AgentCalls.unavailable(region);
    };
  }
}
