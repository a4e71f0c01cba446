package io.sealift.model.release;

import io.sealift.model.Causes;
import java.io.IOException;
import java.util.Optional;

/**
 * Thrown when only a newer release of Sealift can use a message or a file. This indicates neither
 * corruption nor an attack, so nothing may repair, replace or delete the data. The exception's text
 * is meant to be appended to the name of the data: "needs Sealift 0.2.0, not 0.1.0".
 */
public final class NewerReleaseException extends IOException {
  /** The HTTP status that an agent returns if its stored data needs a newer Sealift release. */
  public static final int HTTP_STATUS = 426;

  private final transient Optional<ReleaseNumber> requiredRelease;

  /**
   * Creates the exception.
   *
   * @param requiredRelease the oldest Sealift release that can read the data; empty if the data
   *     does not state it
   */
  public NewerReleaseException(Optional<ReleaseNumber> requiredRelease) {
    super(
        requiredRelease
                .map("needs Sealift %s, not "::formatted)
                .orElse("needs a newer Sealift than ")
            + ProgramRelease.CURRENT.version());
    this.requiredRelease = requiredRelease;
  }

  public Optional<ReleaseNumber> requiredRelease() {
    return requiredRelease;
  }

  /** Finds an exception of this type in the failure's chain of causes. */
  public static Optional<NewerReleaseException> findIn(Throwable failure) {
    return Causes.find(failure, NewerReleaseException.class);
  }
}
