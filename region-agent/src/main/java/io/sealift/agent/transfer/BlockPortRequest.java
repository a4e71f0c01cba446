package io.sealift.agent.transfer;

import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.StopSignal;
import io.sealift.model.release.NewerReleaseException;
import io.sealift.net.http.BlockConnection;
import io.sealift.net.http.ByteRange;
import io.sealift.net.http.PullConnection;
import io.sealift.net.http.ResponseHead;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * A signed request to an agent's block port. An error response is trusted only if that agent has
 * signed it for this request, because the port has no TLS, and a forged error could fail a copy
 * permanently.
 *
 * @param signature the value of {@link SignedRequestFields#HEADER}
 */
record BlockPortRequest(AgentRegistered source, SignedRequestFields fields, String signature) {
  /**
   * Returns the HTTP request line and headers, with {@code range} as the value of the {@code Range}
   * header.
   */
  String head(String range) {
    return BlockConnection.formatHead(
        "GET",
        fields.path(),
        source.blockEndpoint(),
        "Authorization",
        SignedRequestFields.TICKET_SCHEME + fields.ticket(),
        SignedRequestFields.HEADER,
        signature,
        "Range",
        range);
  }

  /**
   * Reads and validates the HTTP response headers for this range. Returns the length of the whole
   * file.
   */
  long readRangeHeaders(PullConnection connection, ByteRange range, StopSignal stop)
      throws FailureException {
    ResponseHead response = connection.readHead(stop);
    if (response.status() != 206) {
      throw readRefusal(connection, response, range.toString(), stop);
    }
    String contentRange = response.field("Content-Range");
    String total = contentRange.replaceFirst(".*/", "");
    long fileLength = total.matches("\\d{1,18}") ? Long.parseLong(total) : 0;
    if (response.contentLength() != range.length()
        || !contentRange.equals(range.contentRange(fileLength))) {
      throw connection.failure("it answered with another range");
    }
    return fileLength;
  }

  private FailureException readRefusal(
      PullConnection connection, ResponseHead response, String range, StopSignal stop)
      throws FailureException {
    long length =
        Math.max(0, Math.min(SignedRequestFields.MAX_REASON_CHARS, response.contentLength()));
    ByteBuffer body = ByteBuffer.allocate((int) length);
    connection.readFully(body, stop);
    String reason =
        SignedRequestFields.sanitizeReason(new String(body.array(), StandardCharsets.US_ASCII));
    if (!AgentAuthenticator.isSignedBy(
        source,
        fields.refusalSigningInput(signature, range, response.status(), reason),
        response.field(SignedRequestFields.REFUSAL_HEADER))) {
      return connection.failure("the answer is not signed by agent " + source.agentId());
    }
    String message = "cannot pull from %s: %s".formatted(connection.endpoint(), reason);
    if (response.status() == PatchPendingException.STATUS_COMPUTING
        || response.status() == PatchPendingException.STATUS_NEEDS_FINGERPRINTS) {
      return new PatchPendingException(response.status(), message);
    }
    return new FailureException(
        switch (response.status()) {
          case 401 -> FailureCode.TICKET_REFUSED;
          case 404 -> FailureCode.SOURCE_GONE;
          case 409 -> FailureCode.UNSUPPORTED;
          case 422 -> FailureCode.SOURCE_CORRUPT;
          case 424 -> FailureCode.KEY_SERVICE_UNAVAILABLE;
          case NewerReleaseException.HTTP_STATUS -> FailureCode.NEEDS_UPGRADE;
          case 502 -> FailureCode.STORE_UNAVAILABLE;
          default -> FailureCode.SOURCE_UNREACHABLE;
        },
        message);
  }
}
