package io.sealift.model;

import com.fasterxml.jackson.annotation.JsonEnumDefaultValue;
import java.util.Locale;
import java.util.Optional;

/** Why a disk or a bucket takes no writes, although it can still be read. */
public enum WriteFailureCause {
  READ_ONLY,
  /** No bytes or no inodes are left, or a quota is used up. */
  FULL,
  DENIED,
  /** Any other error, or a cause that only a newer release knows. */
  @JsonEnumDefaultValue
  OTHER;

  /**
   * Detects whether the error means a read-only or full disk. Matches the error's text, because the
   * JDK only passes on the C library's message.
   */
  public static Optional<WriteFailureCause> ofDisk(Throwable error) {
    String message = String.valueOf(error.getMessage()).toLowerCase(Locale.ROOT);
    if (message.contains("no space left") || message.contains("quota exceeded")) {
      return Optional.of(FULL);
    }
    return message.contains("read-only file system") ? Optional.of(READ_ONLY) : Optional.empty();
  }
}
