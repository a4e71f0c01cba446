package io.sealift.protocol.api;

import io.sealift.model.release.ProgramRelease;
import io.sealift.model.release.ProtocolVersion;

/**
 * The release of Sealift that a machine runs, as the machine has last reported it.
 *
 * @param version such as {@code 0.1.0}
 * @param date the day of the release, as {@code 2027-01-01}
 * @param age compared with the head office's release
 */
public record ProgramJson(String version, String date, ProgramAge age) {
  /** How a machine's Sealift release compares with the head office's. */
  public enum ProgramAge {
    SAME,
    /** The release is older than the head office's, and works with it. */
    OLDER,
    /** The release has an older protocol than the head office, so the two do not work together. */
    TOO_OLD,
    /** The machine was upgraded before the head office. */
    NEWER
  }

  /**
   * Describes a machine's Sealift release, and whether it is older or newer than the head office's.
   * Call it only at the head office, because it compares with the release of this process.
   */
  public static ProgramJson of(ProgramRelease program) {
    return new ProgramJson(program.version().text(), program.date().toString(), ageOf(program));
  }

  private static ProgramAge ageOf(ProgramRelease program) {
    ProgramRelease current = ProgramRelease.CURRENT;
    if (current.version().isNewerThan(program.version())) {
      return ProtocolVersion.CURRENT.number().isNewerThan(program.version())
          ? ProgramAge.TOO_OLD
          : ProgramAge.OLDER;
    }
    return program.version().isNewerThan(current.version()) ? ProgramAge.NEWER : ProgramAge.SAME;
  }

  /** Returns the release for display, as {@code 0.1.0} or {@code 0.1.0 (too old)}. */
  public String displayText() {
    return version + (age == ProgramAge.TOO_OLD ? " (too old)" : "");
  }
}
