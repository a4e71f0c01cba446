package io.sealift.app.setup;

import io.sealift.app.layout.SettingsFile;
import io.sealift.cli.terminal.CommandOutput;
import io.sealift.client.report.CommandFailure;
import io.sealift.operations.backup.PinnedRecoveryKey;
import io.sealift.operations.backup.RecoveryKeys;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Pins the cluster's recovery key at a joining site.
 *
 * @param offered the public recovery keys that the coordinator sent; empty if it has none yet. The
 *     agent then pins the first one
 * @param force whether the user allows a key that the pinned one has not signed
 */
record RecoveryKeyPinning(PinnedRecoveryKey pin, Optional<RecoveryKeys> offered, boolean force) {
  static RecoveryKeyPinning of(SettingsFile agent, Optional<RecoveryKeys> offered, boolean force)
      throws IOException {
    return new RecoveryKeyPinning(
        PinnedRecoveryKey.besideRing(Path.of(agent.get(SettingsFile.KEY_RING))), offered, force);
  }

  /**
   * Refuses a recovery key that is neither the pinned key nor its signed successor, because its
   * owner would get this site's key ring. Changes nothing.
   */
  RecoveryKeyPinning checked() throws IOException, CommandFailure {
    if (!force && offered.isPresent() && !pin.admits(offered.get())) {
      throw CommandFailure.refused(
          "the server has another recovery key than this site, with the fingerprint %s; if 'sealift backup check' shows that for your key, add --force"
              .formatted(offered.get().current().fingerprint()));
    }
    return this;
  }

  void save(CommandOutput printout) throws IOException {
    if (offered.isPresent()) {
      pin.pin(offered.get().current());
      printout.line(
          "Only the recovery key %s opens this site's backups."
              .formatted(offered.get().current().fingerprint()));
    }
  }
}
