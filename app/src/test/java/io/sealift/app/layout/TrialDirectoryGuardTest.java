package io.sealift.app.layout;

import static io.sealift.testing.Prerequisites.assumeMachine;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.runtime.file.Directories;
import io.sealift.runtime.privilege.EffectiveUser;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TrialDirectoryGuardTest {

  @TempDir Path parent;

  private static TrialDirectoryGuard access(Path directory) {
    return new TrialDirectoryGuard(new TrialClusterLayout(directory));
  }

  private Map<String, String> user() {
    return Map.of("HOME", parent.toString());
  }

  /** Returns a {@code .sealift} that the user has started. */
  private Path marked(String project) throws IOException {
    Path directory = Files.createDirectories(parent.resolve(project).resolve(".sealift"));
    assertThat(access(directory).markTrusted(user())).isEmpty();
    assertThatCode(() -> access(directory).requireMarkedOrNew(user())).doesNotThrowAnyException();
    return directory;
  }

  private void assertIsNotUsedUnnamed(Path directory) {
    assertThatThrownBy(() -> access(directory).requireMarkedOrNew(user()))
        .hasMessageContaining("not made here by your 'sealift up'");
  }

  @Test
  void aDirectoryPlantedInThePlaceOfAnOwnOneIsRefused() throws IOException {
    Path directory = marked("project");
    Directories.delete(directory);
    Files.writeString(Files.createDirectory(directory).resolve("mark"), "guessed");

    assertIsNotUsedUnnamed(directory);
  }

  @Test
  void aPlantedLinkToAnOwnClusterIsRefused() throws IOException {
    Path link = Files.createDirectory(parent.resolve("checkout")).resolve(".sealift");

    assertIsNotUsedUnnamed(Files.createSymbolicLink(link, marked("project")));
  }

  @Test
  void aMarkedDirectoryOfAnotherUserIsRefused() throws IOException {
    assumeMachine(EffectiveUser.isRoot(), "only root can give a directory away");

    assertIsNotUsedUnnamed(Files.setAttribute(marked("project"), "unix:uid", 65_533));
  }

  @Test
  void aSecondClusterOnTheSameDirectoryIsRefused() throws IOException {
    TrialDirectoryGuard guard = access(parent.resolve("d"));
    Closeable first = guard.lock();

    assertThatThrownBy(guard::lock).hasMessageContaining("another process");
    first.close();
    guard.lock().close();
  }

  @Test
  void theDirectoryOfAnotherUserIsRefused() throws IOException {
    assumeMachine(EffectiveUser.isRoot(), "only root can give a directory away");
    Path planted = Files.createDirectory(parent.resolve("planted"));
    Files.setAttribute(planted, "unix:uid", 65_533);
    Path link = Files.createSymbolicLink(parent.resolve("link"), planted);

    for (Path named : List.of(planted, link)) {
      assertThatThrownBy(() -> access(named).requireOwner()).hasMessageContaining("another user");
    }
    assertThat(planted).isEmptyDirectory();
  }

  @Test
  void aFileInThePlaceOfTheDirectoryIsRefused() throws IOException {
    Path file = Files.createFile(parent.resolve("f"));

    assertThatThrownBy(() -> access(file).lock()).hasMessageContaining("not a directory");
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
      // Root refuses a directory that others can write.
      Files.setAttribute(root, "unix:mode", EffectiveUser.isRoot() ? 0755 : 0777);
      access(root).lock().close();
      assertThat(mode(root)).isEqualTo("rwx------");
    }
  }

  @Test
  void aDirectoryOfSomethingElseIsRefusedAndKeepsItsMode() throws IOException {
    Path shared = openToAll();
    Files.createFile(shared.resolve("letter"));

    assertThatThrownBy(() -> access(shared).lock())
        .isInstanceOf(IOException.class)
        .hasMessageContaining("other users can read it; run 'chmod 700 " + shared + "'");
    assertThat(mode(shared)).isEqualTo("rwxr-xr-x");
  }

  @Test
  void theRegionsMayHaveTheirOwnFileSystem() throws IOException {
    Files.createDirectories(parent.resolve("regions/lost+found"));

    assertThat(new TrialClusterLayout(parent).regions()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"lock", "regions"})
  void aDirectoryWithAnotherUsersFileIsRefused(String name) throws IOException {
    assumeMachine(Files.getOwner(parent).getName().equals("root"), "needs root");
    Path shared = Files.createDirectory(parent.resolve("shared"));
    Files.setPosixFilePermissions(shared, PosixFilePermissions.fromString("rwxrwxrwx"));
    Files.setAttribute(Files.createFile(shared.resolve(name)), "unix:uid", 64_055);

    assertThatThrownBy(() -> access(shared).lock()).hasMessageEndingWith("a new directory");
    assertThat(mode(shared)).isEqualTo("rwxrwxrwx");
  }

  @Test
  void rootCreatesNoLockInTheTrialOfAnotherUser() throws IOException {
    assumeMachine(Files.getOwner(parent).getName().equals("root"), "needs root");
    Files.setAttribute(parent, "unix:uid", 64_055);

    assertThatThrownBy(() -> access(parent).lock()).hasMessageContaining("runuser");

    assertThat(parent).isEmptyDirectory();
  }

  @Test
  void aDirectoryOfAnEarlierReleaseIgnoresItselfInGitAtItsNextStart(@TempDir Path parent)
      throws IOException {
    Path root = parent.resolve("any");
    Directories.createPrivate(root.resolve("regions"));
    Files.createFile(root.resolve("client.env"));

    access(root).lock().close();

    assertThat(root.resolve(".gitignore")).hasContent("*");
  }
}
