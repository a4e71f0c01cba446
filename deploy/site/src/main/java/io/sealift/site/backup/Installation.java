package io.sealift.site.backup;

import io.sealift.client.report.CommandFailure;
import io.sealift.site.backup.series.Part;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** The way in which Sealift runs on this machine. */
interface Installation {
  /**
   * Returns the parts. The journal is the first, so the key rings of one backup have all keys that
   * its journal knows.
   */
  List<Part> parts() throws IOException, CommandFailure;

  /**
   * The settings of the installed roles. They tell the other parts, so a restore begins with them.
   */
  Optional<SettingsPart> settings();

  /**
   * Returns the commands after a restore.
   *
   * @param program how the user calls this program
   * @param confirm whether the journal is a restored one
   */
  List<String> nextSteps(String program, boolean confirm) throws IOException, CommandFailure;
}
