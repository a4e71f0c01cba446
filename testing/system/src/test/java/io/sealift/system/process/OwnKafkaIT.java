package io.sealift.system.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.runtime.json.StrictJson;
import io.sealift.system.cluster.ClusterClient;
import io.sealift.system.cluster.TopicRecords;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Sealift as a tenant of an unchanged Apache Kafka, as in the guide "Using your own Kafka". */
class OwnKafkaIT {
  /**
   * The oldest supported release. It lacks the optional setting {@code
   * max.decompressed.message.bytes}.
   */
  private static final String OLDEST = "4.2.0";

  private static final String INIT = "--admin-config kafka-admin.properties";

  /** The script starts 26 of Kafka's tools, and each JVM needs over 7 s on a busy machine. */
  private static final Duration SCRIPT_TIMEOUT = Duration.ofMinutes(10);

  @TempDir private Path work;

  static List<String> releases() {
    return List.of(OLDEST, PlainKafka.NEWEST);
  }

  @ParameterizedTest
  @MethodSource("releases")
  void aTenantFollowsTheGuideAndACopySurvivesTheBrokersRestart(String version) throws Exception {
    try (PlainKafka kafka = new PlainKafka(work.resolve("kafka"), version, "", "tenant");
        Admin admin = kafka.admin();
        TenantInstallation sealift =
            new TenantInstallation(work.resolve("sealift"), kafka, "images.", "tenant")) {
      admin
          .createAcls(
              Stream.of(ResourceType.TOPIC, ResourceType.GROUP, ResourceType.TRANSACTIONAL_ID)
                  .map(type ->
                      acl(
                          "tenant",
                          new ResourcePattern(type, "images.", PatternType.PREFIXED),
                          AclOperation.ALL))
                  .toList())
          .all()
          .get();

      String output = sealift.run(sealift.initCommand(INIT));
      assertThat(output).contains("created topic images.journal", "may not manage ACLs");
      assertThat(output.contains("max.decompressed.message.bytes is not set"))
          .isEqualTo(version.equals(OLDEST));
      sealift.startCoordinator("tenant", "north,south");
      sealift.startAgent("north", sealift.scram("tenant"));
      sealift.startAgent("south", sealift.oauth("tenant"));
      sealift.awaitAgents(2);
      sealift.run(sealift.guideCopy());

      sealift.runLoggedIn("sealift region add east");
      sealift.startAgent("east", sealift.scram("tenant"));
      sealift.awaitAgents(3);
      String job =
          StrictJson.mapper()
              .readTree(
                  sealift.runLoggedIn(
                      "sealift image copy web -r north --to east --max-rate 512K --json"))
              .findPath("jobId")
              .asText();
      kafka.restart();
      sealift.awaitOutput("sealift job show " + job, "succeeded");
      sealift.runLoggedIn("sealift image export web -r east -o east.raw && cmp disk.raw east.raw");

      restoreFromBackup(sealift);
      sealift.run("sealift doctor --dir south --report south.txt || true");
      sealift.assertNoPasswordWasPrinted();
    }
  }

  private static void restoreFromBackup(TenantInstallation sealift) throws IOException {
    sealift.runLoggedIn("cp head/data/recovery.key . && sealift backup create");
    sealift.stop("head");
    sealift.run(
        "sealift restore head/data/backups/head-office --recovery-key recovery.key"
            + " --replace-journal --config head/coordinator.properties "
            + INIT);
    sealift.startCoordinator("tenant", "north,south");
    sealift.awaitOutput(
        "sealift confirm-restore --yes --enable all"
            + " && sealift image export web -r east -o restored.raw --force"
            + " && cmp disk.raw restored.raw && echo same",
        "same");
  }

  @Test
  void twoInstallationsShareABrokerAndLeaveAnotherTeamAlone() throws Exception {
    String[] users = {
      "images-head", "images-north", "images-south", "stage-head", "stage-north", "shop", "producer"
    };
    try (PlainKafka kafka = new PlainKafka(work.resolve("kafka"), OLDEST, "", users);
        Admin admin = kafka.admin();
        TenantInstallation production =
            new TenantInstallation(work.resolve("production"), kafka, "sealift.", "admin");
        TenantInstallation staging =
            new TenantInstallation(work.resolve("staging"), kafka, "sealift.staging.", "admin")) {
      addOtherTeam(admin);
      Set<Object> otherTeam = outsideSealift(admin);

      production.run(production.initCommand(INIT));
      Workplace kafkaTeam = KafkaTools.install(staging.directory(), Map.of());
      staging.run(staging.initCommand("--dry-run --prefix", "images-", "stage-"));
      kafkaTeam.run(
          "BROKERS=%s ADMIN_CONFIG=kafka-admin.properties sh sealift-kafka.sh"
              .formatted(kafka.address()),
          SCRIPT_TIMEOUT);
      assertThat(
              staging.run(
                  "sealift init kafka %s --prefix sealift.staging. --regions north --replication-factor 1"
                      .formatted(INIT)))
          .as("the script has created everything, and the roles keep their users")
          .startsWith("nothing was changed");

      production.startCoordinator("images-head", "north,south");
      production.startAgent("north", production.scram("images-north"));
      production.startAgent("south", production.scram("images-south"));
      staging.startCoordinator("stage-head", "north");
      staging.startAgent("north", staging.scram("stage-north"));
      production.awaitAgents(2);
      production.run(production.guideCopy());
      staging.awaitAgents(1);
      assertThat(staging.runLoggedIn("sealift image list --json")).doesNotContain("web");
      assertCannotRead(kafka, "stage-head", "sealift.journal");
      assertCannotRead(kafka, "images-head", "sealift.staging.journal");
      assertCannotRead(kafka, "images-north", "sealift.views.south");
      assertCannotRead(kafka, "producer", "sealift.job-events");

      aProducerReadsOnlyItsAccount(kafka, production);
      aMissingAclIsAProblemAndTheDoctorNamesIt(admin, staging);
      production.run("sealift init kafka %s --remove gone".formatted(INIT));
      assertThat(outsideSealift(admin)).isEqualTo(otherTeam);
      production.assertNoPasswordWasPrinted();
    }
  }

  private static void aProducerReadsOnlyItsAccount(PlainKafka kafka, TenantInstallation sealift)
      throws IOException {
    String advice =
        sealift.runLoggedIn("sealift account key-create administrator --kafka producer 2>&1");
    sealift.run(
        advice
            .replaceFirst("(?s).*(sealift init kafka[^\\n]*).*", "$1")
            .replace("FILE", "kafka-admin.properties")
            .replace("=USER", "=shop"));
    String login =
        kafka.login("shop").entrySet().stream()
            .map(setting -> setting + "\n")
            .collect(Collectors.joining());
    Files.writeString(
        sealift.directory().resolve("producer/java.properties"), login, StandardOpenOption.APPEND);
    sealift.runLoggedIn("sealift image import disk.raw --name db --region north");
    Path example = Path.of("../../docs/examples/CopyImage.java").toAbsolutePath();
    assertThat(
            sealift.run(
                "java -cp '%s/*' %s producer db north south"
                    .formatted(SealiftProcess.library(), example)))
        .contains("job.succeeded");
    assertCannotRead(kafka, "shop", "sealift.job-events");

    // Two instances with groups of their own both see all events.
    for (String instance : List.of("pod-a", "pod-b")) {
      try (var consumer =
          new KafkaConsumer<String, byte[]>(
              kafka.clientOf("shop").consumer("sealift.accounts.administrator.1-" + instance))) {
        consumer.subscribe(List.of("sealift.job-events.administrator"));
        assertThat(consumer.poll(ClusterClient.TIMEOUT)).isNotEmpty();
      }
    }
  }

  private static void aMissingAclIsAProblemAndTheDoctorNamesIt(
      Admin admin, TenantInstallation sealift) throws Exception {
    assertThat(
            sealift.run(
                "sealift doctor --dir north --json || true; sealift doctor --dir head --json ||"
                    + " true"))
        .contains("agent-north has the topics and ACLs", "coordinator has the topics and ACLs");
    var group =
        new ResourcePattern(
            ResourceType.GROUP, "sealift.staging.agents.north", PatternType.LITERAL);
    AclBinding read = acl("stage-north", group, AclOperation.READ);
    admin
        .deleteAcls(
            List.of(
                read.toFilter(), acl("stage-north", group, AclOperation.ALTER_CONFIGS).toFilter()))
        .all()
        .get();
    sealift.stop("north");
    sealift.startAgent("north", sealift.scram("stage-north"));

    sealift.awaitOutput("sealift status", "An agent of north cannot take tasks from Kafka");
    assertThat(sealift.run("sealift doctor --dir north --json || true"))
        .contains("lacks the ACL READ GROUP sealift.staging.agents.north");

    // The right to configure the group is optional.
    admin.createAcls(List.of(read)).all().get();
    sealift.runLoggedIn("sealift image import disk.raw --name web --region north");
  }

  private static void assertCannotRead(PlainKafka kafka, String user, String topic) {
    assertThatThrownBy(() -> TopicRecords.read(kafka.clientOf(user), topic))
        .isInstanceOf(TopicAuthorizationException.class);
  }

  /** Adds a team whose users have the names that Sealift gives its own roles. */
  private static void addOtherTeam(Admin admin) throws Exception {
    admin.createTopics(List.of(new NewTopic("billing", 1, (short) 1))).all().get();
    var billing = new ResourcePattern(ResourceType.TOPIC, "billing", PatternType.LITERAL);
    admin
        .createAcls(
            Stream.of("producer", "monitor", "agent-gone")
                .map(user -> acl(user, billing, AclOperation.WRITE))
                .toList())
        .all()
        .get();
    var user = new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, "agent-gone"));
    admin
        .alterClientQuotas(
            List.of(
                new ClientQuotaAlteration(
                    user, List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 5e6)))))
        .all()
        .get();
    Awaitility.await().atMost(ClusterClient.TIMEOUT).until(() -> outsideSealift(admin).size() == 5);
  }

  /** Returns the topics, ACLs and quotas that belong to no user or prefix of the installations. */
  private static Set<Object> outsideSealift(Admin admin) throws Exception {
    Set<Object> found = new HashSet<>();
    admin.listTopics().names().get().stream()
        .filter(topic -> !topic.startsWith("sealift."))
        .forEach(found::add);
    admin.describeAcls(AclBindingFilter.ANY).values().get().stream()
        .filter(acl ->
            !acl.pattern().name().startsWith("sealift.")
                || !acl.entry().principal().matches("User:(images-.*|stage-.*|shop)"))
        .forEach(found::add);
    admin.describeClientQuotas(ClientQuotaFilter.all()).entities().get().entrySet().stream()
        .filter(quota -> !quota.getKey().toString().matches(".*(images|stage)-(north|south).*"))
        .forEach(quota -> found.add(quota.toString()));
    return found;
  }

  private static AclBinding acl(String user, ResourcePattern resource, AclOperation operation) {
    return new AclBinding(
        resource, new AccessControlEntry("User:" + user, "*", operation, AclPermissionType.ALLOW));
  }
}
