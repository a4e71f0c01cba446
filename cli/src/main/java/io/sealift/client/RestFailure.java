package io.sealift.client;

import io.sealift.client.report.FailureWithRemedy;
import io.sealift.protocol.api.ErrorJson;
import io.sealift.protocol.api.Refusal;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.Remedy;
import io.sealift.protocol.message.TextSanitizer;
import io.sealift.protocol.message.UntrustedText;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.util.Optional;
import java.util.Set;

/**
 * An error response from a coordinator or a site's agent, with its stable error code and its
 * message for users.
 */
public final class RestFailure extends IOException implements FailureWithRemedy {
  private static final int FIRST_SERVER_ERROR = 500;
  private static final int TOO_MANY_REQUESTS = 429;
  private static final Set<Integer> GATEWAY_ERRORS = Set.of(502, 503, 504);
  private static final Set<Integer> AUTH_OR_RATE_LIMIT_STATUSES =
      Set.of(401, 403, TOO_MANY_REQUESTS);

  private final int status;
  private final transient Optional<ErrorJson> error;

  RestFailure(int status, ErrorJson error) {
    super(error.message());
    this.status = status;
    this.error = Optional.of(error);
  }

  /**
   * Creates a failure for a response without Sealift's error JSON, such as a proxy's error page.
   */
  RestFailure(int status, String message) {
    super(message);
    this.status = status;
    this.error = Optional.empty();
  }

  /** Converts a site's {@link Refusal} into the equivalent HTTP error. */
  public static RestFailure of(Refusal refusal) {
    int status =
        switch (refusal.code()) {
          case NOT_FOUND -> HttpURLConnection.HTTP_NOT_FOUND;
          case UNAVAILABLE -> HttpURLConnection.HTTP_UNAVAILABLE;
          default -> HttpURLConnection.HTTP_CONFLICT;
        };
    return new RestFailure(status, ErrorJson.of(refusal, ""));
  }

  /**
   * Wraps an agent's error as untrusted text. Drops the command that the agent suggests as a fix,
   * because users paste such commands into a shell.
   */
  public static RestFailure ofAgent(int status, ErrorJson error) {
    UntrustedText agentText = new UntrustedText(error.text().orElse(error.message()));
    return withMessage(status, error, agentText.attributedTo("the agent"), Optional.empty());
  }

  /**
   * Returns a copy of this error with {@code suffix} appended to its message. Used when a site has
   * refused a request, and the fallback to a coordinator has failed with {@code cause}.
   */
  public RestFailure withAppendedReason(String suffix, IOException cause) {
    RestFailure failure = withMessage(status, error.orElseThrow(), reason() + suffix, remedy());
    failure.initCause(cause);
    return failure;
  }

  private static RestFailure withMessage(
      int status, ErrorJson error, String message, Optional<Remedy> remedy) {
    String text = TextSanitizer.of(message);
    return new RestFailure(
        status,
        new ErrorJson(
            error.code(),
            error.reason(),
            Optional.empty(),
            error.field().filter(UntrustedText::isWord),
            Optional.of(text),
            remedy,
            text,
            ""));
  }

  /**
   * Whether the server refused the request for this reason. Pass only a reason that has a {@link
   * RefusalReason#publishedName}, because responses carry only those; any other makes this method
   * throw.
   */
  public boolean is(RefusalReason reason) {
    return error
        .flatMap(ErrorJson::reason)
        .equals(Optional.of(reason.publishedName().orElseThrow()));
  }

  /**
   * Returns the id of the running job that conflicts with the refused copy or import, or an empty
   * string.
   */
  public String jobId() {
    return error.flatMap(ErrorJson::jobId).orElse("");
  }

  public int status() {
    return status;
  }

  public boolean isNotFound() {
    return status == HttpURLConnection.HTTP_NOT_FOUND;
  }

  public boolean isConflict() {
    return status == HttpURLConnection.HTTP_CONFLICT;
  }

  /**
   * Whether the server rejected the request (status below 500), as opposed to failing to process
   * it.
   */
  public boolean isClientError() {
    return status < FIRST_SERVER_ERROR;
  }

  /**
   * Whether the response means that the cluster is temporarily down: a proxy could not reach any
   * coordinator, or the coordinator could not use Kafka.
   */
  boolean isOutage() {
    return GATEWAY_ERRORS.contains(status) && (error.isEmpty() || field().equals("coordinator"));
  }

  /**
   * Whether the request's content caused the refusal, rather than authentication, permissions or
   * rate limiting.
   */
  public boolean isAboutContent() {
    return isClientError() && !AUTH_OR_RATE_LIMIT_STATUSES.contains(status);
  }

  /** The field or header that caused the refusal. Empty if it names none. */
  public String field() {
    return error.flatMap(ErrorJson::field).orElse("");
  }

  /**
   * Returns the error code from the response's body, or a code such as {@code Http502} if the body
   * has none.
   */
  public String code() {
    return error.map(body -> body.code().name()).orElse("Http" + status);
  }

  /**
   * Whether the coordinator rejected the request definitively, so that retrying cannot help. False
   * for proxy errors, rate limiting, access suspended after a restore, clock skew and a reused
   * nonce.
   */
  public boolean isFinalRefusal() {
    return isClientError()
        && status != TOO_MANY_REQUESTS
        && error.filter(body -> body.code() != Refusal.Code.SUSPENDED).isPresent()
        && !field().startsWith("x-acs-");
  }

  /**
   * Whether the exception is a definitive rejection by the coordinator, so that retrying cannot
   * help.
   */
  public static boolean isFinalRefusal(IOException exception) {
    return exception instanceof RestFailure refusal && refusal.isFinalRefusal();
  }

  /**
   * Returns the error text, without the name of the offending field and without the suggested fix.
   */
  @Override
  public String reason() {
    return error.flatMap(ErrorJson::text).orElse(String.valueOf(getMessage()));
  }

  @Override
  public Optional<Remedy> remedy() {
    return error.flatMap(ErrorJson::remedy);
  }
}
