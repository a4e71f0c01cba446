package io.sealift.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.api.Reason;
import java.io.IOException;
import java.util.Set;

/** A coordinator's refusal, with the stable code and the line for people that it sent. */
public final class RestFailure extends IOException {
  private static final int FIRST_SERVER_ERROR = 500;
  private static final int TOO_MANY = 429;
  private static final Set<Integer> RIGHTS_OR_RATE = Set.of(401, 403, TOO_MANY);

  private final int status;
  private final transient JsonNode error;

  RestFailure(int status, JsonNode error) {
    super(error.path("message").asText("no reason given"));
    this.status = status;
    this.error = error;
  }

  /** Whether the coordinator has named this reason. It names only the published ones. */
  public boolean is(Reason reason) {
    return error.path("reason").asText().equals(reason.name());
  }

  /** The job that makes the refused copy already. Empty for other reasons. */
  public String jobId() {
    return error.path("jobId").asText();
  }

  /** The HTTP status. */
  public int status() {
    return status;
  }

  /** Whether the request was decided against, rather than not dealt with. */
  public boolean refused() {
    return status < FIRST_SERVER_ERROR;
  }

  /** Whether the same request of any user, and at any time, would be refused, too. */
  public boolean isAboutContent() {
    return refused() && !RIGHTS_OR_RATE.contains(status);
  }

  /** The field or header that caused the refusal. Empty if it names none. */
  public String field() {
    return error.path("field").asText();
  }

  /** The machine-readable reason. */
  public String code() {
    return error.path("code").asText();
  }

  /**
   * Whether a coordinator has refused the caller. That excludes a proxy's error, a limit on the
   * rate, a restore, a wrong clock, and the nonce of a request that the JDK has sent twice.
   */
  public boolean isDecision() {
    return refused()
        && status != TOO_MANY
        && !Set.of("Http" + status, "SUSPENDED").contains(code())
        && !field().startsWith("x-acs-");
  }

  /**
   * The line for people without the request's field, for a request that the user has not written.
   */
  public String reason() {
    return String.valueOf(getMessage()).replaceFirst("^\\w+: ", "");
  }
}
