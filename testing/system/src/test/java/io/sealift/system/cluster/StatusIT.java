package io.sealift.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.security.recovery.RecoveryKey;
import io.sealift.system.harness.JvmCluster;
import io.sealift.system.process.Terminal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code status} says about problems. It needs a cluster in which nothing else goes wrong. */
class StatusIT {
  @TempDir Path work;

  private void importWeb(Terminal user, long seed) throws IOException {
    Path disk = new TestDisk(seed, 1, 1).write(work.resolve(seed + ".raw"));
    user.here("image", "import", disk.toString(), "--name", "web", "--region", "north");
  }

  private static Terminal.Ended awaitProblems(Terminal user, String... codes) {
    return Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .until(
            () -> user.runHere("status", "--json"),
            ended ->
                ended.result().path("problems").findValuesAsText("code").equals(List.of(codes)));
  }

  @Test
  void aStuckRuleFailsStatusUntilItsRemedyIsRunAndAWaitingRecoveryKeyOnlyWarns() throws Exception {
    try (JvmCluster cluster = JvmCluster.open(work.resolve("cluster"))) {
      Terminal user = new Terminal(work, cluster.client().environment());
      importWeb(user, 1);
      user.here("key", "create", "prod", "--region", "south");
      user.here("image", "replicate", "web", "--to", "south=prod");
      user.here("key", "disable", "prod");
      importWeb(user, 2);

      Terminal.Ended json =
          awaitProblems(user, "RULE_STUCK", "BACKUP_LOCAL", "RECOVERY_KEY_UNCHECKED");
      Terminal.Ended text = user.runHere("status");

      JsonNode stuck = json.result().at("/problems/0");
      assertThat(stuck.path("subject").asText()).endsWith("/web");
      assertThat(stuck.path("message").asText()).isEqualTo("web:2 cannot reach south");
      assertThat(stuck.path("detail").asText()).contains("prod is disabled");
      assertThat(List.of(json.exitCode(), text.exitCode())).containsOnly(1);
      assertThat(text.out())
          .contains("Problem: " + stuck.path("message").asText())
          .contains("sealift key enable prod --region south");

      user.here("key", "enable", "prod", "--region", "south");

      assertThat(awaitProblems(user, "BACKUP_LOCAL", "RECOVERY_KEY_UNCHECKED").exitCode()).isZero();
      Terminal.Ended warned = user.runHere("status");
      Path file = Path.of(json.result().at("/backups/recoveryKeyFile").asText());
      assertThat(warned.out())
          .contains("Warning: The recovery key is unchecked", file.toString())
          .doesNotContain("Problem", RecoveryKey.PREFIX);
      assertThat(warned.exitCode()).isZero();

      Terminal.Ended original = user.runHere("backup", "check", "--recovery-key", file.toString());
      assertThat(original.err()).contains("name a copy");
      assertThat(user.runHere("backup", "new-key").err()).contains(file.toString());
      Path copy = Files.copy(file, work.resolve("copy.key"));
      user.here("backup", "check", "--recovery-key", copy.toString());

      assertThat(file).doesNotExist();
      assertThat(awaitProblems(user, "BACKUP_LOCAL").exitCode()).isZero();
    }
  }
}
