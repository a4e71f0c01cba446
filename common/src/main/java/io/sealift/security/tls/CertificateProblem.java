package io.sealift.security.tls;

import java.io.IOException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.Optional;

/** Explains why a server's certificate was refused. */
public final class CertificateProblem {
  private CertificateProblem() {}

  /** Describes a TLS error that the certificate's dates or an unreadable trust store have caused. Empty for other errors, such as a wrong name or authority. */
  public static Optional<String> of(Throwable error) {
    for (Throwable cause = error; cause != null; cause = cause.getCause()) {
      if (cause instanceof CertificateExpiredException) {
        return Optional.of(
            "has expired (%s); renew it, or check the clocks".formatted(cause.getMessage()));
      } else if (cause instanceof CertificateNotYetValidException) {
        return Optional.of("is not valid yet (%s); check the clocks".formatted(cause.getMessage()));
      } else if (cause instanceof CertificateException
          && cause.getCause() instanceof IOException unreadable) {
        return Optional.of("cannot be checked: " + unreadable.getMessage());
      }
    }
    return Optional.empty();
  }
}
