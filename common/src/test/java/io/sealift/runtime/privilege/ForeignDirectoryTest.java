package io.sealift.runtime.privilege;

import static io.sealift.testing.Prerequisites.assumeMachine;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.runtime.file.AtomicFile;
import io.sealift.runtime.file.Directories;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Another user plants links in a directory, and swaps them while root works there. */
@SuppressWarnings("try") // A scope of a user only has to be open.
class ForeignDirectoryTest {
  private static final EffectiveUser OTHER = new EffectiveUser(65534, List.of(65534));
  private Path foreign;
  private Path secret;

  @BeforeEach
  void plantALink(@TempDir Path directory) throws IOException {
    assumeMachine(EffectiveUser.isRoot(), "needs root");
    Files.setAttribute(directory, "unix:mode", 0755);
    foreign =
        Files.setAttribute(
            Files.createDirectory(directory.resolve("foreign")), "unix:uid", OTHER.uid());
    secret = Files.createDirectory(directory.resolve("etc")).resolve("file");
    Files.setAttribute(Files.writeString(secret, "secret"), "unix:mode", 0640);
    Files.createSymbolicLink(foreign.resolve("link"), directory.resolve("etc"));
    Files.writeString(Files.createDirectory(foreign.resolve("real")).resolve("file"), "harmless");
  }

  private static Object ownerOf(Path file) throws IOException {
    return Files.getAttribute(file, "unix:uid");
  }

  private void swap() throws IOException {
    Files.move(foreign.resolve("real"), foreign.resolve("aside"));
    Files.move(foreign.resolve("link"), foreign.resolve("real"));
    Files.move(foreign.resolve("aside"), foreign.resolve("link"));
  }

  @Test
  void rootNeitherWritesNorDeletesThere() {
    Path link = foreign.resolve("link");
    assertThatThrownBy(() -> AtomicFile.writePublic(link.resolve("file"), "x"))
        .isInstanceOf(UntrustedPathException.class);
    assertThatThrownBy(() -> Directories.createPrivate(link))
        .isInstanceOf(UntrustedPathException.class);
    assertThatThrownBy(() -> Directories.delete(link.resolve("file")))
        .isInstanceOf(UntrustedPathException.class);
    assertThat(secret).hasContent("secret");
  }

  @Test
  void rootReadsOnlyWhatIsReallyThere() throws IOException {
    try (SymlinkSafeFile opened = SymlinkSafeFile.of(foreign.resolve("real/file"))) {
      swap();
      assertThat(opened.path()).hasContent("harmless");
    }
    assertThatThrownBy(() -> SymlinkSafeFile.readAllBytes(foreign.resolve("real/file")))
        .hasMessageContaining("it passes a link");
  }

  @Test
  void asThatUserNoThreadAndNoProgramReachesRootsFiles() throws Exception {
    Path planted = foreign.resolve("link/file");
    try (EffectiveUser.Scope other = OTHER.enter()) {
      FutureTask<String> read = new FutureTask<>(() -> Files.readString(planted));
      new Thread(read).start();
      assertThatThrownBy(read::get).hasCauseInstanceOf(AccessDeniedException.class);
      assertThat(Subprocesses.systemTool(List.of("cat", planted.toString())).start().waitFor())
          .isNotZero();
      assertThat(EffectiveUser.asRoot(() -> Files.readString(secret))).isEqualTo("secret");
      Files.createFile(foreign.resolve("new"));
    }
    assertThat(ownerOf(foreign.resolve("new"))).isEqualTo(OTHER.uid());
    assertThat(secret).hasContent("secret");
  }

  @Test
  void aHardLinkIsNotGivenAway() throws IOException {
    Files.createLink(foreign.resolve("hard"), secret);

    new ServiceUser(OTHER).chownRecursively(foreign);

    assertThat(ownerOf(secret)).isEqualTo(0);
    assertThat(ownerOf(foreign.resolve("real/file"))).isEqualTo(OTHER.uid());
  }

  @Test
  void swappingDirectoriesWinsNoFileOfRoot() throws Exception {
    FutureTask<Boolean> swaps =
        new FutureTask<>(() -> {
          for (int i = 0; i < 10_000; i++) {
            swap();
          }
          return true;
        });
    new Thread(swaps).start();
    while (!swaps.isDone()) {
      new ServiceUser(OTHER).chownRecursively(foreign);
    }

    assertThat(swaps.get()).isTrue();
    assertThat(ownerOf(secret)).isEqualTo(0);
    assertThat(ownerOf(Directories.parentOf(secret))).isEqualTo(0);
  }

  @Test
  void aMissingNameHidesNoForeignDirectory() {
    assertThatThrownBy(() ->
            RootPathChecks.requireSafeLocation(foreign.resolveSibling("missing/../foreign/link")))
        .isInstanceOf(UntrustedPathException.class);
  }

  @Test
  void noProgramIsChosenForRootWhileItActsAsThatUser() throws IOException {
    Files.setAttribute(Files.createFile(foreign.resolve("systemctl")), "unix:mode", 0755);
    try (EffectiveUser.Scope other = OTHER.enter()) {
      assertThatThrownBy(() -> Subprocesses.find("systemctl", foreign.toString()))
          .hasMessageContaining("root does not run");
    }
  }
}
