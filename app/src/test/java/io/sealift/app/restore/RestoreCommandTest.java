package io.sealift.app.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.agent.kms.KmsException;
import io.sealift.agent.kms.local.KeyDirectiveTracker;
import io.sealift.agent.kms.local.KeyRingBackupCopy;
import io.sealift.agent.kms.local.KeyRingLocator;
import io.sealift.agent.kms.local.RegionKeyRing;
import io.sealift.app.Program;
import io.sealift.app.SavedHeadOffice;
import io.sealift.app.layout.BackedUpSiteFiles;
import io.sealift.app.layout.MachineLayout;
import io.sealift.cli.CliRun;
import io.sealift.coordinator.backup.KeyRingBackupBundler;
import io.sealift.model.RandomIdSource;
import io.sealift.model.ReadableTime;
import io.sealift.model.RegionId;
import io.sealift.operations.backup.BackupContents;
import io.sealift.operations.backup.BackupDirectory;
import io.sealift.operations.backup.SealedBackup;
import io.sealift.runtime.file.Directories;
import io.sealift.security.authority.CertificateDirectory;
import io.sealift.security.recovery.RecoveryKey;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restores on a machine that has only an agent. They need neither Kafka nor an access key. */
@Tag("gate")
class RestoreCommandTest {

  @TempDir private Path home;
  private final Map<String, String> environment = new HashMap<>();
  private Path keys;

  @BeforeEach
  void anAgentWithAKeyRing() throws Exception {
    keys = home.resolve("keys");
    createRing();
  }

  private void createRing() throws IOException, KmsException {
    Directories.delete(keys);
    new RegionKeyRing(
            KeyRingLocator.in(keys),
            new KeyDirectiveTracker(new RegionId("south")),
            Clock.systemUTC(),
            Clock.systemUTC(),
            new SecureRandom())
        .create(new RandomIdSource());
  }

  private CliRun run(String key, Path source, String... more) {
    environment.putAll(
        Map.of(
            "SEALIFT_AGENT_REGION",
            "south",
            "SEALIFT_AGENT_ID",
            "south-1",
            "SEALIFT_KAFKA_BOOTSTRAP_SERVERS",
            "localhost:1",
            "SEALIFT_AGENT_STORE_DIRECTORY",
            home.resolve("store").toString(),
            "SEALIFT_AGENT_KEY_RING_DIRECTORY",
            keys.toString()));
    Stream<String> usual = Stream.of("restore", source.toString(), "--recovery-key", "-");
    return Program.withInput(
        environment, key, Stream.concat(usual, Stream.of(more)).toArray(String[]::new));
  }

  private CliRun restore(String... more) {
    return restoreFrom(home.resolve("backups"), more);
  }

  private CliRun restoreFrom(Path source, String... more) {
    return run(SavedHeadOffice.KEY.text(), source, more);
  }

  private Path backUp(Path site) throws IOException {
    return backUp(
        Map.of(
            BackedUpSiteFiles.SETTINGS_PART, BackedUpSiteFiles.contentsOf(MachineLayout.in(site))));
  }

  private Path backUp(Map<String, BackupContents> others) throws IOException {
    byte[] ring =
        KeyRingBackupCopy.read(KeyRingLocator.in(keys))
            .sealTo(SavedHeadOffice.KEY.publicHalf(), Instant.now());
    Map<String, BackupContents> parts = new HashMap<>(others);
    parts.put("key-ring-south", new BackupContents(Map.of(KeyRingBackupBundler.CURRENT, ring)));
    return SavedHeadOffice.write(home.resolve("backups"), parts);
  }

  @Test
  void aLostKeyRingComesBackOnlyWithTheRecoveryKey() throws Exception {
    KeyRingBackupCopy ring = KeyRingBackupCopy.read(KeyRingLocator.in(keys));
    String password = Files.readString(keys.resolve("password")).strip();
    backUp(Map.of());
    Directories.delete(keys);

    CliRun wrong = run(RecoveryKey.generate().text(), home.resolve("backups"));
    assertThat(wrong.exitCode()).isEqualTo(1);
    assertThat(wrong.err().lines()).singleElement().asString().contains("needs the recovery key");
    assertThat(keys).doesNotExist();

    assertThat(restore().exitCode()).isZero();
    assertThat(KeyRingBackupCopy.read(KeyRingLocator.in(keys)).keys()).isEqualTo(ring.keys());
    assertThat(restore().out().lines().skip(1))
        .containsExactly(
            "key-ring-south: the backup has nothing that it lacks; sealift status shows whether"
                + " it is outdated");
    assertThat(home.resolve("backups").toFile().listFiles())
        .singleElement()
        .satisfies(file -> {
          assertThat(Files.readString(file.toPath(), StandardCharsets.ISO_8859_1))
              .doesNotContain(password, "south");
          assertThat(Directories.isOpenToOthers(file.toPath())).isFalse();
        });
  }

  @Test
  void anotherKeyRingIsNotReplaced() throws Exception {
    backUp(Map.of());
    createRing();
    KeyRingBackupCopy other = KeyRingBackupCopy.read(KeyRingLocator.in(keys));

    CliRun restore = restore();

    assertThat(restore.exitCode()).isEqualTo(4);
    assertThat(restore.err()).contains("there is another key ring");
    assertThat(KeyRingBackupCopy.read(KeyRingLocator.in(keys)).keys()).isEqualTo(other.keys());
  }

  @Test
  void anOlderBackupReplacesADamagedOne() throws Exception {
    Path older = backUp(Map.of());
    Files.writeString(backUp(Map.of()), "garbage");
    Directories.delete(keys);

    assertThat(restore().err()).contains("is incomplete or damaged", older.toString());
    assertThat(keys).doesNotExist();
    assertThat(restoreFrom(older).out()).contains("key-ring-south: restored");
  }

  @Test
  void anOldBackupCannotPoseAsANewerOne() throws Exception {
    Path renamed =
        Files.move(backUp(Map.of()), home.resolve("backups/000000009_2999-01-01T00-00-00Z.backup"));

    assertThat(restore().out())
        .contains("made it at " + ReadableTime.withSeconds(SealedBackup.read(renamed).label().at()))
        .containsPattern("made it at .* \\(.*(ago|now)\\)");
  }

  @Test
  void aForgedBackupChangesNothing() throws Exception {
    SavedHeadOffice.write(
        home.resolve("backups"),
        Map.of(
            BackedUpSiteFiles.SETTINGS_PART,
            BackedUpSiteFiles.contentsOf(MachineLayout.in(site("thief")))),
        RecoveryKey.generate().headOfficeSigner());

    assertThat(restore("--dir=" + home.resolve("new")).err()).hasLineCount(1).contains("is forged");
    assertThat(home.resolve("new")).doesNotExist();
  }

  @Test
  void badInputGetsOneLineAndChangesNothing() {
    assertThat(run("short", home).err()).hasLineCount(1).contains("has no recovery key");
    assertThat(restoreFrom(home).err()).hasLineCount(1).contains("no backups in");
    assertThat(restore().exitCode()).isEqualTo(3);
    assertThat(home.toFile().list()).containsExactly("keys");
  }

  @Test
  void aKeyRingWithoutABackupIsAProblemOnlyIfItIsLost() throws Exception {
    SavedHeadOffice.write(home.resolve("backups"), Map.of());

    CliRun restore = restore();
    assertThat(restore.exitCode()).isZero();
    assertThat(restore.out()).contains("has no backup, and was kept");

    Directories.delete(keys);
    assertThat(restore().exitCode()).isEqualTo(3);
  }

  private Path site(String name) throws IOException {
    Path directory = Files.createDirectory(home.resolve(name));
    Files.writeString(
        directory.resolve("region-agent.properties"), "agent.region = south\n# " + name);
    Files.writeString(MachineLayout.in(directory).s3Credentials(), "# the same everywhere");
    return directory;
  }

  @Test
  void aMachineGetsNoFilesOfAnotherOne() throws Exception {
    Path server = site("server");
    Path secret =
        Files.writeString(
            Files.createDirectory(server.resolve("tls")).resolve("key.pem"), "secret");
    backUp(server);
    Path other = site("other");

    CliRun refused = restore("--dir=" + other);

    assertThat(refused.exitCode()).isEqualTo(4);
    assertThat(refused.err()).contains("of another machine");
    assertThat(other.toFile().list()).hasSize(2).doesNotContain("tls");

    Files.delete(secret);
    assertThat(restore("--dir=" + server).exitCode()).isZero();
    assertThat(secret).hasContent("secret");
  }

  @Test
  void aSiteComesBackOnlyInTheDirectoryThatItsSettingsName() throws Exception {
    Path site = site("site");
    Path password = Files.createDirectory(site.resolve("key-ring")).resolve("password");
    Files.copy(keys.resolve("password"), password);
    Files.writeString(
        site.resolve("region-agent.properties"),
        "agent.region = south\nkeys.password.file = %s\nkafka.client.ssl.keystore.location = %s"
            .formatted(password, site.resolve("tls/agent/kafka.pem")));
    Path link = Files.createSymbolicLink(home.resolve("link"), site);
    backUp(link);
    Path moved = Files.move(site, home.resolve("moved"));
    Path empty = home.resolve("empty");

    for (Path elsewhere : List.of(moved, empty)) {
      CliRun refused = restore("--dir=" + elsewhere);
      assertThat(refused.exitCode()).isEqualTo(4);
      assertThat(refused.err())
          .contains(elsewhere.equals(moved) ? site + ": move" : "run this with --dir " + site);
    }
    assertThat(empty).doesNotExist();
    assertThat(site).doesNotExist();
    assertThat(restore("--dir=" + site).out())
        .contains("restored 2 files", "restored its password");
    assertThat(restore("--dir=" + site).out())
        .as("only restore takes the directory of a site")
        .contains("sealift status shows");
  }

  @Test
  void aSiteWithAnExpiredCertificateGetsItsKeyRingBack() throws Exception {
    Path tls = home.resolve("tls");
    CertificateDirectory old =
        new CertificateDirectory(tls, Instant.now().minus(Duration.ofDays(9)), Duration.ofDays(1));
    old.createAuthority();
    old.issue("agent", Set.of("south.example"));
    environment.put("SEALIFT_AGENT_MANAGEMENT_CERTIFICATE", tls + "/agent/tls.pem");
    environment.put("SEALIFT_AGENT_MANAGEMENT_KEY", tls + "/agent/tls.key");

    backUp(Map.of());
    Directories.delete(keys);

    assertThat(restore().out()).contains("key-ring-south: restored");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void onlyExpiredCertificatesAreRenewedIfNoFileIsMissing(boolean hasExpired) throws Exception {
    Path machine = site("machine");
    Instant now = Instant.now();
    CertificateDirectory tls =
        new CertificateDirectory(
            machine.resolve("tls"),
            now.minus(Duration.ofDays(hasExpired ? 400 : 300)),
            Duration.ofDays(365));
    tls.createAuthority();
    tls.issue("admin", Set.of());
    tls.writeAuthorities(List.of("admin"));
    Instant end = tls.role("admin").expiresAt();
    backUp(machine);

    assertThat(restore("--dir=" + machine).exitCode()).isZero();

    assertThat(tls.role("admin").expiresAt()).isAfter(now);
    assertThat(tls.role("admin").expiresAt().equals(end)).isEqualTo(!hasExpired);
  }

  @Test
  void theVariableNamesASiteAsTheOptionDoes() throws Exception {
    environment.put("SEALIFT_DIR", site("site").toString());

    backUp(home.resolve("site"));
    Directories.delete(home.resolve("site"));

    assertThat(restore().out()).contains("settings: restored 2 files");
  }

  @Test
  void aMachineThatWasSetUpAgainGetsItsKeyRingBack() throws Exception {
    backUp(site("old"));
    Directories.delete(keys);

    assertThat(restore("--dir=" + site("new")).exitCode()).isZero();
    assertThat(keys).isNotEmptyDirectory();
  }

  /** Backs up a machine before and after the replacement. Returns the new authority. */
  private String replaceAuthority(Path machine, boolean isServer) throws IOException {
    CertificateDirectory tls =
        new CertificateDirectory(machine.resolve("tls"), Instant.now(), Duration.ofDays(1));
    for (int round = 0; round < 2; round++) {
      tls.createAuthority();
      tls.removeOldAuthorities();
      tls.issue("agent", Set.of());
      tls.writeAuthorities(List.of("agent"));
      if (!isServer) {
        Directories.delete(machine.resolve("tls/ca"));
      }
      backUp(machine);
    }
    return Files.readString(machine.resolve("tls/agent/ca.pem"));
  }

  private CliRun restoreOldest(Path machine) throws IOException {
    return restoreFrom(
        Collections.min(new BackupDirectory(home.resolve("backups")).files()), "--dir=" + machine);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aReplacedAuthorityDoesNotComeBack(boolean isServer) throws Exception {
    Path machine = site("machine");
    String authority = replaceAuthority(machine, isServer);
    Directories.delete(machine.resolve("tls"));
    backUp(machine);
    Directories.delete(machine);

    assertThat(restoreOldest(machine).out()).contains("the authority was replaced");
    assertThat(machine.resolve("tls/agent/ca.pem")).hasContent(authority);
  }

  @Test
  void aDamagedBackupDoesNotHideTheReplacementOfAnAuthority() throws Exception {
    Path server = site("server");
    replaceAuthority(server, true);
    Files.writeString(new BackupDirectory(home.resolve("backups")).files().get(0), "garbage");
    assertThat(restoreOldest(server).exitCode()).as("no certificate is missing").isZero();
    Directories.delete(server);

    assertThat(restoreOldest(server).err()).contains("may have a newer authority");
    assertThat(server.resolve("tls/ca")).doesNotExist();
  }
}
