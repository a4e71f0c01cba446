package io.sealift.coordinator.api.agent;

import com.fasterxml.jackson.core.JsonProcessingException;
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
 * Asks a region's agents to try a key. The answer is empty if the key works, and otherwise the
 * reason. The reason is {@link FailureCode#NO_AGENT} if no agent answers within seconds. Safe for
 * use by many threads.
 */
public record AgentKeyTrials(AgentCalls calls)
    implements AgentCall<KeyUse.Try, Optional<FailureCode>> {
  // The timeout is short, because a user waits for the plan that needs the answer.
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  @Override
  public CompletionStage<Optional<FailureCode>> ask(
      RegionId region, KeyUse.Try trial, TraceParent trace) {
    return calls
        .useKey(region, trace, TIMEOUT, StrictJson.bytes(trial))
        .handle(
            (response, problem) ->
                response == null ? Optional.of(FailureCode.NO_AGENT) : reason(response));
  }

  private static Optional<FailureCode> reason(HttpResponse<String> response) {
    if (response.statusCode() == 200) {
      return Optional.empty();
    }
    try {
      return response.statusCode() == 403
          ? Optional.of(AgentKeyUses.code(response))
          : Optional.of(FailureCode.NO_AGENT);
    } catch (JsonProcessingException | IllegalArgumentException e) {
      return Optional.of(FailureCode.NO_AGENT);
    }
  }
}
