package io.sealift.app.restore;

import io.sealift.app.layout.SavedFiles;
import io.sealift.app.restore.part.Part;
import io.sealift.app.restore.part.RestoreRun;
import java.io.IOException;
import java.nio.file.Path;

/** Restores a coordinator's certificate authority, if no {@link SettingsPart} covers its directory. */
record AuthorityPart(Path directory) implements Part {
  @Override
  public String name() {
    return SavedFiles.AUTHORITY;
  }

  @Override
  public void restore(RestoreRun run) throws IOException {
    // A restore with --config finds the authority of a site in the site's part.
    String part = run.chosen().has(name()) ? name() : SavedFiles.SETTINGS;
    run.report()
        .restoredFiles(name(), new SavedCertificates(directory).restore(part, run), directory);
  }
}
