package io.sealift.runtime.file;

import io.sealift.model.release.NewerReleaseException;
import io.sealift.protocol.message.ForwardCompatibleJson;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The version number of the data format, which stores, the journal, the embedded broker and backups
 * all record. Sealift reads every format from that of 0.1.0 up to its own, and rejects any other
 * format before writing anything.
 */
public final class DataFormat {
  public static final int CURRENT = 2;

  /**
   * The oldest readable format, that of 0.1.0. Never raise it, because all later releases must read
   * it.
   */
  private static final int OLDEST = 2;

  /**
   * Thrown for data in a format that this release cannot read. The data is not damaged, so nothing
   * may repair or replace the data.
   */
  public static final class OtherFormatException extends IOException {
    public OtherFormatException(String subject, int found) {
      super(
          "%s has %s data format (%d, not %d), and was not changed: use the release that wrote it"
              .formatted(subject, found < CURRENT ? "an older" : "a newer", found, CURRENT));
    }

    public OtherFormatException(String subject, NewerReleaseException newer) {
      super("%s %s, and was not changed".formatted(subject, newer.getMessage()), newer);
    }
  }

  private DataFormat() {}

  /** Whether this release reads the format. */
  public static boolean isKnown(int format) {
    return format >= OLDEST && format <= CURRENT;
  }

  /**
   * Checks that this release can read the data: both its format number {@code found}, and the
   * minimum release that its JSON states. {@code subject} names the data in the error message.
   *
   * @throws OtherFormatException if the format is unknown, or the data needs a newer release
   */
  public static void require(String subject, int found, byte[] json) throws IOException {
    try {
      ForwardCompatibleJson.requireRelease(json);
    } catch (NewerReleaseException e) {
      throw new OtherFormatException(subject, e);
    }
    require(subject, found);
  }

  /**
   * Checks that the data format {@code found} is supported.
   *
   * @param subject describes the data and its location, for the error message
   * @throws OtherFormatException if this release does not read that format
   */
  public static void require(String subject, int found) throws OtherFormatException {
    if (!isKnown(found)) {
      throw new OtherFormatException(subject, found);
    }
  }

  /**
   * Rethrows an {@link OtherFormatException} from the failure's chain of causes, if there is one.
   *
   * @throws OtherFormatException if it is among the failure's causes
   */
  public static void rethrowRefusal(Throwable failure) throws OtherFormatException {
    Optional<OtherFormatException> refusal = refusalIn(failure);
    if (refusal.isPresent()) {
      throw refusal.get();
    }
  }

  /** Finds an {@link OtherFormatException} in the failure's chain of causes. */
  public static Optional<OtherFormatException> refusalIn(Throwable failure) {
    return Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
        .filter(OtherFormatException.class::isInstance)
        .map(OtherFormatException.class::cast)
        .findFirst();
  }
}
