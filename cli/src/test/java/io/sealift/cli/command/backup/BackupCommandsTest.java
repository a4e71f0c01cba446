package io.sealift.cli.command.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.cli.CliRun;
import io.sealift.cli.WithCoordinator;
import io.sealift.coordinator.api.MemoryCoordinator;
import io.sealift.operations.backup.SealedBackup;
import io.sealift.security.recovery.RecoveryKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupCommandsTest extends WithCoordinator {
  @TempDir private Path home;
  private String recoveryKey;

  @BeforeEach
  void aClusterWithARecoveryKey() {
    key = MemoryCoordinator.ADMINISTRATOR;
    coordinator.backUpWith("south");
    recoveryKey = json("backup new-key").path("recoveryKey").asText();
  }

  private CliRun runWith(String text, String line) throws IOException {
    return run(line + " --recovery-key " + Files.writeString(home.resolve("key"), text));
  }

  @Test
  void aNewBackupSaysWhereItIsKept() {
    CliRun run = run("backup create");

    assertEnded(run, 0, "");
    assertThat(run.out())
        .containsPattern("head office .* safe +south")
        .containsPattern("south .* safe +head office");
  }

  @Test
  void aCheckEndsTheWarningAndSendsNoKey() throws IOException {
    assertThat(run("status").out()).contains("key is unchecked", "ON ANOTHER MACHINE");

    assertThat(runWith(recoveryKey, "backup check").out()).contains("It opens all of them");
    assertThat(run("status").out()).doesNotContain("key is unchecked");
    assertThat(proxy.bodies("POST .*").toString()).doesNotContain(recoveryKey.substring(5, 69));
  }

  @Test
  void aWrongKeyIsRefusedAndNeverQuoted() throws IOException {
    assertEnded(
        runWith(RecoveryKey.generate().text(), "backup check"), 4, "is not this cluster's key");
    assertEnded(runWith(recoveryKey.substring(0, 60), "backup check"), 2, "typo");
    assertThat(run("backup check --recovery-key " + recoveryKey).err())
        .contains("takes a file")
        .doesNotContain(recoveryKey);
  }

  @Test
  void aNewKeyNeedsThePresentOneAndReplacesIt() throws IOException {
    assertEnded(run("backup new-key"), 4, "name it with --recovery-key");
    String next = runWith(recoveryKey, "backup new-key").out();

    assertEnded(runWith(next, "backup check"), 0, "");
    assertEnded(runWith(recoveryKey, "backup check"), 4, "this key was replaced");
  }

  @Test
  void onlyTheJoinLineOpensTheRingForTheNewMachine() throws IOException {
    CliRun run = runWith(recoveryKey, "region add south --json");

    assertEnded(run, 0, "");
    RecoveryKey once = RecoveryKey.findInToken(run.json().path("token").asText()).orElseThrow();
    List<JsonNode> bodies = proxy.bodies("POST .*");
    SealedBackup ring = SealedBackup.decode("ring", bodies.getLast().path("keyRing").asText());
    assertThat(ring.content(once, once.headOfficeSigner().publicKey())).containsExactly(7);
    assertThat(once.text()).isNotEqualTo(recoveryKey);
    assertThat(bodies.toString()).doesNotContain(once.text().substring(5, 69));
  }

  @Test
  void noMachineIsReplacedWithoutABackupThatOpens() throws IOException {
    assertEnded(
        runWith(RecoveryKey.generate().text(), "region add south --replace"),
        4,
        "is not this cluster's key");
    assertEnded(runWith(recoveryKey, "region add west --replace"), 3, "no intact backup");
    assertEnded(
        runWith(recoveryKey, "region add south --replace --at 2000-01-01T00:00:00Z"),
        3,
        "up to 2000");
    assertThat(proxy.bodies("POST /v1/regions.*")).isEmpty();
  }
}
