package io.sealift.system.cluster;

import static io.sealift.system.harness.JvmCluster.NORTH;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.system.harness.JvmCluster;
import io.sealift.system.process.Terminal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A host with a {@code pull} key follows an image while its last version goes. */
class WithdrawnTemplatesIT {
  private final Path work;
  private final Path images;
  private final JvmCluster cluster;
  private final BranchHost host;

  WithdrawnTemplatesIT(@TempDir Path work) throws IOException {
    this.work = work;
    images = Files.createDirectory(work.resolve("images"));
    cluster = JvmCluster.open(work.resolve("cluster"));
    host =
        BranchHost.logIn(
            Files.createDirectory(work.resolve("host")),
            cluster.endpoint().toString(),
            ClusterClient.accessKey(
                cluster.run(
                    "account", "key-create", "administrator", "--allow=pull", "--region=north")));
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private void publish(int version) throws IOException {
    byte[] data = new byte[1 << 20];
    new Random(version).nextBytes(data);
    cluster
        .client()
        .importImage(NORTH, "web", Files.write(work.resolve("web.raw"), data), "--wait");
  }

  private Terminal.Ended follow(String name, String destination) {
    return host.run("image", "follow", name, "--region=north", destination, "--once");
  }

  private List<String> plainDisks() throws IOException {
    try (Stream<Path> offered = Files.walk(images);
        Stream<Path> cached = Files.walk(host.home())) {
      return Stream.concat(offered, cached)
          .map(file -> String.valueOf(file.getFileName()))
          .filter(name -> name.endsWith(".qcow2"))
          .toList();
    }
  }

  private void awaitOffered(String name, boolean isOffered) {
    Awaitility.await()
        .atMost(ClusterClient.TIMEOUT)
        .untilAsserted(() -> {
          Terminal.Ended pass = follow(name, "--into=dir:" + images);
          assertThat(pass.exitCode()).as("%s", pass).isZero();
          assertThat(pass.err()).doesNotContain("gets this result later");
          assertThat(Files.exists(images.resolve("web.qcow2"))).isEqualTo(isOffered);
          assertThat(plainDisks().isEmpty()).isEqualTo(!isOffered);
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {"web", "w*"})
  void noPlainDiskOutlastsAWithdrawalOrADeletionAndTheNextReleaseArrives(String name)
      throws IOException {
    publish(1);
    awaitOffered(name, true);

    cluster.run("image", "withdraw", "web:1");
    awaitOffered(name, false);
    assertThat(cluster.client().output("image", "list", "web")).doesNotContain("has web:1");
    cluster.run("image", "release", "web:1");
    awaitOffered(name, true);

    publish(2);
    awaitOffered(name, true);
    cluster.run("image", "delete", "web", "--all-versions");
    awaitOffered(name, false);
    publish(3);
    awaitOffered(name, true);
  }

  @Test
  void theHeadOfficeKeepsNamingAHostWhoseProgramHasTheWithdrawnVersion() throws IOException {
    publish(1);
    follow("web", "--run=true").succeeded();

    cluster.run("image", "withdraw", "web:1");

    Awaitility.await()
        .atMost(ClusterClient.TIMEOUT)
        .untilAsserted(
            () -> BranchHost.assertFails(follow("web", "--run=true"), "cannot take it back"));
    assertThat(plainDisks()).isEmpty();
    assertThat(cluster.client().output("image", "list", "web")).contains("has web:1");
  }
}
