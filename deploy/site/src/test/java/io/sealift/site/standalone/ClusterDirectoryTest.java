package io.sealift.site.standalone;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.sealift.config.ByteSize;
import io.sealift.copy.AgentId;
import io.sealift.copy.RegionId;
import io.sealift.file.Owners;
import io.sealift.signature.AccessKey;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterDirectoryTest {
  private static final RegionId A = new RegionId("a");
  private static final RegionId B = new RegionId("b");

  @TempDir Path parent;

  @Test
  void aSecondClusterOnTheSameDirectoryIsRefused() throws IOException {
    try (ClusterDirectory first = ClusterDirectory.open(parent.resolve("d"))) {
      assertThat(first.files().store(A)).isEqualTo(parent.resolve("d/regions/a/store"));
      assertThatThrownBy(() -> ClusterDirectory.open(parent.resolve("d")))
          .isInstanceOf(IOException.class)
          .hasMessageContaining("another process");
    }
    ClusterDirectory.open(parent.resolve("d")).close();
  }

  @Test
  void theDirectoryOfAnotherUserIsRefused() throws IOException {
    assumeTrue(Owners.isRoot(), "only root can give a directory away");
    Path planted = Files.createDirectory(parent.resolve("planted"));
    Files.setAttribute(planted, "unix:uid", 65_533);
    Path link = Files.createSymbolicLink(parent.resolve("link"), planted);

    for (Path named : List.of(planted, link)) {
      assertThatThrownBy(() -> ClusterDirectory.open(named)).hasMessageContaining("another user");
    }
    assertThat(planted).isEmptyDirectory();
  }

  @Test
  void newRegionsAreAddedAndMissingOnesRefused() throws IOException {
    try (ClusterDirectory directory = ClusterDirectory.open(parent.resolve("d"))) {
      directory.settle(List.of(A));
      directory.settle(List.of(A, B));
      assertThat(directory.files().keyRing(B)).isDirectory();

      assertThatThrownBy(() -> directory.settle(List.of(B)))
          .isInstanceOf(IOException.class)
          .hasMessageContaining("regions:")
          .hasMessageContaining("not in the list: a");
    }
  }

  @Test
  void theClientsFileIsForItsOwnerAlone() throws IOException {
    try (ClusterDirectory directory = ClusterDirectory.open(parent.resolve("d"))) {
      directory.writeClientEnvironment("http://127.0.0.1:1", new AccessKey("id", "secret"));
      directory.writeClientEnvironment("http://127.0.0.1:2", new AccessKey("id", "secret"));
    }
    Path file = parent.resolve("d/client.env");
    assertThat(Files.readAllLines(file))
        .containsExactly(
            "SEALIFT_ENDPOINT=http://127.0.0.1:2",
            "SEALIFT_ACCESS_KEY_ID=id",
            "SEALIFT_ACCESS_KEY_SECRET=secret");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
  }

  @Test
  void aFileInThePlaceOfTheDirectoryIsRefused() throws IOException {
    Path file = Files.createFile(parent.resolve("f"));

    assertThatThrownBy(() -> ClusterDirectory.open(file)).hasMessageContaining("not a directory");
  }

  private Path openToAll() throws IOException {
    Path directory = Files.createDirectory(parent.resolve("open"));
    return Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  private static String mode(Path file) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
  }

  @Test
  void anExistingDirectoryIsClosedToOtherUsers() throws IOException {
    Path root = openToAll();

    for (int start = 0; start < 2; start++) {
      try (ClusterDirectory directory = ClusterDirectory.open(root)) {
        directory.settle(List.of(A));
        assertThat(mode(directory.files().keyRing(A))).isEqualTo("rwx------");
      }
      assertThat(mode(root)).isEqualTo("rwx------");
      openAgain(root);
    }
  }

  private static void openAgain(Path root) throws IOException {
    Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwxrwxrwx"));
  }

  @Test
  void aDirectoryOfSomethingElseIsRefusedAndKeepsItsMode() throws IOException {
    Path shared = openToAll();
    Files.createFile(shared.resolve("letter"));

    assertThatThrownBy(() -> ClusterDirectory.open(shared))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("other users can read it; run 'chmod 700 " + shared + "'");
    assertThat(mode(shared)).isEqualTo("rwxr-xr-x");
  }

  @Test
  void longNamesOfRegionsStillGiveNamesOfAgents() {
    assertThat(AgentId.of(A, 1)).hasToString("a-1");
    assertThat(AgentId.of(new RegionId("r".repeat(40)), 8).value())
        .hasSizeLessThanOrEqualTo(40)
        .endsWith("-8");
  }

  @Test
  void aFirstStartOnATakenPortCreatesNoRegion() throws IOException {
    Path root = parent.resolve("d");
    try (ServerSocket taken = new ServerSocket(0)) {
      ClusterSettings settings =
          new ClusterSettings(
              root, List.of(A), taken.getLocalPort(), Optional.empty(), 1, new ByteSize(1));

      assertThatThrownBy(() -> StandaloneCluster.start(settings, Map.of(), () -> {}, notice -> {}))
          .hasMessageContaining("choose another with --port");
    }
    assertThat(new ClusterFiles(root).regionNames()).isEmpty();
  }

  @Test
  void theRegionsMayHaveTheirOwnFileSystem() throws IOException {
    Files.createDirectories(parent.resolve("regions/lost+found"));

    assertThat(new ClusterFiles(parent).regionNames()).isEmpty();
  }

  @Test
  void aDamagedPortIsReplacedAndADamagedPasswordIsNamed() throws IOException {
    Path file = Files.write(parent.resolve("damaged"), new byte[] {-1, -2});

    assertThatThrownBy(() -> PasswordSecurity.of(file))
        .hasMessageStartingWith(file + " is damaged");
    assertThat(FreePort.remembered(file)).isPositive();
  }

  @ParameterizedTest
  @ValueSource(strings = {"lock", "regions"})
  void aDirectoryWithAnotherUsersFileIsRefused(String name) throws IOException {
    assumeTrue(Files.getOwner(parent).getName().equals("root"), "needs root");
    Path shared = Files.createDirectory(parent.resolve("shared"));
    Files.setPosixFilePermissions(shared, PosixFilePermissions.fromString("rwxrwxrwx"));
    Files.setAttribute(Files.createFile(shared.resolve(name)), "unix:uid", 64_055);

    assertThatThrownBy(() -> ClusterDirectory.open(shared)).hasMessageEndingWith("a new directory");
    assertThat(mode(shared)).isEqualTo("rwxrwxrwx");
  }

  @Test
  void theLockThatRootCreatesBelongsToTheOwnerOfTheDirectory() throws IOException {
    assumeTrue(Files.getOwner(parent).getName().equals("root"), "needs root");
    Files.setAttribute(parent, "unix:uid", 64_055);

    ClusterDirectory.tryOpen(parent).orElseThrow().close();

    assertThat(Files.getAttribute(parent.resolve("lock"), "unix:uid")).isEqualTo(64_055);
  }
}
