package io.sealift.agent.transfer;

import io.sealift.model.AgentId;
import java.nio.charset.StandardCharsets;

/** The parts of an HTTP request between agents that the caller signs. */
public record SignedRequestFields(String method, String path, String ticket) {
  /** Header with the signature: {@code <agentId>.<expiry, epoch seconds>.<signature>}. */
  public static final String HEADER = "Sealift-Agent";

  /**
   * The HTTP header of an error response that holds the source's signature over {@link
   * #refusalSigningInput}.
   */
  public static final String REFUSAL_HEADER = "Sealift-Refusal";

  static final int MAX_REASON_CHARS = 256;

  /** Start of the {@code Authorization} header. The ticket follows. */
  public static final String TICKET_SCHEME = "Sealift-Ticket ";

  /** Returns the text that an agent signs to prove its identity to other agents. */
  byte[] signingInput(AgentId agentId, long expiresEpochSecond) {
    return "%s\n%s\n%s\n%s\n%d"
        .formatted(method, path, ticket, agentId, expiresEpochSecond)
        .getBytes(StandardCharsets.UTF_8);
  }

  /**
   * Returns the text that a source signs when it rejects this request. The text covers the whole
   * request, so an attacker cannot provoke an error with a modified request and present it as the
   * response to the original.
   *
   * @param signature the caller's {@link #HEADER}, which changes each second
   */
  byte[] refusalSigningInput(String signature, String range, int status, String reason) {
    return String.join(
            "\n",
            "sealift refusal v1",
            method,
            path,
            ticket,
            signature,
            range,
            Integer.toString(status),
            reason)
        .getBytes(StandardCharsets.UTF_8);
  }

  /** Sanitizes a text for use in an error response, as one short line of printable ASCII. */
  static String sanitizeReason(String text) {
    String line = text.strip().replaceAll("[^\\x20-\\x7e]", "?");
    return line.substring(0, Math.min(line.length(), MAX_REASON_CHARS)).strip();
  }

  // Omits the ticket. In parts of the protocol it is a secret that anyone could use, so it must not
  // be logged.
  @Override
  public String toString() {
    return method + " " + path;
  }
}
