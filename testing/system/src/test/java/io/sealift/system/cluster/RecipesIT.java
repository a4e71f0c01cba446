package io.sealift.system.cluster;

import static io.sealift.testing.Prerequisites.requirePrograms;
import static io.sealift.testing.Prerequisites.requireSoftware;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.sealift.net.kafka.Principals;
import io.sealift.net.kafka.Topics;
import io.sealift.system.installation.PageCommands;
import io.sealift.system.process.DiskImages;
import io.sealift.system.process.SealiftProcess;
import io.sealift.system.process.Shell;
import io.sealift.system.process.Terminal;
import io.sealift.system.process.Workplace;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the recipes for CI, VMs, Kafka and alerts. The cluster uses TLS and access rules. */
@OnSharedCluster
class RecipesIT {
  private static final Path FROM_CI = Path.of("../../docs/guides/from-ci.md");
  private static final String ALERTS = "reference/alerts.md";
  private static final Pattern EXPRESSION =
      Pattern.compile("\\$\\{\\{ (?:vars|secrets)\\.(\\w+) }}");

  /** Machine code that switches QEMU's PC off. */
  private static final String POWER_OFF = "ba0406b80020efebfe";

  private final SecuredKafka kafka;
  private final SharedCluster cluster;
  private final Terminal owner;
  private final Map<String, String> pushKey;

  RecipesIT(SharedCluster cluster, @TempDir Path work) throws Exception {
    kafka = cluster.kafka();
    this.cluster = cluster;
    Workplace administrator = new Workplace(work, cluster.client().environment());
    administrator.run(List.of("sealift account create images > owner.login"));
    administrator.run(PageCommands.of(FROM_CI, "Prepare the runner"));
    owner = new Terminal(work, administrator.withLogin(work.resolve("owner.login")).environment());
    pushKey = administrator.withLogin(work.resolve("ci.login")).environment();
    owner.here(
        "image",
        "import",
        DiskImages.write(work.resolve("first.raw"), 2, 1).toString(),
        "--name",
        "web",
        "--region",
        "north");
    owner.here("image", "copy", "web", "--to", "south", "--wait");
    owner.here("image", "replicate", "web", "--to", "south,west", "--keep", "3");
  }

  @BeforeEach
  void needsQemuImg() {
    assumeInstalled("qemu-img");
  }

  private static void assumeInstalled(String program) {
    requirePrograms(program);
  }

  private static JsonNode yaml(String section) throws IOException {
    return new YAMLMapper().readTree(String.join("\n", PageCommands.of(FROM_CI, section)));
  }

  /** Writes the user's own build, and returns the disk that it makes. */
  private static Path ownBuild(Path directory, long seed) throws IOException {
    Path script =
        Files.writeString(
            directory.resolve("build-image"),
            "qemu-img convert -f raw -O qcow2 built.raw \"$1\"\n");
    Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
    return DiskImages.write(directory.resolve("built.raw"), 2, seed);
  }

  /** Creates a key as GitLab delivers it: open to all users, and without its last line end. */
  private static Path signingKey(Path directory) throws IOException {
    new Workplace(directory, Map.of())
        .run("ssh-keygen -q -t ed25519 -N '' -f key; truncate -s -1 key; chmod 666 key");
    return directory.resolve("key");
  }

  private void assertSigned(Path directory) throws IOException {
    new Workplace(directory, pushKey).run("sealift image export web -o signed.raw --trust key.pub");
  }

  @Test
  void theStepsForGitHubReleaseAVersion(@TempDir Path directory) throws IOException {
    Path disk = ownBuild(directory, 2);
    Map<String, String> secrets = new HashMap<>(pushKey);
    secrets.put("SIGNING_KEY", Files.readString(signingKey(directory)));

    for (JsonNode step : yaml("GitHub Actions").requiredAt("/jobs/image/steps")) {
      Workplace runner = new Workplace(directory, Map.of("GITHUB_SHA", "a".repeat(40)));
      for (Map.Entry<String, JsonNode> variable : step.path("env").properties()) {
        runner =
            runner.with(
                variable.getKey(),
                EXPRESSION
                    .matcher(variable.getValue().asText())
                    .replaceAll(name -> Objects.requireNonNull(secrets.get(name.group(1)))));
      }
      runner.run("#!/bin/bash\n" + step.path("run").asText());
    }

    owner.assertExportIsSame("web", "west", disk);
    assertSigned(directory);
  }

  @Test
  void theScriptForGitLabReleasesAVersion(@TempDir Path directory) throws IOException {
    Path disk = ownBuild(directory, 3);

    new Workplace(directory, pushKey)
        .with("CI_COMMIT_SHA", "b".repeat(40))
        .with("SIGNING_KEY", signingKey(directory).toString())
        .run(
            yaml("GitLab")
                .requiredAt("/image-web/script")
                .valueStream()
                .map(JsonNode::asText)
                .toList());

    owner.assertExportIsSame("web", "west", disk);
    assertSigned(directory);
  }

  @Test
  void aBuildWithPackerReleasesAVersion(@TempDir Path directory) throws IOException {
    assumePackerBuildsWithQemu(directory);
    assumeInstalled("qemu-system-x86_64");
    ByteBuffer bootable =
        ByteBuffer.allocate(1 << 20)
            .put(HexFormat.of().parseHex(POWER_OFF))
            .putShort(510, (short) 0x55aa);
    Path disk = Files.write(directory.resolve("base.raw"), bootable.array());
    Files.copy(Path.of("src/test/resources/packer/qemu.pkr.hcl"), directory.resolve("a.pkr.hcl"));
    Files.write(directory.resolve("build.pkr.hcl"), PageCommands.of(FROM_CI, "Packer"));

    new Workplace(directory, pushKey)
        .with("CHECKPOINT_DISABLE", "1")
        // This guest has no SSH server, so the provisioner is only validated.
        .run(
            List.of(
                "packer validate .",
                "sed -i '/provisioner/,/}/d' build.pkr.hcl",
                "packer build ."));

    owner.assertExportIsSame("web", "west", disk);
  }

  /** Newer versions of Packer need a plugin for this builder. */
  private static void assumePackerBuildsWithQemu(Path work) throws IOException {
    assumeInstalled("packer");
    Path probe = Files.createDirectories(work.resolve("probe")).resolve("a.pkr.hcl");
    Files.writeString(probe, "source \"qemu\" \"a\" {}\nbuild { sources = [\"qemu.a\"] }\n");
    String isUnknown =
        "CHECKPOINT_DISABLE=1 packer validate \"$0\" 2>&1 | grep -q 'Unknown source'";
    requireSoftware(
        Shell.exitCode("sh", "-c", isUnknown, probe.toString()) != 0,
        "Packer's builder qemu is not installed");
  }

  @Test
  void aUserSubmitsAndFollowsACopyWithKafkasTools(@TempDir Path directory) throws Exception {
    ClusterClient client = cluster.client();
    Workplace user = kafka.tools(directory, client.environment());
    Path disk = DiskImages.write(directory.resolve("nightly.raw"), 2, 9);
    String image = client.importImage("north", "nightly", disk);
    Files.writeString(
        directory.resolve("request.json"),
        PageCommands.find(
            "reference/kafka.md",
            "\"requestToken\": \"nightly",
            "\"m-1",
            "\"" + image,
            "key-9",
            client.createKey("west")));

    user.run(atBroker("reference/kafka.md", "request sign --with-key"));

    follow(
        user,
        atBroker("reference/kafka.md", "--topic sealift.job-events"),
        "io.sealift.job.succeeded.*nightly-");
    new Terminal(directory, client.environment()).assertExportIsSame("web", "west", disk);
  }

  @Test
  void kafkasToolsShowTheCausesOfAlerts(@TempDir Path directory) throws Exception {
    Workplace operator = kafka.tools(directory, Map.of());
    try (var producer =
        new KafkaProducer<String, byte[]>(kafka.clientOf(Principals.PRODUCER).producer())) {
      producer
          .send(new ProducerRecord<>(Topics.DEFAULT.copyRequests(), "unsigned", new byte[] {'x'}))
          .get();
    }

    follow(
        operator,
        atBroker(ALERTS, "--topic sealift.dead-letters"),
        "sealift-topic:sealift.copy-requests");
    assertThat(operator.run(atBroker(ALERTS, "kafka-topics.sh"))).doesNotContain("Partition:");
    assertThat(operator.run(atBroker(ALERTS, "kafka-share-groups.sh").replace("REGION", "south")))
        .contains("LAG", "sealift.copy-tasks.south");
  }

  @Test
  void curlAndOpensslShowTheCausesOfAlerts(@TempDir Path directory) throws IOException {
    assumeInstalled("curl");
    assumeInstalled("openssl");
    Workplace operator = new Workplace(directory, Map.of());
    Files.copy(kafka.authorities().orElseThrow(), directory.resolve("ca.pem"));

    for (URI role : List.of(cluster.client().settings().endpoint(), cluster.management("north"))) {
      assertThat(operator.run(PageCommands.find(ALERTS, "curl ", "HOST:PORT", role.getAuthority())))
          .contains("ready");
    }
    // The broker shows its certificate, and then refuses a client that has none.
    assertThat(operator.run("set +o pipefail; " + atBroker(ALERTS, "s_client")))
        .contains("broker-1", "notAfter=");
  }

  private String atBroker(String page, String part) throws IOException {
    return PageCommands.find(page, part, "HOST:PORT", kafka.bootstrapServers());
  }

  /** Runs a consumer until its output contains the pattern. */
  private static void follow(Workplace place, String command, String pattern) throws IOException {
    try (SealiftProcess consumer = place.start(command)) {
      Awaitility.await()
          .atMost(ClusterClient.TIMEOUT)
          .until(
              () -> !consumer.isAlive() || Pattern.compile(pattern).matcher(consumer.out()).find());
      assertThat(consumer.out()).as(consumer.err()).containsPattern(pattern);
    }
  }
}
