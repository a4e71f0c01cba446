package io.sealift.system.simulation.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.model.KeyId;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.KeyApi;
import io.sealift.protocol.api.VersionApi;
import io.sealift.runtime.json.StrictJson;
import io.sealift.system.simulation.SimulatedCluster;
import io.sealift.system.simulation.SimulatedImages;
import io.sealift.system.simulation.office.SimulatedHeadOffice;
import io.sealift.system.simulation.recovery.Operator;
import io.sealift.system.simulation.site.SimulatedSite;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** A head office and two joined branches. A rule has brought {@code web:1} to all three. */
abstract class JoinedClusterScenario {
  static final Duration TIMEOUT = Duration.ofMinutes(10);
  static final ImageNameId WEB = new ImageNameId(Account.FIRST_ADMINISTRATOR, "web");

  final SimulatedCluster cluster = new SimulatedCluster(1, "north");
  final SimulatedHeadOffice office = cluster.office();
  final Operator operator = new Operator(cluster);
  private final SimulatedImages images = new SimulatedImages(cluster);

  @BeforeEach
  void start() throws Exception {
    prepare(north());
    cluster.start();
    operator.createRecoveryKey();
    for (String name : List.of("shop", "depot")) {
      SimulatedSite branch = cluster.addSite(name);
      prepare(branch);
      operator.addRegion(branch);
    }
    importBuild(1);
    replicate(Map.of("allRegions", true));
    awaitEverywhere(1);
  }

  /** Changes a site before its first start. */
  void prepare(SimulatedSite site) {}

  @AfterEach
  void stop() {
    cluster.close();
  }

  SimulatedSite north() {
    return cluster.site("north");
  }

  SimulatedSite shop() {
    return cluster.site("shop");
  }

  void replicate(Map<String, Object> options) throws Exception {
    Map<String, Object> fields = new TreeMap<>(options);
    fields.put("name", WEB.name());
    office.call(
        VersionApi.REPLICATE_NAME,
        StrictJson.mapper().convertValue(fields, VersionApi.RuleChange.class));
  }

  KeyId createKey(SimulatedSite site) throws Exception {
    KeyId key =
        office
            .call(
                KeyApi.CREATE_KEY,
                new KeyApi.NewKey(
                    site.region().value(), Optional.empty(), Optional.empty(), Optional.empty()))
            .keyId()
            .orElseThrow();
    cluster.await("the key exists", () -> office.state().key(key).isPresent(), TIMEOUT);
    return key;
  }

  static byte[] disk(int build) {
    byte[] disk = new byte[600 << 10];
    new SplittableRandom(build).nextBytes(disk);
    return disk;
  }

  /** Imports a build at the head office, and expects it to become the version of that number. */
  void importBuild(int build) throws Exception {
    images.importDisk(WEB.name(), north().region(), disk(build));
    awaitAt(north(), build);
  }

  List<Image> availableAt(SimulatedSite site) {
    return office.state().all(Image.class, Image.KIND).stream()
        .filter(image ->
            image.region().equals(site.region()) && image.status() == ImageStatus.AVAILABLE)
        .toList();
  }

  Optional<Image> availableAt(SimulatedSite site, int version) {
    return availableAt(site).stream()
        .filter(image -> image.version().number() == version)
        .findAny();
  }

  /** Waits for the version, and compares the site's stored disk with the build of that number. */
  void awaitAt(SimulatedSite site, int version) throws IOException {
    cluster.await(
        "%s has web:%d".formatted(site, version),
        () -> availableAt(site, version).isPresent(),
        TIMEOUT);
    assertThat(
            Arrays.mismatch(
                images.readDisk(site.region(), availableAt(site, version).orElseThrow().imageId()),
                disk(version)))
        .isEqualTo(-1);
  }

  void awaitEverywhere(int version) throws IOException {
    for (SimulatedSite site : cluster.sites()) {
      awaitAt(site, version);
    }
  }

  void awaitProblem(String text) {
    cluster.await(
        "a problem says " + text,
        () -> office.isReady() && office.problems().toString().contains(text),
        TIMEOUT);
  }

  void awaitNoProblem() {
    cluster.await(
        "all problems have ended", () -> office.isReady() && office.problems().isEmpty(), TIMEOUT);
  }
}
