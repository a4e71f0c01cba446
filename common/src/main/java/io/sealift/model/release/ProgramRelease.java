package io.sealift.model.release;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.LocalDate;
import java.util.Properties;

/**
 * The release that a process runs. Sites and hosts announce theirs.
 *
 * @param version such as {@code 0.1.0}
 * @param date the day of the release
 */
public record ProgramRelease(ReleaseNumber version, LocalDate date) {
  /** This program's release. */
  public static final ProgramRelease CURRENT = read();

  private static ProgramRelease read() {
    try (InputStream file = ProgramRelease.class.getResourceAsStream("release.properties")) {
      Properties release = new Properties();
      release.load(file);
      return new ProgramRelease(
          new ReleaseNumber(release.getProperty("version", "")),
          LocalDate.parse(release.getProperty("date", "")));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
