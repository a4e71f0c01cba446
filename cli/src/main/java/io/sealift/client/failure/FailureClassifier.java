package io.sealift.client.failure;

import io.sealift.client.RestFailure;
import io.sealift.client.disk.LocalFileException;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.client.trust.UntrustedImageException;
import io.sealift.runtime.privilege.EffectiveUser;
import io.sealift.runtime.privilege.ServiceUser;
import io.sealift.runtime.privilege.UntrustedPathException;
import io.sealift.security.tls.TlsErrorClassifier;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.Optional;

/** Finds the one-line message and the exit code for an exception. */
public final class FailureClassifier {
  private FailureClassifier() {}

  /** Returns the exit code with which a command ends after this failure. */
  public static ExitCode exitCode(Exception exception) {
    if (exception instanceof CommandFailure failure) {
      return failure.exitCode();
    }
    if (exception instanceof RestFailure failure && failure.isClientError()) {
      return failure.isNotFound() ? ExitCode.NOT_FOUND : ExitCode.REFUSED;
    }
    if (exception instanceof UntrustedImageException
        || exception instanceof UntrustedPathException
        || exception instanceof LocalFileException.Damaged) {
      return ExitCode.REFUSED;
    }
    if (exception instanceof NoSuchFileException) {
      return ExitCode.NOT_FOUND;
    }
    return exception instanceof InterruptedException ? ExitCode.INTERRUPTED : ExitCode.FAILED;
  }

  /** Returns the error message that the user sees for an exception. */
  public static String message(Exception exception) {
    if (exception instanceof NoSuchFileException missing) {
      // Java replaces bytes that are invalid in the locale's encoding, and then looks for another
      // name.
      boolean isUnreadable =
          (missing.getFile() + System.getProperty("user.dir")).contains("\ufffd");
      return isUnreadable
          ? "cannot find %s: its name or that of the working directory is not in the encoding %s; rename it, or set LC_ALL to a locale with its encoding"
              .formatted(missing.getFile(), System.getProperty("sun.jnu.encoding"))
          // A URL without its scheme is taken for a path, and may have a password.
          : "no such file: "
              + String.valueOf(missing.getFile()).replaceFirst("[^/:]*:.*@", "USER:PASSWORD@");
    }
    if (exception instanceof AccessDeniedException denied) {
      // Name the service user in the message if the process started as root. Root is never denied
      // access, so the process must have switched to that user.
      return EffectiveUser.startedAsRoot()
          ? "no permission: %s; if the services use it, it must exist and belong to the user %s"
              .formatted(denied.getFile(), ServiceUser.NAME)
          : "no permission: " + denied.getFile();
    }
    if (exception instanceof FileSystemException fileError) {
      return "%s: %s".formatted(fileError.getFile(), reason(fileError));
    }
    if (exception instanceof UncheckedIOException unchecked && unchecked.getCause() != null) {
      return message(unchecked.getCause());
    }
    if (exception instanceof InterruptedException) {
      return "interrupted";
    }
    Optional<String> tlsProblem = TlsErrorClassifier.of(exception);
    if (tlsProblem.isPresent()
        && !String.valueOf(exception.getMessage()).contains(tlsProblem.get())) {
      return "%s: the server's certificate %s"
          .formatted(firstLine(String.valueOf(exception.getMessage())), tlsProblem.get());
    }
    if (exception instanceof CommandFailure) {
      return String.valueOf(exception.getMessage());
    }
    String text = exception.getMessage() == null ? "" : firstLine(exception.getMessage());
    boolean isExpected = exception instanceof IOException;
    return isExpected && !text.isEmpty()
        ? text
        : exception.getClass().getSimpleName() + ": " + text;
  }

  /** Describes a file error, also for exception types that carry no reason. */
  private static String reason(FileSystemException exception) {
    if (exception.getReason() != null) {
      return exception.getReason();
    }
    if (exception instanceof FileAlreadyExistsException) {
      return "a file with this name exists";
    }
    if (exception instanceof DirectoryNotEmptyException) {
      return "the directory is not empty";
    }
    return exception instanceof NotDirectoryException
        ? "is not a directory"
        : exception.getClass().getSimpleName();
  }

  public static String firstLine(String text) {
    return text.lines().findFirst().orElse("");
  }
}
