package io.sealift.agent.store.s3;

import io.sealift.agent.store.StoreException;
import io.sealift.model.FailureCode;
import io.sealift.model.WriteFailureCause;
import io.sealift.protocol.message.TextSanitizer;
import io.sealift.security.tls.TlsErrorClassifier;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * Converts AWS SDK errors into exceptions with one-line messages. Server and network errors are
 * never reported as damaged data.
 */
final class BucketErrors {
  private static final Set<String> BUCKET_FULL_CODES =
      Set.of("QuotaExceeded", "XMinioAdminBucketQuotaExceeded");
  private static final int INSUFFICIENT_STORAGE = 507;

  private BucketErrors() {}

  /**
   * Converts an S3 error into an exception with {@code NO_SPACE} or {@code STORE_UNAVAILABLE}.
   * Wrong credentials also count as an outage, so copies wait until an operator replaces them.
   */
  static StoreException of(String verb, BucketUrl url, Exception cause) {
    boolean isFull =
        cause instanceof S3Exception s3Error
            && (s3Error.statusCode() == INSUFFICIENT_STORAGE
                || BUCKET_FULL_CODES.contains(code(s3Error)));
    String reason =
        isFull
            ? "no space left in the bucket"
            : permanentProblem(cause).orElseGet(() -> describeOutage(cause));
    return new StoreException(
        isFull ? FailureCode.NO_SPACE : FailureCode.STORE_UNAVAILABLE,
        TextSanitizer.printable("cannot %s %s: %s".formatted(verb, url, reason)),
        cause);
  }

  /**
   * Returns why a readable bucket has rejected a write, or empty if the failure is a general
   * outage.
   */
  static Optional<WriteFailureCause> writeRefusal(StoreException failure) {
    if (failure.code() == FailureCode.NO_SPACE) {
      return Optional.of(WriteFailureCause.FULL);
    }
    return switch (BucketClient.status(failure.getCause())) {
      case 403 -> Optional.of(WriteFailureCause.DENIED);
      case 405 -> Optional.of(WriteFailureCause.READ_ONLY);
      default -> Optional.empty();
    };
  }

  /**
   * Returns a message for the operator if retrying cannot fix this S3 error, as with missing
   * credentials or an untrusted certificate. Empty for a transient error, such as throttling or a
   * 5xx status.
   */
  static Optional<String> permanentProblem(@Nullable Throwable error) {
    for (Throwable cause = error; cause != null; cause = cause.getCause()) {
      if (cause instanceof S3Exception s3Error) {
        return s3Error.isThrottlingException()
                || s3Error.statusCode() >= 500
                || s3Error.statusCode() == 409
            ? Optional.empty()
            : Optional.of(describeRefusal(s3Error));
      } else if (cause instanceof BucketCredentials.MissingCredentialsException) {
        return Optional.ofNullable(cause.getMessage());
      } else if (TlsErrorClassifier.isPlaintextPort(cause)) {
        return Optional.of("the server does not use TLS at this port; check s3.endpoint");
      } else if (cause instanceof CertificateException) {
        return Optional.of(
            "the server's certificate "
                + TlsErrorClassifier.of(cause)
                    .orElse("is not trusted for this address; check s3.endpoint and s3.ca"));
      }
    }
    return Optional.empty();
  }

  private static String describeRefusal(S3Exception s3Error) {
    return switch (code(s3Error)) {
      case "NoSuchBucket" -> "the bucket does not exist; create it, or correct its name";
      case "InvalidObjectState" -> "the object is archived; restore it on the server";
      case "RequestTimeTooSkewed" -> "the clocks of the agent and the server differ; set them";
      case "PermanentRedirect", "AuthorizationHeaderMalformed" ->
          "the bucket is in another region of the server; set s3.region";
      default -> describeByStatus(s3Error);
    };
  }

  private static String describeByStatus(S3Exception s3Error) {
    String statusText = statusText(s3Error);
    return switch (s3Error.statusCode()) {
      case 401, 403 ->
          "the server refuses the credentials (%s); check the access key and its rights"
              .formatted(statusText);
      case 413 ->
          "the server or its proxy refuses large objects (%s); raise its limit"
              .formatted(statusText);
      default ->
          "the server refuses the request (%s); check s3.endpoint and s3.addressing%s"
              .formatted(statusText, statusText.equals("400") ? "; a TLS port needs https://" : "");
    };
  }

  private static String describeOutage(Throwable error) {
    if (error instanceof S3Exception s3Error) {
      return (s3Error.isThrottlingException()
              ? "the server throttles requests (%s)"
              : "the server has an error (%s)")
          .formatted(statusText(s3Error));
    } else if (error instanceof UnknownHostException) {
      return "the server's name is unknown (%s)".formatted(error.getMessage());
    }
    return error.getCause() != null
        ? describeOutage(error.getCause())
        : "the server does not answer (%.120s)"
            .formatted(Objects.toString(error.getMessage(), error.getClass().getSimpleName()));
  }

  private static String statusText(S3Exception s3Error) {
    return "%d %.64s".formatted(s3Error.statusCode(), code(s3Error)).strip();
  }

  static String code(S3Exception s3Error) {
    return Objects.toString(s3Error.awsErrorDetails().errorCode(), "");
  }

  /**
   * Whether this error could mean that one object is lost or archived, rather than that the whole
   * server is down.
   */
  static boolean mayConcernOneObject(StoreException error) {
    return error.getCause() instanceof S3Exception s3Error
        ? s3Error.statusCode() == 500 || code(s3Error).equals("InvalidObjectState")
        : error.getCause() instanceof IOException ioError
            && !(ioError instanceof SocketTimeoutException);
  }
}
