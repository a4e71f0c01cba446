package io.sealift.app.restore;

import io.sealift.app.layout.BackedUpSiteFiles;
import io.sealift.app.restore.part.BackupPartRestorer;
import io.sealift.app.restore.part.RestoreContext;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Restores a coordinator's certificate authority that lies outside any site's settings directory,
 * as in a container. Otherwise {@link SettingsRestorer} restores it.
 */
record CertificateAuthorityRestorer(Path directory) implements BackupPartRestorer {
  @Override
  public String name() {
    return BackedUpSiteFiles.AUTHORITY_PART;
  }

  @Override
  public void restore(RestoreContext context) throws IOException {
    // If the backup has no separate section for the authority, it is in the settings section.
    String part = context.backup().has(name()) ? name() : BackedUpSiteFiles.SETTINGS_PART;
    context
        .report()
        .restoredFiles(
            name(), new CertificateRestorer(directory).restore(part, context), directory);
  }
}
