package io.sealift.system.attack;

import static io.sealift.testing.Prerequisites.assumeMachine;

import io.sealift.client.ClientSettings;
import io.sealift.client.ClusterFinder;
import io.sealift.system.process.SealiftProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Attacks a cluster over every interface that it has. {@code -Dsealift.attack.dir=DIR} names the
 * directory of {@code sealift up}; {@code -Dsealift.attack.endpoint=URL} any other cluster. Without
 * them, the test starts a cluster.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AttackIT {
  private static final Map<String, String> PROPERTIES =
      Map.of(
          "sealift.attack.endpoint", ClientSettings.ENDPOINT,
          "sealift.attack.key-id", ClientSettings.ACCESS_KEY_ID,
          "sealift.attack.key-secret", ClientSettings.ACCESS_KEY_SECRET,
          "sealift.attack.ca", ClientSettings.AUTHORITIES);

  private final List<Tally> tallies = new ArrayList<>();
  private final List<SealiftProcess> ownCluster = new ArrayList<>();
  private Path work;
  private Optional<Path> directory = Optional.empty();
  private Optional<Scene> made = Optional.empty();

  /** Attacks of one kind. */
  @FunctionalInterface
  interface Attacks {
    void run(Tally tally) throws Exception;
  }

  /** A kind of attack; without attacks where the cluster's files or Kafka cannot be reached. */
  record Kind(String name, Optional<Attacks> attacks) {
    Kind(String name, Attacks attacks) {
      this(name, Optional.of(attacks));
    }

    @Override
    public String toString() {
      return name;
    }
  }

  private static Optional<Path> path(String property) {
    return Optional.ofNullable(System.getProperty(property)).map(Path::of);
  }

  @BeforeAll
  void start(@TempDir Path given) throws Exception {
    work = given;
    Map<String, String> environment = new HashMap<>();
    PROPERTIES.forEach((property, variable) -> {
      String value = System.getProperty(property, "");
      if (!value.isEmpty()) {
        environment.put(variable, value);
      }
    });
    directory = path("sealift.attack.dir");
    if (environment.isEmpty() && directory.isEmpty()) {

      Path own = work.resolve("cluster");
      List<String> arguments =
          List.of("up", "--dir", own.toString(), "--regions", "north,south", "--json");
      ownCluster.add(SealiftProcess.start(work, Map.of(), arguments));
      ownCluster.get(0).awaitLine(SealiftProcess.READY);
      directory = Optional.of(own);
    }
    Path files = Files.createDirectory(work.resolve("files"));
    ClientSettings settings =
        new ClusterFinder(environment).find(directory, Optional.empty()).settings();
    made = Optional.of(new Scene(settings, files));
  }

  private Stream<Kind> kinds() {
    Scene scene = made.orElseThrow();
    Optional<Path> local = directory.filter(d -> Files.isDirectory(d.resolve("regions")));
    Optional<Path> kafka =
        path("sealift.attack.kafka")
            .or(() -> directory.map(d -> d.resolve("kafka.properties")))
            .filter(Files::isRegularFile);
    AccountAttacks accounts = new AccountAttacks(scene);
    ScopeAttacks scopes = new ScopeAttacks(scene);
    QuotaAttacks quotas = new QuotaAttacks(scene);
    NameAttacks names = new NameAttacks(scene);
    RequestAttacks requests = new RequestAttacks(scene);
    TicketAttacks tickets = new TicketAttacks(scene);
    ProofAttacks proofs = new ProofAttacks(scene);
    RightsAttacks rights = new RightsAttacks(scene);
    FileAttacks files = new FileAttacks(scene, work.resolve("files"));
    return Stream.of(
        new Kind("another account over REST", accounts::overRest),
        new Kind("another account over RPC", accounts::overRpc),
        new Kind("more than the role allows", accounts::aboveTheirRole),
        new Kind("every action with pull, push and seed keys", scopes::byEveryAction),
        new Kind("a key for another region or image", scopes::outsideTheScope),
        new Kind("passphrases of disks", new DiskKeyAttacks(scene)::onPassphrases),
        new Kind("an expired access key", scopes::afterTheExpiry),
        new Kind("notes of a shared image", accounts::byAShare),
        new Kind("versions of another account", names::onVersions),
        new Kind("an image planted under a name", names::byAPlantedImage),
        new Kind("text that steers a terminal", accounts::byText),
        new Kind("forged and repeated signatures", requests::bySignature),
        new Kind("forged tokens", requests::byToken),
        new Kind("stolen sessions of the console", requests::bySession),
        new Kind("requests that hide another", requests::byFraming),
        new Kind("half requests", requests::byHalfRequests),
        new Kind("forged and stolen tickets", tickets::byDownload),
        new Kind("forged and replayed proofs of hosts", proofs::byForgedProofs),
        new Kind("hosts beyond their rights", proofs::beyondTheirRights),
        new Kind("uploads", tickets::byUpload),
        new Kind("an import beyond the quota", quotas::byAHugeImport),
        new Kind("jobs and usage of other accounts", quotas::asAnAdministrator),
        new Kind("an administrator's hidden look", local.map(dir -> quotas::withoutARecord)),
        new Kind("the socket of the image server", new NbdAttacks(scene, work)::run),
        new Kind("sealed segments", tickets::byBlockPort),
        new Kind("a share that was taken back", rights::afterAShare),
        new Kind("reads after a share has ended", rights::afterASharedRead),
        new Kind("a disabled access key", rights::afterADisabledKey),
        new Kind("a deleted image", rights::afterADeletion),
        new Kind("hostile disk files", files::byDiskFiles),
        new Kind("an altered block", local.map(dir -> tally -> files.byAnAlteredBlock(tally, dir))),
        new Kind(
            "uploads that fill a store",
            local.map(dir -> tally -> tickets.byRepeatedUploads(tally, dir))),
        new Kind("the audit log", local.map(dir -> accounts::onTheAuditLog)),
        new Kind(
            "other users of the machine",
            local.map(dir -> tally -> files.byOtherUsers(tally, dir))),
        new Kind(
            "strangers at Kafka",
            kafka.map(file -> tally -> KafkaAttacks.of(scene, file).byStrangers(tally))),
        new Kind(
            "forged records",
            kafka.map(file -> tally -> KafkaAttacks.of(scene, file).byRecords(tally))));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("kinds")
  void everyAttackFails(Kind kind) throws Exception {
    assumeMachine(
        kind.attacks().isPresent(), "needs -Dsealift.attack.dir or -Dsealift.attack.kafka");
    Tally tally = new Tally(kind.name());
    tallies.add(tally);
    kind.attacks().orElseThrow().run(tally);
    tally.assertAllFailed();
  }

  @AfterAll
  void end() throws Exception {
    tallies.forEach(System.out::println);
    int attempts = tallies.stream().mapToInt(Tally::attempts).sum();
    int successes = tallies.stream().mapToInt(Tally::successes).sum();
    System.out.printf("attacks: %d attempts, %d successes%n", attempts, successes);
    try {
      if (made.isPresent()) {
        made.get().remove();
      }
    } finally {
      ownCluster.forEach(SealiftProcess::close);
    }
  }
}
