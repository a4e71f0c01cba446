package io.sealift.protocol.api;

/** Thrown when a request is refused. A refused request changes nothing. */
public class RefusedException extends RuntimeException {
  private final transient Refusal refusal;

  public RefusedException(Refusal refusal) {
    // A refusal is a normal response, so it needs no stack trace.
    super(refusal.message(), null, false, false);
    this.refusal = refusal;
  }

  /**
   * Refuses a request.
   *
   * @param field the field that causes the refusal; may be empty
   * @param details the values for the {@code %s} placeholders in the text of {@code reason}
   */
  public RefusedException(RefusalReason reason, String field, Object... details) {
    this(Refusal.of(reason, field, details));
  }

  public static RefusedException invalid(String field, String text) {
    return new RefusedException(RefusalReason.INVALID, field, text);
  }

  public static RefusedException notFound(String field, String text) {
    return new RefusedException(RefusalReason.NOT_FOUND, field, text);
  }

  public static RefusedException conflict(String field, String text) {
    return new RefusedException(RefusalReason.CONFLICT, field, text);
  }

  /** Creates the refusal for a caller that lacks the required permission. */
  public static RefusedException notPermitted(String field, String text) {
    return new RefusedException(RefusalReason.NOT_PERMITTED, field, text);
  }

  /** Creates a refusal for a request that a limit or policy forbids, whoever the caller is. */
  public static RefusedException forbidden(String field, String text) {
    return new RefusedException(RefusalReason.FORBIDDEN, field, text);
  }

  public static RefusedException unavailable(String field, String text) {
    return new RefusedException(RefusalReason.UNAVAILABLE, field, text);
  }

  /**
   * Returns the same refusal with a {@link Remedy}. Use it to suggest a command, instead of writing
   * the command into the refusal's text.
   */
  public final RefusedException remedy(String purpose, String command, Object... arguments) {
    return new RefusedException(refusal.with(Remedy.of(purpose, command, arguments)));
  }

  public final Refusal refusal() {
    return refusal;
  }
}
