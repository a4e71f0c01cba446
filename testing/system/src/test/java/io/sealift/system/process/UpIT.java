package io.sealift.system.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.json.StrictJson;
import io.sealift.system.harness.Role;
import io.sealift.system.harness.TrialCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UpIT {
  @TempDir Path outputs;
  @TempDir Path parent;

  @Test
  void aClusterStopsAtASignalAndComesBackWithAllItHad() throws Exception {
    Path directory = parent.resolve("cluster");
    Path disk = DiskImages.write(parent.resolve("disk.raw"), 3, 1);
    try (TrialCluster cluster = TrialCluster.open(directory, outputs, "a,b")) {
      assertThat(cluster.process().out().lines()).hasSize(1);
      assertThat(cluster.process().err()).isEmpty();
      Path clientFile = directory.resolve("client.env");
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(clientFile)))
          .isEqualTo("rw-------");
      String clientSettings = Files.readString(clientFile);
      assertThat(clientSettings.lines().map(line -> line.substring(0, line.indexOf('='))))
          .containsExactly(
              "SEALIFT_ENDPOINT", "SEALIFT_ACCESS_KEY_ID", "SEALIFT_ACCESS_KEY_SECRET");

      assertThatTheLoginHasTlsAndItsConsoleHasNone(cluster);

      Terminal.Ended second = cluster.terminal().run("up", "--regions", "a,b");
      assertThat(second.exitCode()).isEqualTo(1);
      assertThat(second.out()).isEmpty();
      assertThat(second.err().lines())
          .containsExactly(
              "sealift: cannot use %s: another process runs a cluster there".formatted(directory));

      Terminal terminal = cluster.terminal();
      String keyId = terminal.json("key", "create", "--region", "b").path("keyId").asText();
      terminal.json("image", "import", "--region", "a", "--name", "kept", disk.toString());
      JsonNode images = cluster.client().get("/v1/images");
      JsonNode jobs = cluster.client().get("/v1/jobs");
      assertThat(images.path("images")).hasSize(1);

      cluster.process().signal("TERM");
      assertThat(cluster.process().awaitExit()).isZero();
      assertThat(cluster.process().err()).isEmpty();

      cluster.start(Role.ALL);
      assertThat(Files.readString(clientFile)).isEqualTo(clientSettings);
      assertThat(cluster.client().get("/v1/images")).isEqualTo(images);
      assertThat(cluster.client().get("/v1/jobs")).isEqualTo(jobs);
      assertThat(cluster.client().get("/v1/keys/" + keyId).path("state").asText())
          .isEqualTo("ENABLED");
      Path exported = parent.resolve("exported.raw");
      String imageId = images.path("images").path(0).path("imageId").asText();
      terminal.json("image", "export", imageId, "--region", "a", "--output", exported.toString());
      DiskImages.assertSame(exported, disk);

      cluster.process().signal("INT");
      assertThat(cluster.process().awaitExit()).isZero();
    }
  }

  private void assertThatTheLoginHasTlsAndItsConsoleHasNone(TrialCluster cluster)
      throws IOException, InterruptedException {
    JsonNode ready = StrictJson.mapper().readTree(cluster.process().out());
    Terminal user =
        new Terminal(outputs, Map.of("XDG_CONFIG_HOME", outputs.resolve("config").toString()));
    assertThat(user.here("status").path("endpoint").asText())
        .startsWith("https://")
        .startsWith(ready.path("tlsEndpoint").asText());
    assertThat(cluster.directory().resolve("kafka.properties")).content().contains("protocol=SSL");
    String endpoint = ready.path("endpoint").asText();
    String link = user.here("console").path("url").asText();
    assertThat(link).startsWith("http://").startsWith(endpoint + "/console/#/link/");

    HttpClient browser = HttpClient.newHttpClient();
    HttpResponse<String> session =
        browser.send(
            HttpRequest.newBuilder(URI.create(endpoint + "/v1/sessions"))
                .header("content-type", "application/json")
                .header("x-sealift-console", "test")
                .header("origin", endpoint)
                .POST(
                    HttpRequest.BodyPublishers.ofString(
                        "{\"linkToken\":\"%s\"}".formatted(link.replaceFirst(".*/", ""))))
                .build(),
            HttpResponse.BodyHandlers.ofString());
    assertThat(session.headers().firstValue("set-cookie").orElse(session.body()))
        .startsWith("sealift-session=")
        .doesNotContain("Secure");
    assertThat(
            browser
                .send(
                    HttpRequest.newBuilder(URI.create(ready.path("metrics").asText())).build(),
                    HttpResponse.BodyHandlers.ofString())
                .body())
        .contains("sealift_");
  }

  @Test
  void aClusterIsBackedUpAndComesBackInAnotherDirectory() throws IOException {
    Path first = parent.resolve("first");
    Path second = parent.resolve("second");
    Path disk = DiskImages.write(parent.resolve("web.raw"), 3, 1);
    SavedBackup backup;
    try (TrialCluster cluster = TrialCluster.open(first, outputs, "a,b")) {
      cluster.run("image", "import", "--region", "b", disk.toString());
      backup = SavedBackup.create(cluster.terminal(), cluster.process().out(), parent);
      cluster.process().signal("TERM");
      assertThat(cluster.process().awaitExit()).isZero();
    }

    for (String site : List.of("regions/a", "regions/b")) {
      Files.move(
          first.resolve(site + "/store"),
          Files.createDirectories(second.resolve(site)).resolve("store"));
    }
    Directories.delete(first);

    assertThat(new Terminal(outputs, second).json(backup.restore()).findValuesAsText("part"))
        .contains("journal", "key-ring-a", "key-ring-b", "settings-a", "settings-b");

    try (TrialCluster cluster = TrialCluster.open(second, outputs, "a,b")) {
      cluster.terminal().assertExportIsSame("web", "b", disk);
    }
    assertThat(first).doesNotExist();

    Path other = parent.resolve("other");
    TrialCluster.open(other, outputs, "c").close();
    Terminal.Ended refused = new Terminal(outputs, other).run(backup.restore());
    assertThat(refused.exitCode()).isEqualTo(4);
    assertThat(refused.err()).contains("the backup is of another cluster");
    assertThat(other.resolve("regions").toFile().list()).containsExactly("c");
  }

  @Test
  void aDirectoryWithFurtherRegionsIsNotStartedWithoutThem() throws IOException {
    Path directory = parent.resolve("cluster");
    Files.createDirectories(directory.resolve("regions").resolve("east"));

    Terminal.Ended ended = new Terminal(outputs, directory).run("up", "--regions", "a,b");

    assertThat(ended.exitCode()).isEqualTo(1);
    assertThat(ended.err())
        .isEqualTo(
            "sealift: regions: %s contains regions that are not in the list: east; name them, move the directories of removed ones away, or start again with another --dir%n"
                .formatted(directory));
  }
}
