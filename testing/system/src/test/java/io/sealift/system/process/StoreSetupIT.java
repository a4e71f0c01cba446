package io.sealift.system.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.agent.testing.S3Server;
import io.sealift.agent.testing.VaultServer;
import io.sealift.app.broker.FreePortFinder;
import io.sealift.runtime.file.Directories;
import io.sealift.system.harness.JoinedSites;
import io.sealift.system.harness.Role;
import io.sealift.system.installation.PageCommands;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code server init}, {@code join} and {@code up} with a bucket and Vault. */
class StoreSetupIT {
  @TempDir static Path servers;
  private static S3Server s3;
  private static VaultServer vault;
  @TempDir Path work;

  @BeforeAll
  static void start() throws Exception {
    s3 = S3Server.seaweed(servers.resolve("s3"));
    vault = VaultServer.start(servers.resolve("vault"));
    new Workplace(servers, vault.environment())
        .run(
            List.of(
                "vault secrets disable transit",
                PageCommands.find("guides/keys.md", "vault policy write", "south", "north"),
                "(umask 077; vault token create -policy sealift-north -field token >token)",
                PageCommands.find("reference/alerts.md", "vault status")));
  }

  @AfterAll
  static void stop() {
    Optional.ofNullable(s3).ifPresent(S3Server::close);
    Optional.ofNullable(vault).ifPresent(VaultServer::close);
  }

  private Terminal withSecret(String secret) {
    Map<String, String> environment = new HashMap<>(s3.environment());
    environment.put("AWS_SECRET_ACCESS_KEY", secret);
    environment.put("XDG_CONFIG_HOME", work.resolve("config").toString());
    return new Terminal(work, environment);
  }

  private static String vaultOptions(String region, String prefix) throws Exception {
    return vault.settings(region).entrySet().stream()
        .map(setting -> " --set " + prefix + setting)
        .collect(Collectors.joining());
  }

  private static String[] words(String line) {
    return line.split(" ", -1);
  }

  private static void assertRefused(Terminal.Ended ended, String reason) {
    assertThat(ended.exitCode()).as(ended.out()).isNotZero();
    assertThat(ended.err()).hasLineCount(1).contains(reason);
  }

  @Test
  void aMistakeGetsOneLineAndChangesNothing() throws Exception {
    Path root = work.resolve("root");
    Terminal aws = withSecret(S3Server.SECRET_KEY);
    String up = "up --dir %s --store north=".formatted(root);
    String init =
        "server init --host localhost --region north --dir "
            + root
            + Stream.of(
                    "agent.block-", "agent.control-", "agent.management-", "coordinator.metrics-")
                .map(" --set %sport=0"::formatted)
                .collect(Collectors.joining())
            + " --set coordinator.port=%d --set broker.port=%d --store "
                .formatted(FreePortFinder.any(), FreePortFinder.any());

    for (String command : List.of(up, init)) {
      assertRefused(withSecret("wrong").runHere(words(command + "s3://images/x")), "credentials");
      assertRefused(aws.runHere(words(command + "s3://nowhere/x")), "bucket");
      assertRefused(aws.runHere(words(command + "s3:/images")), "must be s3://BUCKET");
    }
    assertRefused(aws.runHere(words(up + "s3://images/x --agents 2")), "without Vault");
    assertRefused(
        aws.runHere(words(up + "s3://images/x --store west=s3://images/x/")), "its own prefix");
    assertRefused(
        aws.runHere(
            words(
                init + "s3://images/x" + vaultOptions("x", "").replace("transit/x", "transit/y"))),
        "Vault");

    assertThat(root).doesNotExist();
  }

  @Test
  void aFurtherAgentJoinsABucketOnlyWithVault() throws Exception {
    Terminal aws = withSecret(S3Server.SECRET_KEY);
    String store = " --store s3://images/north";
    String keys = vaultOptionsOfTheManual();
    try (JoinedSites sites = new JoinedSites(work, "localhost", "365d")) {
      String init = "server init --host localhost --region north";
      assertThat(aws.runHere(sites.on("north", init + store)).out())
          .contains("Saved AWS_ACCESS_KEY_ID");
      sites.start(Role.headOffice());
      Terminal user = sites.terminal();
      Path disk = DiskImages.writeSparse(work.resolve("web.raw"), 1, 2, 1);
      String old =
          user.here("image", "import", disk.toString(), "--region", "north")
              .path("imageId")
              .asText();
      String join = sites.add("north");
      assertRefused(
          aws.runHere(sites.on("second", join + store)),
          "only one agent: region north reports: \"without Vault");
      assertRefused(aws.runHere(sites.on("north", init + store + "2")), "move it first");
      assertRefused(
          aws.runHere(words("up --dir trial --store south=s3://images/north")),
          "it is region north's store");
      assertThat(work.resolve("trial")).doesNotExist();

      sites.stop(Role.agent("north"));
      user.here(sites.on("north", init + keys));
      sites.start(Role.agent("north"));
      awaitStatus(user, "S3, ok", "Vault, ok", "no limit", "1 older image (1 disk)", old);
      assertRefused(aws.runHere(sites.on("second", join + store)), "keys.vault.* settings");
      assertRefused(aws.runHere(sites.on("second", join + keys)), store);
      assertRefused(
          withSecret("wrong").runHere(sites.on("second", join + store + keys)), "credentials");
      assertThat(sites.directory("second")).doesNotExist();
      joinAsTheManualSays(String.join(" ", sites.on("second", join + keys)));
      sites.start(Role.agent("second"));
      sites.stop(Role.agent("north"));

      new Workplace(work, Map.of())
          .run(
              PageCommands.find(
                  "guides/keys.md", "web-protected", "web:7", "web:1", "south", "north"));
      user.assertExportIsSame("web-protected", "north", disk);
      assertThat(user.runHere("status").out()).doesNotContain("protect");
    }
  }

  private static String vaultOptionsOfTheManual() throws IOException {
    return PageCommands.find(
            "guides/keys.md",
            "keys.vault.url =",
            "south",
            "north",
            "https://vault.example:8200",
            Objects.requireNonNull(vault.environment().get("VAULT_ADDR")),
            "/run/vault",
            servers)
        .lines()
        .map(line -> " --set " + line.replace(" = ", "="))
        .collect(Collectors.joining());
  }

  private void joinAsTheManualSays(String join) throws IOException {
    new Workplace(work, Map.of())
        .run(
            PageCommands.find(
                "guides/s3.md",
                "sealift join",
                "sudo -EH ",
                "",
                "https://s3.south.example",
                s3.endpoint(),
                "south",
                "north",
                "ID=…",
                "ID=" + s3.environment().get("AWS_ACCESS_KEY_ID"),
                "KEY=…",
                "KEY=" + S3Server.SECRET_KEY,
                "join https://north.example:8080 --token …",
                join));
  }

  private static void awaitStatus(Terminal user, String... parts) {
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() -> assertThat(user.runHere("status").out()).contains(parts));
  }

  @Test
  void upRemembersItsServersAlsoAfterARestoreAndWaitsForThem() throws Exception {
    Path root = work.resolve("cluster");
    Terminal user = new Terminal(work, root);
    Path disk = DiskImages.writeSparse(work.resolve("web.raw"), 1, 2, 2);
    SavedBackup backup;
    String image;
    try (SealiftProcess up =
        withSecret(S3Server.SECRET_KEY)
            .start(
                words(
                    "up --json --regions a --agents 2 --store a=s3://images/a --dir "
                        + root
                        + vaultOptions("a", "a:")))) {
      up.awaitLine(SealiftProcess.READY);
      image =
          user.here("image", "import", disk.toString(), "--region", "a").path("imageId").asText();
      backup = SavedBackup.create(user, up.out(), work);
    }
    assertThat(root.resolve("logs/sealift.log")).isNotEmptyFile();
    Directories.delete(root);

    user.json(backup.restore());

    vault.seal();
    try (SealiftProcess up = user.start("up", "--json")) {
      up.awaitLine(SealiftProcess.READY);
      assertThat(up.err()).contains("region a has no agent yet");
      vault.unseal();

      awaitStatus(user, "S3, ok", "Vault, ok");
      user.assertExportIsSame(image, "a", disk);
    } finally {
      vault.unseal();
    }
  }
}
