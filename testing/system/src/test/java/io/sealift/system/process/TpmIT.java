package io.sealift.system.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.system.harness.JoinedSites;
import io.sealift.system.harness.Role;
import io.sealift.system.log.ExpectedErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A head office and a shop bind their passwords to their TPMs, and then both TPMs are cleared. */
@ExpectedErrors("key ring is missing or outdated")
class TpmIT {
  private static final String NORTH = JoinedSites.SERVER;
  private static final String SHOP = "shop";

  @TempDir Path work;

  @Test
  void sitesBindTheirPasswordsAfterTheBackupAndKeepTheirImagesWhenTheTpmIsCleared()
      throws Exception {
    TpmMachine north = new TpmMachine(work.resolve("tpm-1"), work.resolve("north/key-ring"));
    TpmMachine shop = new TpmMachine(work.resolve("tpm-2"), work.resolve("shop/key-ring"));
    String[] anotherMachine = HeadOfficeRestoreIT.wrapperWithAnotherBootId(work);
    Path disk = DiskImages.writeSparse(work.resolve("disk.raw"), 2, 1, 1);
    try (JoinedSites sites = new JoinedSites(work, "127.0.0.1", "365d")) {
      Terminal user = sites.terminal();
      assertThat(north.boot()).isZero();
      sites.start(Role.headOffice());
      user.here("image", "import", disk.toString(), "--region", NORTH, "--name", "web");
      String key = sites.backUp().key().toString();
      user.here("backup", "check", "--recovery-key", key);
      assertThat(north.receipt()).as("no other machine has the backup").isEmptyFile();
      assertThat(user.runHere("status").out()).contains("password file, ok");

      // As after an upgrade, the shop has run before its service first finds the TPM.
      sites.join(SHOP);
      sites.launch(Role.agent(SHOP), anotherMachine).awaitLine(SealiftProcess.READY);
      user.here("image", "import", disk.toString(), "--region", SHOP, "--name", "till");
      List<String> secrets =
          List.of(
              Files.readString(north.password()),
              Files.readString(shop.password()),
              Files.readString(Path.of(key)));
      assertThat(shop.boot()).isZero();
      bind(north);
      bind(shop);

      for (String secret : secrets) {
        assertThat(
                Shell.exitCode(
                    "grep",
                    "-rFe",
                    secret.strip(),
                    sites.directory(NORTH).toString(),
                    sites.directory(SHOP).toString()))
            .isOne();
      }
      Awaitility.await()
          .atMost(SealiftProcess.TIMEOUT)
          .until(() ->
              user.runHere("status").out().lines().filter(line -> line.contains("TPM, ok")).count()
                  == 2);

      sites.stop(Role.agent(SHOP), Role.agent(NORTH));
      assertThat(north.boot()).isZero();
      sites.start(Role.agent(NORTH));
      user.awaitExportIsSame("web:1", NORTH, disk);

      assertThat(shop.bootWithClearedTpm()).isOne();
      SealiftProcess locked = sites.launch(Role.agent(SHOP), anotherMachine);
      assertThat(locked.awaitExit()).as("systemd starts it again").isNotIn(0, 2, 4);
      assertThat(locked.out() + locked.err())
          .contains("TPM was cleared", "region add REGION --recovery-key");
      Awaitility.await()
          .atMost(SealiftProcess.TIMEOUT)
          .untilAsserted(
              () -> assertThat(user.runHere("status").out()).contains("TPM was cleared"));
      sites.run(
          sites.on(
              SHOP,
              sites.run("region", "add", SHOP, "--recovery-key", key).path("command").asText()));
      sites.launch(Role.agent(SHOP), anotherMachine).awaitLine(SealiftProcess.READY);
      user.awaitExportIsSame("till:1", SHOP, disk);

      assertThat(north.bootWithClearedTpm()).isOne();
      Path office = sites.directory(NORTH);
      String backups = office.resolve("coordinator/backups/head-office").toString();
      user.runHere("restore", backups, "--recovery-key", key, "--dir", office.toString())
          .succeeded();
      user.awaitExportIsSame("web:1", NORTH, disk);

      bind(shop);
      bind(north);
    }
  }

  /** Runs the service when the agent has written the receipt, as its path unit does. */
  private static void bind(TpmMachine machine) throws IOException {
    String file = Shell.run(Map.of(), "stat", "-c", "%i %Y", machine.password().toString()).strip();
    Awaitility.await()
        .atMost(SealiftProcess.TIMEOUT)
        .until(() -> Files.readString(machine.receipt()).equals(file));
    assertThat(machine.runService()).isZero();
    assertThat(machine.password()).isSymbolicLink().exists();
  }
}
