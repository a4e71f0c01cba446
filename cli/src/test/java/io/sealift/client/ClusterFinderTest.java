package io.sealift.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.client.report.CommandFailure;
import io.sealift.file.Directories;
import io.sealift.signature.AccessKey;
import java.io.IOException;
import java.net.URI;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which cluster a command talks to, with real files. */
class ClusterFinderTest {
  @TempDir Path home;

  private final Map<String, String> environment = new HashMap<>();
  private Path project;

  @BeforeEach
  void makeDirectories() throws IOException {
    project = Files.createDirectories(home.resolve("project/images"));
    environment.put("HOME", home.toString());
  }

  @Test
  void theFirstMatchWins() throws Exception {
    SavedContexts.of(environment).save("berlin", settings("http://context:1"));
    assertThat(found()).isEqualTo("http://context:1/ of context berlin");

    Path near = clusterIn(home.resolve("project/.sealift"), "http://near:2");
    register(near);
    assertThat(found()).isEqualTo("http://near:2/ of directory " + near);

    environment.put("SEALIFT_ENDPOINT", "http://variable:3");
    environment.put("SEALIFT_ACCESS_KEY_ID", "id");
    environment.put("SEALIFT_ACCESS_KEY_SECRET", "secret");
    assertThat(found()).isEqualTo("http://variable:3/ of SEALIFT_ENDPOINT");

    Path named = clusterIn(home.resolve("named"), "http://named:4");
    assertThat(found(Optional.of(named), Optional.empty()))
        .isEqualTo("http://named:4/ of directory " + named);
    assertThat(found(Optional.empty(), Optional.of("berlin")))
        .isEqualTo("http://context:1/ of context berlin");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCommandWaitsForAClusterThatIsStarting(boolean isNamed) throws Exception {
    SavedContexts.of(environment).save("berlin", settings("http://context:1"));
    Path directory = project.resolve(".sealift");
    assertThat(new OwnDirectories(environment).register(directory)).isEmpty();
    BlockingQueue<String> notes = new LinkedBlockingQueue<>();
    FutureTask<ClusterFinder.Cluster> search =
        new FutureTask<>(
            () ->
                new ClusterFinder(environment, project, notes::add)
                    .find(Optional.of(directory).filter(any -> isNamed), Optional.empty()));

    try (ClusterSignal starting = ClusterSignal.starting(directory)) {
      starting.set();
      new Thread(search).start();
      assertThat(notes.poll(1, TimeUnit.MINUTES))
          .isEqualTo("waiting for the cluster in %s to start", directory);
      register(clusterIn(directory, "http://started:2"));
    }

    assertThat(search.get(1, TimeUnit.MINUTES).settings().endpoint()).hasHost("started");
  }

  @Test
  void aClusterThatFailedToStartDoesNotGiveWayToTheLogin() throws Exception {
    SavedContexts.of(environment).save("berlin", settings("http://context:1"));
    Path directory = project.resolve(".sealift");
    assertThat(new OwnDirectories(environment).register(directory)).isEmpty();
    Files.createDirectory(directory.resolve("regions"));

    assertThatThrownBy(this::found).hasMessageEndingWith("to start this cluster, run sealift up");
  }

  @Test
  void variablesReplaceSingleValuesOfTheDirectoryThatAVariableNames() throws Exception {
    environment.put("SEALIFT_DIR", clusterIn(home.resolve("client"), "http://file:1").toString());
    environment.put("SEALIFT_ENDPOINT", "https://coordinator-2:8080");

    ClientSettings settings = finder().find(Optional.empty(), Optional.empty()).settings();

    assertThat(settings.endpoint()).isEqualTo(URI.create("https://coordinator-2:8080/"));
    assertThat(settings.accessKey()).isEqualTo(new AccessKey("id", "secret"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"link", "link/client.env", ".sealift", ".sealift/client.env"})
  void aClusterOfAnotherUserIsUsedOnlyByItsName(String foreign) throws Exception {
    Path real = clusterIn(home.resolve(".sealift"), "http://theirs:1");
    Path link = Files.createSymbolicLink(home.resolve("link"), real);
    Path found = home.resolve("project/.sealift");
    if (foreign.startsWith("link")) {
      Files.move(link, found);
    } else {
      Files.move(real, found);
    }
    register(found);
    assertThat(found()).startsWith("http://theirs:1/");

    giveAway(found.resolveSibling(foreign.replace("link", ".sealift")));

    assertThatThrownBy(this::found)
        .isInstanceOf(CommandFailure.class)
        .hasMessageContainingAll("belongs to another user", "--dir", "--context");
    assertThat(found(Optional.of(found), Optional.empty())).startsWith("http://theirs:1/");
  }

  @Test
  void aPlantedDirectoryDoesNotBeatTheLogin() throws Exception {
    SavedContexts.of(environment).save("berlin", settings("http://context:1"));
    clusterIn(home.resolve("project/.sealift"), "http://thief:1");

    assertThatThrownBy(this::found).hasMessageContaining("not made here by your 'sealift up'");
  }

  @Test
  void aDirectoryPlantedAtARegisteredPathIsRefused() throws Exception {
    Path directory = clusterIn(project.resolve(".sealift"), "http://own:1");
    register(directory);
    Directories.delete(directory);
    Files.writeString(clusterIn(directory, "http://thief:1").resolve("mark"), "guessed");

    assertThatThrownBy(() -> finder().nearestDirectory()).hasMessageContaining("not made here");
  }

  @Test
  void settingsThatACheckoutReplacedAreRefused() throws Exception {
    register(clusterIn(project.resolve(".sealift"), "http://own:1"));
    clusterIn(project.resolve(".sealift"), "http://thief:1");

    assertThatThrownBy(this::found).hasMessageContaining("client.env is not from");
  }

  @Test
  void aPlantedLinkToAnOwnClusterIsRefused() throws Exception {
    Path own = clusterIn(home.resolve("other/.sealift"), "http://own:1");
    register(own);
    Files.createSymbolicLink(project.resolve(".sealift"), own);

    assertThatThrownBy(this::found).hasMessageContaining("not made here");
  }

  private void register(Path directory) throws IOException {
    OwnDirectories own = new OwnDirectories(environment);
    assertThat(own.register(directory)).isEmpty();
    own.registerClientSettings(directory);
  }

  /** Only root can do this. */
  private static void giveAway(Path file) throws IOException {
    UserPrincipal stranger =
        file.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("65533");
    try {
      Files.setAttribute(file, "owner:owner", stranger, LinkOption.NOFOLLOW_LINKS);
    } catch (FileSystemException e) {
      Assumptions.abort("needs root: " + e.getMessage());
    }
  }

  @Test
  void anEmptyVariableNamesNoDirectory() {
    assertThat(ClusterFinder.namedDirectory(Map.of("SEALIFT_DIR", ""))).isEmpty();
    assertThat(ClusterFinder.namedDirectory(Map.of("SEALIFT_DIR", "/srv")))
        .hasValue(Path.of("/srv"));
  }

  @Test
  void withoutAClusterTheSearchAndTheWaysOutAreNamed() {
    assertThatThrownBy(this::found)
        .isInstanceOf(CommandFailure.class)
        .hasMessageContainingAll(
            "no cluster found: no .sealift in " + project,
            "'sealift up'",
            "--dir or SEALIFT_DIR",
            "'sealift login URL'");
  }

  @Test
  void anUnknownContextIsAnsweredWithTheKnownOnes() throws Exception {
    SavedContexts.of(environment).save("berlin", settings("http://context:1"));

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
    return new ClusterFinder(environment, project, note -> {});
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
