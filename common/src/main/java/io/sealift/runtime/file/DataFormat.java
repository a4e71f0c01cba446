package io.sealift.runtime.file;

import io.sealift.model.Causes;
import io.sealift.model.release.NewerReleaseException;
import io.sealift.runtime.json.ForwardCompatibleJson;
import java.io.IOException;
import java.util.Optional;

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
  private static final int OLDEST_READABLE = 2;

  /**
   * Thrown for data in a format that this release cannot read. The data is not damaged, so nothing
   * may repair or replace the data.
   */
  public static final class OtherFormatException extends IOException {
    public OtherFormatException(String subject, int format) {
      super(
          "%s has %s data format (%d, not %d), and was not changed: use the release that wrote it"
              .formatted(subject, format < CURRENT ? "an older" : "a newer", format, CURRENT));
    }

    public OtherFormatException(String subject, NewerReleaseException cause) {
      super("%s %s, and was not changed".formatted(subject, cause.getMessage()), cause);
    }
  }

  private DataFormat() {}

  /** Whether this release reads the format. */
  public static boolean isKnown(int format) {
    return format >= OLDEST_READABLE && format <= CURRENT;
  }

  /**
   * Checks that this release can read the data: both its format number {@code format}, and the
   * minimum release that its JSON states. {@code subject} names the data in the error message.
   *
   * @throws OtherFormatException if the format is unknown, or the data needs a newer release
   */
  public static void require(String subject, int format, byte[] json) throws IOException {
    try {
      ForwardCompatibleJson.requireRelease(json);
    } catch (NewerReleaseException e) {
      throw new OtherFormatException(subject, e);
    }
    require(subject, format);
  }

  /**
   * Checks that the data format {@code format} is supported.
   *
   * @param subject describes the data and its location, for the error message
   * @throws OtherFormatException if this release does not read that format
   */
  public static void require(String subject, int format) throws OtherFormatException {
    if (!isKnown(format)) {
      throw new OtherFormatException(subject, format);
    }
  }

  /**
   * Rethrows an {@link OtherFormatException} from the failure's chain of causes, if there is one.
   *
   * @throws OtherFormatException if it is among the failure's causes
   */
  public static void rethrowFormatException(Throwable failure) throws OtherFormatException {
    Optional<OtherFormatException> formatException = findFormatException(failure);
    if (formatException.isPresent()) {
      throw formatException.get();
    }
  }

  /** Finds an {@link OtherFormatException} in the failure's chain of causes. */
  public static Optional<OtherFormatException> findFormatException(Throwable failure) {
    return Causes.find(failure, OtherFormatException.class);
  }
}
