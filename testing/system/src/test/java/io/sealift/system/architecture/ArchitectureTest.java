package io.sealift.system.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.conditions.ArchConditions.callMethod;
import static com.tngtech.archunit.lang.conditions.ArchConditions.never;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchRule;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.URL;
import java.net.http.HttpClient;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The rules of ARCHITECTURE.md's modules, on all classes of all modules. */
@Tag("gate")
class ArchitectureTest {
  static final JavaClasses ALL =
      new ClassFileImporter()
          .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
          // The coordinator's contract suites come as an archive beside its classes.
          .withImportOption(location -> !location.contains("-tests.jar"))
          .withImportOption(location -> !location.contains("io/sealift/testing/"))
          .importPackages("io.sealift");

  private static final List<String> MODULES =
      List.of("common", "coordinator", "region-agent", "cli", "app", "testing/benchmarks");

  /** These packages use no clock, random numbers, threads, input or output. */
  private static final String[] PURE = {
    "io.sealift.model",
    "io.sealift.coordinator.decision..",
    "io.sealift.coordinator.policy..",
    "io.sealift.coordinator.state..",
    "io.sealift.client.layout.."
  };

  private static final String[] COMMON =
      Stream.of(Path.of("../../common/src/main/java/io/sealift").toFile().list())
          .map("io.sealift.%s.."::formatted)
          .toArray(String[]::new);

  /** The groups of the module {@code common}, the lowest first. */
  private static final List<String> LAYERS =
      List.of("model", "runtime", "security", "protocol", "net", "blocks", "operations");

  private static final String[] TALK_TO_KAFKA = {
    "io.sealift.net.kafka..",
    "io.sealift.coordinator.backup..",
    "io.sealift.coordinator.engine..",
    "io.sealift.coordinator.progress..",
    "io.sealift.coordinator.access..",
    "io.sealift.coordinator.request..",
    "io.sealift.coordinator.site..",
    "io.sealift.agent.intake..",
    "io.sealift.agent.site..",
    "io.sealift.app.broker.."
  };

  @Test
  void theRulesSeeTheClassesOfAllModules() {
    assertThat(ALL.stream().map(JavaClass::getPackageName))
        .anyMatch(name -> name.startsWith("io.sealift.model"))
        .anyMatch(name -> name.startsWith("io.sealift.coordinator"))
        .anyMatch(name -> name.startsWith("io.sealift.app.broker"))
        .noneMatch(name -> name.startsWith("io.sealift.system"));
  }

  /** A scan may allocate nothing, so {@code DecisionCostTest} would not see it. */
  @Test
  void onlyRareDecisionsVisitAllEntitiesOfAKind() {
    Set<String> scans =
        Set.of(
            "EntityLookup.all",
            "EntityLookup.entities",
            "ClusterState.all",
            "ClusterState.entities",
            "OpenWorkIndex.openTargets");
    assertThat(
            ALL.stream()
                .filter(type ->
                    type.getPackageName().matches("io.sealift.coordinator.(decision|policy).*"))
                .flatMap(type -> type.getMethodCallsFromSelf().stream())
                .filter(call ->
                    scans.contains(call.getTargetOwner().getSimpleName() + "." + call.getName()))
                .map(call ->
                    call.getOriginOwner().getSimpleName() + "." + call.getOrigin().getName()))
        .containsOnly(
            "AccessKeyRecords.jobs", // Jobs, when an access key is disabled.
            "AccessKeyRecords.mismatchReports", // These reports, when an access key ends.
            "AccessKeyRecords.versions", // One account's versions, when its key is changed.
            // Accounts, until it finds an administrator.
            "AccountCommandValidator.hasAdministratorAfter",
            "ConsequenceDecider.prepare", // Absent regions, when a rule or a region is changed.
            "EngineClock.resume", // Tasks, once at a takeover.
            "HostSilenceDetector.check", // The hosts' reports, once a minute.
            "JoinedMachineAccessKeys.accounts", // Accounts, when a region is replaced or removed.
            "KeyDirectiveFactory.all", // Keys, once at a takeover.
            "KeyDirectiveFactory.changed", // Regions, at each step of a restore.
            "SuspendedRightsDecider.requireKnownRights", // The shares, once for each confirmation.
            "JournalLossDetector.suspend", // Everything, once for each loss.
            "LostRevocationRestorer.disable", // Accounts, for a key that a restore has lost.
            "VersionNumbering.hasReadAll", // Regions, for a new version after a restore.
            "VersionNumbering.hasUnreadSnapshots", // The same.
            "RegionDecider.matching", // Tasks and others, when a region is removed.
            // Open copies, only for a head office with a send limit.
            "TaskDispatcher.sharesUplinkWithRelay",
            "StoreAssignmentDecider.accept"); // Regions, once for each new one.
  }

  /** Jackson returns null for the text {@code null}, and NullAway does not know that. */
  @Test
  void jsonIsReadByMethodsThatRefuseNull() {
    assertThat(
            ALL.stream()
                .flatMap(type -> type.getMethodCallsFromSelf().stream())
                .filter(call -> Set.of("readValue", "treeToValue").contains(call.getName()))
                .map(call -> call.getOriginOwner())
                .filter(type -> !type.getPackageName().startsWith("io.sealift.benchmark"))
                .map(JavaClass::getSimpleName))
        .containsOnly(
            "StrictJson",
            "JsonRequestParser", // This one and the next two require an object first.
            "JsonMessageCodec",
            "ManifestCodec",
            "KeyFilter", // This one and the next ones check for null.
            "RpcParameters",
            "ForwardCompatibleJson",
            "SealedBackup");
  }

  @Test
  void coordinatorAndRegionAgentDoNotKnowEachOther() {
    holds(
        noClasses()
            .that()
            .resideInAPackage("io.sealift.coordinator..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.sealift.agent.."));
    holds(
        noClasses()
            .that()
            .resideInAPackage("io.sealift.agent..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.sealift.coordinator.."));
  }

  /** Only the commands that act as an agent may know it. */
  @Test
  void setupAndRestoreDoNotReachIntoTheAgent() {
    holds(
        noClasses()
            .that()
            .resideInAPackage("io.sealift.app..")
            .and()
            .resideOutsideOfPackages(
                "io.sealift.app.doctor",
                "io.sealift.app.run",
                "io.sealift.app.trial",
                "io.sealift.app.layout")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.sealift.agent.."));
  }

  /** Reads the sources, because the benchmarks are not on the class path. */
  @Test
  void noTwoClassesShareAName() throws IOException {
    List<String> names = new ArrayList<>();
    for (String module : MODULES) {
      try (Stream<Path> files = Files.walk(Path.of("../..", module, "src/main/java"))) {
        files
            .map(file -> String.valueOf(file.getFileName()))
            .filter(name -> name.matches("[A-Z].*\\.java"))
            .forEach(names::add);
      }
    }

    assertThat(names.stream().filter(name -> Collections.frequency(names, name) > 1)).isEmpty();
  }

  /** The compiler copies constants, so the coordinator may still use the size of a page. */
  @Test
  void theCoordinatorTouchesNoDisk() {
    holds(
        noClasses()
            .that()
            .resideInAPackage("io.sealift.coordinator..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                "io.sealift.blocks.disk..",
                "io.sealift.security.cipher..",
                "io.sealift.blocks.transfer..",
                "io.sealift.blocks.patch.."));
  }

  @Test
  void commonKnowsNoRole() {
    holds(
        noClasses()
            .that()
            .resideInAnyPackage(COMMON)
            .should()
            .dependOnClassesThat(
                resideInAPackage("io.sealift..")
                    .and(resideInAnyPackage(COMMON).negate().as("outside common"))));
  }

  @Test
  void theGroupsOfCommonAreLayers() {
    List<String> layers = LAYERS.stream().map("io.sealift.%s.."::formatted).toList();
    assertThat(layers).containsExactlyInAnyOrder(COMMON);

    for (int index = 0; index < layers.size() - 1; index++) {
      holds(
          noClasses()
              .that()
              .resideInAPackage(layers.get(index))
              .should()
              .dependOnClassesThat()
              .resideInAnyPackage(layers.subList(index + 1, layers.size()).toArray(String[]::new)));
    }
  }

  @Test
  void inCommonOnlyTheLimitsOfConnectionsKnowVertx() {
    holds(
        noClasses()
            .that()
            .resideInAnyPackage(COMMON)
            .and()
            .resideOutsideOfPackage("io.sealift.net.server..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.vertx.."));
  }

  @Test
  void theCoreDoesNotKnowTheAlibabaInterface() {
    holds(
        noClasses()
            .that()
            .resideOutsideOfPackages(
                "io.sealift.coordinator.alibaba..",
                // The server that serves all interfaces.
                "io.sealift.coordinator.api")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.sealift.coordinator.alibaba.."));
  }

  @Test
  void bouncyCastleStaysWhereKeysAre() {
    holds(
        noClasses()
            .that()
            .resideOutsideOfPackages(
                "io.sealift.security.cipher..",
                "io.sealift.security.signature..",
                "io.sealift.security.authority..",
                "io.sealift.security.tls..",
                "io.sealift.protocol.publisher..",
                "io.sealift.agent.envelope..",
                "io.sealift.agent.grant..",
                "io.sealift.agent.kms..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.bouncycastle.."));
  }

  @Test
  void ciphersAndMacsStayWhereKeysAre() {
    holds(
        noClasses()
            .that()
            .resideOutsideOfPackages(
                "io.sealift.security.cipher..",
                "io.sealift.security.signature..",
                "io.sealift.agent.envelope..",
                "io.sealift.agent.grant..",
                "io.sealift.agent.kms..",
                "io.sealift.coordinator.account..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("javax.crypto", "javax.crypto.spec"));
  }

  @Test
  void onlyPackagesThatTalkToKafkaKnowItsClients() {
    holds(
        noClasses()
            .that()
            .resideOutsideOfPackages(TALK_TO_KAFKA)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("org.apache.kafka..", "kafka.."));
  }

  @Test
  void nettyStaysWhereBytesOnTheWireAreCountedAndFramed() {
    holds(
        noClasses()
            .that()
            .resideOutsideOfPackages(
                "io.sealift.agent.server..",
                "io.sealift.coordinator.api.framing..",
                "io.sealift.coordinator.tunnel..",
                "io.sealift.net.server..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.netty.."));
  }

  @Test
  void onlyTheHttpAdapterUsesOkHttp() {
    holds(
        noClasses()
            .that()
            .resideOutsideOfPackage("io.sealift.net.http")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("okhttp3..", "okio..", "kotlin.."));
  }

  @Test
  void onlyTheBucketStoreUsesTheAwsSdk() {
    holds(
        noClasses()
            .that()
            .resideOutsideOfPackage("io.sealift.agent.store.s3")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("software.amazon.."));
  }

  @Test
  void onlyTheFileStoreKnowsThePathsOfAStore() {
    // The agent's own package chooses the store.
    String[] users = {
      "io.sealift.agent", "io.sealift.agent.config", "io.sealift.agent.store.file.."
    };
    holds(
        noClasses()
            .that()
            .resideInAPackage("io.sealift.agent..")
            .and()
            .resideOutsideOfPackages(users)
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.sealift.agent.store.file.."));
    holds(
        noClasses()
            .that()
            .resideInAPackage("io.sealift.agent..")
            .and()
            .resideOutsideOfPackages(
                "io.sealift.agent.store.file..",
                "io.sealift.agent.kms.local..",
                "io.sealift.agent.site..")
            .and()
            // The transfer cache is on the agent's own disk, with each kind of store.
            .doNotHaveSimpleName("TransferCache")
            .should()
            .callMethod(Path.class, "resolve", String.class)
            .orShould()
            .callMethod(Path.class, "resolve", Path.class));
  }

  @Test
  void purePackagesTakeTimeAndChanceAsParameters() {
    holds(
        classes()
            .that()
            .resideInAnyPackage(PURE)
            // The one that draws; everything else is given its interface.
            .and()
            .doNotHaveFullyQualifiedName("io.sealift.model.RandomIdSource")
            .should(
                never(
                    callMethod(Instant.class, "now")
                        .or(callMethod(System.class, "currentTimeMillis"))
                        .or(callMethod(System.class, "nanoTime"))
                        .or(callMethod(Clock.class, "systemUTC")))));
    holds(
        noClasses()
            .that()
            .resideInAnyPackage(PURE)
            .and()
            .doNotHaveFullyQualifiedName("io.sealift.model.RandomIdSource")
            .should()
            .dependOnClassesThat()
            .haveNameMatching(
                "java\\.util\\.(Random|random\\..*|concurrent\\..*)|java\\.security\\.SecureRandom|java\\.lang\\.Thread|java\\.util\\.Timer|io\\.sealift\\.runtime\\.schedule\\.(RetryLoop|Worker)"));
  }

  @Test
  void purePackagesDoNoInputOrOutput() {
    holds(
        noClasses()
            .that()
            .resideInAnyPackage(PURE)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                "org.apache.kafka..",
                "io.vertx..",
                "io.micrometer..",
                "org.slf4j..",
                "java.io..",
                "java.net..",
                "java.nio.channels..",
                "java.nio.file..")
            .because("they decide; others act"));
  }

  @Test
  void nothingNeedsAHostNameOrAListOfMounts() {
    holds(
        classes()
            .should(
                never(
                    callMethod(Files.class, "getFileStore", Path.class)
                        .or(callMethod(InetAddress.class, "getLocalHost"))))
            .because("a chroot or a container may lack both"));
  }

  @Test
  void nothingUsesVirtualThreads() {
    assertThat(
            ALL.stream()
                .flatMap(type -> type.getAccessesFromSelf().stream())
                .filter(use -> use.getName().matches("(?i)ofVirtual|.*virtual_?thread.*"))
                .map(use -> use.getDescription()))
        .as("EffectiveUser would change the user of the carrier; see docs/dev/design/security.md")
        .isEmpty();
  }

  @Test
  void onlyTheDialerOpensConnections() {
    holds(
        classes()
            .that()
            .resideOutsideOfPackages("io.sealift.net.dial", "io.sealift.benchmark..")
            .should(
                never(
                    callMethod(HttpClient.class, "newBuilder")
                        .or(callMethod(HttpClient.class, "newHttpClient"))
                        .or(callMethod(URL.class, "openConnection"))
                        .or(callMethod(Socket.class, "connect", SocketAddress.class, int.class))
                        .or(callMethod(SocketChannel.class, "open"))))
            .because("they try only the first address of a name"));
  }

  @Test
  void noPackagesFormACycle() {
    holds(slices().matching("io.sealift.(**)").should().beFreeOfCycles());
  }

  /** Counts each package together with its subpackages. */
  @Test
  void theTopLevelPackagesOfTheCoordinatorFormNoCycle() {
    holds(slices().matching("io.sealift.coordinator.(*)..").should().beFreeOfCycles());
  }

  @Test
  void theClientKnowsNeitherCommandsNorTheTerminal() {
    holds(
        noClasses()
            .that()
            .resideInAPackage("io.sealift.client..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.sealift.cli..", "picocli.."));
  }

  @Test
  void theCommandLineKnowsNoServerAndNoKafka() {
    holds(
        noClasses()
            .that()
            .resideInAnyPackage("io.sealift.cli..", "io.sealift.client..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                "io.sealift.coordinator..",
                "io.sealift.agent..",
                "io.sealift.app..",
                "org.apache.kafka..",
                "kafka.."));
  }

  /** A field that is read by its name still compiles after the coordinator has renamed it. */
  @Test
  void onlyTheCodecOfTheCommandLineSeesRawJson() {
    holds(
        noClasses()
            .that()
            .resideInAnyPackage("io.sealift.cli..", "io.sealift.client..", "io.sealift.app..")
            .and()
            // Only the build runs it. It edits Maven's file, and must keep all other fields.
            .doNotHaveSimpleName("BillOfMaterials")
            .and()
            // The last two write the options of qemu-img, and read nothing.
            .haveNameNotMatching(
                ".*\\.(ApiJson|ClientStateFileCodec|OriginalJsonByRecord|QemuImg|Qcow2FileWriter)")
            .should()
            .dependOnClassesThat()
            .areAssignableTo(JsonNode.class));
  }

  private static void holds(ArchRule rule) {
    rule.allowEmptyShould(true).check(ALL);
  }
}
