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
 * Pins the cluster's public recovery key at a joining site: saves it as the only key to which the
 * site will encrypt backups of its key ring.
 *
 * @param offered the public recovery keys that the coordinator sent; if empty, the agent later pins
 *     the first key that it receives
 * @param force whether to accept a key that is not signed by the currently pinned key
 */
record RecoveryKeyPinning(PinnedRecoveryKey pin, Optional<RecoveryKeys> offered, boolean force) {
  static RecoveryKeyPinning of(SettingsFile agent, Optional<RecoveryKeys> offered, boolean force)
      throws IOException {
    return new RecoveryKeyPinning(
        PinnedRecoveryKey.besideRing(Path.of(agent.get(SettingsFile.KEY_RING))), offered, force);
  }

  /**
   * Checks that the server offers the pinned recovery key, or a signed successor of it. Accepting
   * any other key would let that key's owner decrypt this site's key ring. Changes nothing.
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
