package io.sealift.protocol.api;

import io.sealift.protocol.message.TextSanitizer;
import java.util.List;
import java.util.Optional;

/**
 * Why a request is refused. Each API maps a refusal to its own error format.
 *
 * @param field the field that causes the refusal, as users write it: {@code targets[0].keyId}
 * @param details the values for the {@code %s} placeholders in the text of {@code reason}
 */
public record Refusal(
    RefusalReason reason, String field, List<String> details, Optional<Remedy> remedy) {
  public Refusal {
    details = details.stream().map(TextSanitizer::of).toList();
  }

  /** The kind of refusal, for programs. */
  public enum Code {
    /** A field is malformed or out of range. */
    INVALID,
    /** The sender is unknown, or the signature is wrong. */
    UNAUTHENTICATED,
    /**
     * The access key is valid, but a restore has suspended it until an administrator enables it.
     */
    SUSPENDED,
    /** A limit or policy forbids the request. */
    FORBIDDEN,
    /** The object does not exist, or it belongs to another account. */
    NOT_FOUND,
    METHOD_NOT_ALLOWED,
    /** The state of the object does not allow the request. */
    CONFLICT,
    /** The object or the consequences are not those that the request states. */
    CHANGED,
    /** The request token was used before with other parameters. */
    TOKEN_REUSED,
    /** The request has a body, but no {@code Content-Length} header. */
    LENGTH_REQUIRED,
    /** The request body is too large, or the endpoint does not accept a body. */
    TOO_LARGE,
    /** The body is not JSON in UTF-8, or it is compressed. */
    UNSUPPORTED_MEDIA_TYPE,
    /** Too many requests of one access key, or too many unauthenticated ones from one address. */
    TOO_MANY_REQUESTS,
    /** A Kafka broker's disk is almost full, so the cluster accepts no new copies and imports. */
    NO_SPACE,
    /** The data does not fit into the account's quota in the region. */
    QUOTA_EXCEEDED,
    /** The cluster is temporarily unable to handle the request. The sender may retry. */
    UNAVAILABLE,
    /** An internal error: a bug in Sealift, or a result that is too large for Kafka. */
    INTERNAL;

    /** Returns the HTTP status code for this kind of refusal. */
    public int status() {
      return switch (this) {
        case INVALID -> 400;
        case UNAUTHENTICATED, SUSPENDED -> 401;
        case FORBIDDEN, QUOTA_EXCEEDED -> 403;
        case NOT_FOUND -> 404;
        case METHOD_NOT_ALLOWED -> 405;
        case CONFLICT, TOKEN_REUSED -> 409;
        case LENGTH_REQUIRED -> 411;
        case CHANGED -> 412;
        case TOO_LARGE -> 413;
        case UNSUPPORTED_MEDIA_TYPE -> 415;
        case TOO_MANY_REQUESTS -> 429;
        case INTERNAL -> 500;
        case UNAVAILABLE -> 503;
        case NO_SPACE -> 507;
      };
    }
  }

  public static Refusal of(RefusalReason reason, String field, Object... details) {
    return new Refusal(
        reason, field, List.of(details).stream().map(String::valueOf).toList(), Optional.empty());
  }

  public Refusal with(Remedy newRemedy) {
    return new Refusal(reason, field, details, Optional.of(newRemedy));
  }

  public Code code() {
    return reason.code();
  }

  /** Returns the reason as a sentence, without the name of the field and the suggested command. */
  public String text() {
    return reason.text().formatted(details.toArray());
  }

  /** Returns one line for people: the field, the text and the remedy. */
  public String message() {
    String line = field.isEmpty() ? text() : field + ": " + text();
    return remedy.map(command -> command.appendTo(line)).orElse(line);
  }
}
