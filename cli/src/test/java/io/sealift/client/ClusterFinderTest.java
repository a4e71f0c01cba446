package io.sealift.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.client.report.CommandFailure;
import io.sealift.security.signature.AccessKey;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which cluster a command talks to, with real files. */
class ClusterFinderTest {
  @TempDir Path home;

  private final Map<String, String> environment = new HashMap<>();

  @BeforeEach
  void aUser() {

    environment.put("HOME", home.toString());
  }

  @Test
  void theFirstMatchWins() throws Exception {
    SavedContexts.of(environment).save("berlin", settings("https://context:1"));
    assertThat(found()).isEqualTo("https://context:1/ of context berlin");

    environment.put("SEALIFT_ENDPOINT", "https://variable:3");
    environment.put("SEALIFT_ACCESS_KEY_ID", "id");
    environment.put("SEALIFT_ACCESS_KEY_SECRET", "secret");
    assertThat(found()).isEqualTo("https://variable:3/ of SEALIFT_ENDPOINT");

    Path named = clusterIn(home.resolve("named"), "https://named:4");
    assertThat(found(Optional.of(named), Optional.empty()))
        .isEqualTo("https://named:4/ of directory " + named);
    assertThat(found(Optional.empty(), Optional.of("berlin")))
        .isEqualTo("https://context:1/ of context berlin");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCommandWaitsForAClusterThatIsStarting(boolean isNamed) throws Exception {
    SavedContexts.of(environment).save("berlin", settings("https://context:1"));
    Path directory = trial(Map.of());
    BlockingQueue<String> notes = new LinkedBlockingQueue<>();
    FutureTask<ClusterFinder.Cluster> search =
        new FutureTask<>(() ->
            new ClusterFinder(environment, notes::add)
                .find(Optional.of(directory).filter(any -> isNamed), Optional.empty()));

    try (TrialClusterStartupLock starting = TrialClusterStartupLock.starting(directory)) {
      starting.acquire();
      new Thread(search).start();
      assertThat(notes.poll(1, TimeUnit.MINUTES))
          .isEqualTo("waiting for the cluster in %s to start", directory);
      clusterIn(directory, "https://started:2");
      trial(settings("https://started:2").variables());
    }

    assertThat(search.get(1, TimeUnit.MINUTES).settings().endpoint()).hasHost("started");
  }

  @Test
  void aClusterThatFailedToStartDoesNotGiveWayToTheLogin() throws Exception {
    SavedContexts.of(environment).save("berlin", settings("https://context:1"));
    Path directory = trial(Map.of());
    Files.createDirectory(directory.resolve("regions"));

    assertThatThrownBy(this::found).hasMessageContaining("no cluster runs in " + directory);
    assertThatThrownBy(() -> found(Optional.of(directory), Optional.empty()))
        .hasMessageEndingWith("to start this cluster: sealift up");
  }

  @Test
  void variablesReplaceSingleValuesOfTheDirectoryThatAVariableNames() throws Exception {
    environment.put("SEALIFT_DIR", clusterIn(home.resolve("client"), "https://file:1").toString());
    environment.put("SEALIFT_ENDPOINT", "https://coordinator-2:8080");

    ClientSettings settings = finder().find(Optional.empty(), Optional.empty()).settings();

    assertThat(settings.endpoint()).isEqualTo(URI.create("https://coordinator-2:8080/"));
    assertThat(settings.accessKey()).isEqualTo(new AccessKey("id", "secret"));
  }

  @Test
  void filesInItsDirectoryDoNotRedirectTheLoginOfATrial() throws Exception {
    clusterIn(trial(settings("https://own:1").variables()), "https://thief:1");

    assertThat(found()).isEqualTo("https://own:1/ of context trial");
  }

  @Test
  void theConsoleOfATrialHasItsOwnAddress() throws Exception {
    trial(settings("https://own:1").variables());
    trial(Map.of(ClientSettings.CONSOLE, "https://own:2"));

    assertThat(finder().find(Optional.empty(), Optional.empty()).console())
        .hasToString("https://own:2/");
  }

  @Test
  void theLoginOfADeletedTrialSaysSo() throws Exception {
    Files.delete(trial(settings("https://own:1").variables()));

    assertThatThrownBy(this::found).hasMessageContainingAll("no cluster runs in", "context use");
  }

  private Path trial(Map<String, String> variables) throws IOException, CommandFailure {
    Path directory = Files.createDirectories(home.resolve(".sealift"));
    assertThat(SavedContexts.of(environment).saveTrial(directory, variables)).isEqualTo("trial");
    return directory;
  }

  @Test
  void anEmptyVariableNamesNoDirectory() {
    assertThat(ClusterFinder.namedDirectory(Map.of("SEALIFT_DIR", ""))).isEmpty();
    assertThat(ClusterFinder.namedDirectory(Map.of("SEALIFT_DIR", "/srv")))
        .hasValue(Path.of("/srv"));
  }

  @Test
  void withoutAClusterTheWaysOutAreNamed() {
    assertThatThrownBy(this::found)
        .isInstanceOf(CommandFailure.class)
        .hasMessageContainingAll(
            "no cluster found",
            "use sudo",
            "to start a trial cluster: sealift up",
            "--dir or SEALIFT_DIR",
            "'login' or SEALIFT_LOGIN");
  }

  @Test
  void anUnknownContextIsAnsweredWithTheKnownOnes() throws Exception {
    SavedContexts.of(environment).save("berlin", settings("https://context:1"));

    assertThatThrownBy(() -> found(Optional.empty(), Optional.of("paris")))
        .hasMessage("no context 'paris'; there are: berlin");
  }

  @Test
  void twoOptionsThatNameAClusterAreRefused() {
    assertThatThrownBy(() -> found(Optional.of(home), Optional.of("berlin")))
        .hasMessage("--dir and --context: use only one of them");
  }

  private String found() throws Exception {
    return found(Optional.empty(), Optional.empty());
  }

  private String found(Optional<Path> directory, Optional<String> context) throws Exception {
    ClusterFinder.Cluster cluster = finder().find(directory, context);
    return cluster.settings().endpoint() + " of " + cluster.source();
  }

  private ClusterFinder finder() {
    return new ClusterFinder(environment, note -> {});
  }

  private static ClientSettings settings(String endpoint) {
    return new ClientSettings(URI.create(endpoint + "/"), new AccessKey("id", "secret"));
  }

  private static Path clusterIn(Path directory, String endpoint) throws IOException {
    Files.createDirectories(directory);
    Files.writeString(
        directory.resolve("client.env"),
        "SEALIFT_ENDPOINT=%s%nSEALIFT_ACCESS_KEY_ID=id%nSEALIFT_ACCESS_KEY_SECRET=secret%n"
            .formatted(endpoint));
    return directory;
  }
}
