package io.sealift.security.tls;

import io.sealift.model.Causes;
import java.io.IOException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.Optional;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Explains why a server's certificate was refused. */
public final class TlsErrorClassifier {
  private TlsErrorClassifier() {}

  /**
   * Describes a TLS error that the certificate's dates or an unreadable trust store have caused.
   * Empty for other errors, such as a wrong name or authority.
   */
  public static Optional<String> of(Throwable error) {
    for (Throwable cause = error; cause != null; cause = cause.getCause()) {
      switch (cause) {
        case CertificateExpiredException _ -> {
          return Optional.of(
              "has expired (%s); renew it, or check the clocks".formatted(cause.getMessage()));
        }
        case CertificateNotYetValidException _ -> {
          return Optional.of(
              "is not valid yet (%s); check the clocks".formatted(cause.getMessage()));
        }
        case CertificateException invalid
            when invalid.getCause() instanceof IOException ioError -> {
          return Optional.of("cannot be checked: " + ioError.getMessage());
        }
        default -> {}
      }
    }
    return Optional.empty();
  }

  /** Whether a handshake failed because no trusted authority has signed the certificate. */
  public static boolean isUntrusted(@Nullable Throwable failure) {
    return failure instanceof SSLException
        && of(failure).isEmpty()
        && Causes.hasAny(failure, CertPathBuilderException.class, CertPathValidatorException.class);
  }

  /**
   * Whether a handshake failed because of a host name mismatch, which the JDK signals with a plain
   * {@link CertificateException}. Do not use this for connections to agents, where a certificate
   * pinning failure throws the same exception.
   */
  public static boolean hasWrongName(Throwable failure) {
    return failure instanceof SSLException
        && failure.getCause() instanceof CertificateException certificateError
        && certificateError.getClass() == CertificateException.class
        && certificateError.getCause() == null;
  }

  /** Whether the server hung up during the handshake. The JDK tells this only in its message. */
  public static boolean isClosedEarly(Throwable failure) {
    return failure instanceof SSLException
        && String.valueOf(failure.getMessage()).contains("terminated the handshake");
  }

  /** Whether the server answered without TLS. The JDK tells this only in its message. */
  public static boolean isPlaintextPort(Throwable failure) {
    return failure instanceof SSLException
        && String.valueOf(failure.getMessage()).contains("unrecognized SSL message");
  }
}
