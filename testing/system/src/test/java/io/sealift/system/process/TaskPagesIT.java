package io.sealift.system.process;

import static io.sealift.testing.Prerequisites.requirePrograms;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.runtime.file.Directories;
import io.sealift.system.harness.TrialCluster;
import io.sealift.system.installation.PageCommands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Pastes the commands of the pages for everyday tasks into Bash. All pages share one cluster. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TaskPagesIT {
  private static final Path DOCS = Path.of("../../docs");
  private static final String IMPORT = "sealift image import web.qcow2 --region north";

  private final TrialCluster cluster;
  private final Terminal terminal;
  private final Workplace administrator;

  TaskPagesIT(@TempDir Path work) throws IOException {
    requirePrograms("qemu-img");
    cluster =
        TrialCluster.open(work.resolve(".sealift"), work, "north,south,west,eu-hub,shop-1,shop-2");
    terminal = cluster.terminal();
    administrator =
        new Workplace(work, Map.of()).withFile(cluster.directory().resolve("client.env"));
  }

  @BeforeAll
  void importAnImage() throws IOException {
    build(administrator, 1);
    administrator.run(commands("guides/files.md", "Import a file"));
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  @Test
  void versions(@TempDir Path directory) throws IOException {
    administrator.run(List.of("sealift account create weekly > weekly.login"));
    Workplace user = user("weekly.login", directory);
    List<String> weekly = commands("guides/versions.md", "");
    build(user, 1);
    user.run(weekly.subList(0, 2));
    Path second = build(user, 2);

    user.run(weekly.subList(2, 4));
    user.run(
        commands("guides/versions.md", "Rollback").stream()
            .map(line -> line.replace("web:8", "web:2"))
            .toList());
    user.run(commands("guides/versions.md", "Replication rules"));

    new Terminal(directory, user.environment()).assertExportIsSame("web", "west", second);
  }

  @Test
  void keys(@TempDir Path directory) throws IOException {
    administrator.run(List.of("sealift account create keys > keys.login"));
    Workplace user = user("keys.login", directory);
    Path disk = build(user, 5);
    user.run(List.of(IMPORT));
    user.run(commands("guides/keys.md", ""));
    Terminal own = new Terminal(directory, user.environment());
    own.here("image", "copy", "web", "--to", "south=prod", "--wait");

    user.run(commands("guides/keys.md", "Rotate a key"));
    user.run(commands("guides/keys.md", "Disable or delete a key"));

    own.assertExportIsSame("web", "south", disk);
  }

  @Test
  void access(@TempDir Path directory) throws IOException {
    List<String> keys = commands("guides/access.md", "");
    administrator.run(keys.subList(0, 3));
    administrator.run(List.of("sealift account create partner > partner.login"));
    Workplace owner = user("owner.login", directory);
    build(owner, 3);
    owner.run(List.of(IMPORT.replace("north", "south"), "mv web.qcow2 built.qcow2"));
    String compare = "qemu-img compare web.qcow2 built.qcow2; rm web.qcow2";
    Files.copy(administrator.directory().resolve("pve1.login"), directory.resolve("pve1.login"));

    new Workplace(directory, Map.of())
        .run(List.of(keys.get(3) + " <pve1.login", keys.get(4), compare));

    List<String> share = commands("guides/access.md", "Share an image");
    owner.run(share.subList(0, 1));
    user("partner.login", directory).run(List.of(share.get(1), compare));
    administrator.run(commands("guides/access.md", "Quotas"));

    String job =
        new Terminal(directory, owner.environment())
            .here("image", "copy", "web", "--to", "west", "--max-rate", "64K")
            .path("jobId")
            .asText();
    administrator.run(
        commands("guides/access.md", "Images and jobs of other accounts").stream()
            .map(line -> line.replace("JOB", job))
            .toList());
    cluster.client().awaitJob(job, now -> now.path("state").asText().equals("CANCELLED"));
  }

  @Test
  void files(@TempDir Path directory) throws IOException {
    administrator.run(List.of("sealift account create files > files.login"));
    Workplace user = user("files.login", directory);
    build(user, 4);
    user.run(commands("guides/files.md", "Describe the machine"));
    new Terminal(directory, user.environment())
        .here("image", "copy", "web", "--to", "south", "--wait");
    Files.delete(directory.resolve("web.qcow2"));

    user.run(
        commands("guides/files.md", "Export").stream()
            .map(line -> line.replace("/dev/vg0/web", "volume").replace("ssh HOST", "sh -c"))
            .toList());

    user.run(List.of("cmp volume own.raw", "qemu-img compare web.qcow2 own.raw"));
  }

  @Test
  void sites() throws IOException {
    for (String section : List.of("Hubs", "Bandwidth", "Remove a region")) {
      administrator.run(commands("guides/sites.md", section));
    }

    assertThat(cluster.client().get("/v1/regions").findValuesAsText("via"))
        .containsExactly("eu-hub");
    // The other pages need neither a hub nor a limit.
    terminal.here("region", "set", "shop-1", "--via", "none");
    terminal.here("region", "set", "south", "--max-rate", "none", "--during", "none");
  }

  @Test
  void scrubAndRepair() throws IOException {
    terminal.here("image", "copy", "web", "--to", "south", "--wait");
    String snapshot =
        terminal.here("image", "show", "web", "--region", "south").findPath("snapshotId").asText();
    administrator.run(commands("guides/s3.md", "Scrub"));
    // Only a lost image waits for the command. Others repair themselves.
    Directories.delete(
        cluster.directory().resolve("regions/south/store/snapshots").resolve(snapshot));
    terminal.here("rebuild", "--region", "south");

    administrator.run(commands("guides/s3.md", "Repair"));

    terminal.assertExportIsSame("web", "south", administrator.directory().resolve("own.raw"));
  }

  @Test
  void console() throws IOException {
    administrator.with("BROWSER", "true").run(commands("guides/console.md", ""));
  }

  @Test
  void auditAndTraces(@TempDir Path directory) throws IOException {
    requirePrograms("jq");
    Terminal user = ownerOfAnImage("traces", directory);
    String key = user.here("key", "create", "--region", "west").path("keyId").asText();
    String job =
        user.here("image", "copy", "web", "--to", "west=" + key, "--wait").path("jobId").asText();
    String page = "reference/audit-and-traces.md";
    String audit = ".sealift/regions/*/audit/*.jsonl";

    String uses =
        administrator.run(PageCommands.find(page, "key-abc", "key-abc", key, "audit.jsonl", audit));
    String trace =
        administrator.run(
            PageCommands.find(
                page,
                "LOG_FILES",
                "j-abc",
                job,
                "AUDIT_FILES",
                audit,
                "LOG_FILES",
                ".sealift/logs/sealift.log"));

    assertThat(uses)
        .containsPattern("\"account\":\"traces\",\"action\":\"key:\\w+\",\"job\":\"" + job);
    assertThat(trace)
        .contains("POST /v1/jobs", "key:unwrap", "io.sealift.job.accepted", "attempt ended")
        .doesNotContainPattern("\\b(?!%s)j-\\w{8}".formatted(job));
  }

  @Test
  void alertsAboutJobs(@TempDir Path directory) throws IOException {
    String job =
        ownerOfAnImage("alerts", directory)
            .here("image", "copy", "web", "--to", "west", "--max-rate", "64K")
            .path("jobId")
            .asText();

    advise("job pause JOB", job);
    cluster.client().awaitJob(job, now -> now.at("/targets/0/state").asText().equals("PAUSED"));
    assertThat(advise("JOB --priority", job).path("priority").asInt()).isEqualTo(9);
    assertThat(advise("JOB --max-rate", job).path("maxBytesPerSecond").asInt()).isEqualTo(50 << 20);
    advise("job resume JOB", job);
    cluster.client().awaitSucceeded(job);
  }

  /** Runs a command of the page on alerts, and returns the job after it. */
  private JsonNode advise(String part, String job) throws IOException {
    administrator.run(PageCommands.find("reference/alerts.md", part, "JOB", job));
    return cluster.client().job(job);
  }

  @Test
  void keyRingPassword(@TempDir Path directory) throws IOException {
    requirePrograms("openssl");
    String enter = "cd .sealift/regions/north/key-ring";

    administrator.run(List.of(enter, PageCommands.find("reference/operations.md", "password.new")));

    Terminal user = ownerOfAnImage("password", directory);
    Awaitility.await()
        .atMost(SealiftProcess.TIMEOUT)
        .until(() ->
            Files.readString(cluster.directory().resolve("logs/sealift.log"))
                .contains("key ring sealed under its new password"));
    administrator.run(List.of(enter, "sed -i 2d password"));
    user.assertExportIsSame("web", "north", directory.resolve("own.raw"));
  }

  @Test
  void javaOptionsForLargeClusters() throws IOException {
    // Not every machine has 12 GiB.
    String options =
        PageCommands.find("reference/operations.md", "SEALIFT_JAVA_OPTS=", "12g", "512m");

    assertThat(
            administrator
                .with("JDK_JAVA_OPTIONS", "-XX:+PrintCommandLineFlags")
                .run(options + " sealift coordinator --help"))
        .contains("MaxHeapSize=" + (512 << 20), "MaxTenuringThreshold=0");
  }

  @Test
  void shellClient(@TempDir Path directory) throws IOException {
    requirePrograms("curl", "jq", "openssl");
    Terminal user = ownerOfAnImage("shell", directory);
    administrator.run(PageCommands.find("guides/clients.md", "key-create", "images", "shell"));

    String targets =
        administrator.run(
            PageCommands.find("guides/clients.md", "openssl dgst") + "\necho $job >job");

    assertThat(targets).matches("south \\w+ \\d+ %\nwest \\w+ \\d+ %\n");
    cluster
        .client()
        .awaitSucceeded(Files.readString(administrator.directory().resolve("job")).strip());
    user.assertExportIsSame("web", "west", directory.resolve("own.raw"));
  }

  /** Creates an account, and imports {@code own.raw} as its image {@code web}. */
  private Terminal ownerOfAnImage(String account, Path directory) throws IOException {
    administrator.run("sealift account create %1$s > %1$s.login".formatted(account));
    Terminal owner = new Terminal(directory, user(account + ".login", directory).environment());
    Path disk = DiskImages.write(directory.resolve("own.raw"), 12, account.hashCode());
    owner.here("image", "import", disk.toString(), "--region", "north", "--name", "web");
    return owner;
  }

  private static List<String> commands(String page, String section) throws IOException {
    return PageCommands.of(DOCS.resolve(page), section);
  }

  /** Writes {@code web.qcow2}, and returns its raw disk. */
  private static Path build(Workplace place, long seed) throws IOException {
    Path disk = DiskImages.write(place.directory().resolve("own.raw"), 24, seed);
    place.run(List.of("qemu-img convert -f raw -O qcow2 own.raw web.qcow2"));
    return disk;
  }

  private Workplace user(String keyFile, Path directory) throws IOException {
    return new Workplace(directory, administrator.environment())
        .withLogin(administrator.directory().resolve(keyFile));
  }
}
