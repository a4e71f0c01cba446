package io.sealift.app.setup;

import io.sealift.app.layout.SettingsFile;
import io.sealift.cli.terminal.CommandOutput;
import io.sealift.client.report.CommandFailure;
import io.sealift.operations.backup.PinnedRecoveryKey;
import io.sealift.security.recovery.RecoveryKeys;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Pins the cluster's public recovery key at a joining site: saves it as the only key to which the
 * site will encrypt backups of its key ring.
 *
 * @param offeredKeys the public recovery keys that the coordinator sent; if empty, the agent later
 *     pins the first key that it receives
 * @param force whether to accept a key that is not signed by the currently pinned key
 */
record RecoveryKeyPinning(
    PinnedRecoveryKey pinnedKey, Optional<RecoveryKeys> offeredKeys, boolean force) {
  static RecoveryKeyPinning of(
      SettingsFile agent, Optional<RecoveryKeys> offeredKeys, boolean force) throws IOException {
    return new RecoveryKeyPinning(
        PinnedRecoveryKey.besideRing(Path.of(agent.get(SettingsFile.KEY_RING))),
        offeredKeys,
        force);
  }

  /**
   * Checks that the server offers the pinned recovery key, or a signed successor of it. Accepting
   * any other key would let that key's owner decrypt this site's key ring. Changes nothing.
   */
  RecoveryKeyPinning validate() throws IOException, CommandFailure {
    if (!force && offeredKeys.isPresent() && !pinnedKey.admits(offeredKeys.get())) {
      throw CommandFailure.refused(
          "the server has another recovery key than this site, with the fingerprint %s; if 'sealift backup check' shows that for your key, add --force"
              .formatted(offeredKeys.get().current().fingerprint()));
    }
    return this;
  }

  void save(CommandOutput commandOutput) throws IOException {
    if (offeredKeys.isPresent()) {
      pinnedKey.pin(offeredKeys.get().current());
      commandOutput.line(
          "Only the recovery key with the fingerprint %s opens this site's backups."
              .formatted(offeredKeys.get().current().fingerprint()));
    }
  }
}
