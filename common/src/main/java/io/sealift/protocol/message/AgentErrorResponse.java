package io.sealift.protocol.message;

import io.sealift.model.FailureCode;
import io.sealift.runtime.json.ForwardCompatibleJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * The JSON body of an agent's HTTP error response: a failure code and a message.
 *
 * @param message the agent's explanation; not sanitized, so it may contain control characters
 */
public record AgentErrorResponse(FailureCode code, String message) {
  private record Fields(FailureCode code, Optional<String> message) {}

  /**
   * Parses the body of an agent's error response.
   *
   * @throws IOException if the body is not a refusal in JSON
   */
  public static AgentErrorResponse read(String body) throws IOException {
    Fields fields = ForwardCompatibleJson.read(body.getBytes(StandardCharsets.UTF_8), Fields.class);
    return new AgentErrorResponse(fields.code(), fields.message().orElse(""));
  }
}
