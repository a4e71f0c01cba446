package io.sealift.client.follow;

import static io.sealift.testing.Prerequisites.assumeMachine;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.cli.argument.PathConverter;
import io.sealift.runtime.privilege.RootPathChecks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RootPathsTest {
  private static final int NOBODY = 65534;

  private Path own;
  private Path foreign;

  @BeforeEach
  void createDirectories(@TempDir Path directory) throws IOException {
    assumeMachine(Files.getAttribute(directory, "unix:uid").equals(0), "needs root");
    own = directory;
    foreign = Files.setAttribute(Files.createDirectory(own.resolve("foreign")), "unix:uid", NOBODY);
  }

  @Test
  void rootsOwnPathIsTrustedAlsoBeforeItExists() throws IOException {
    assertThat(RootPathChecks.whyUntrusted(own.resolve("new/cache"))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"HOME", "XDG_CACHE_HOME", "XDG_CONFIG_HOME"})
  void theHomeOfAnotherUserIsRefused(String variable) {
    assertThatThrownBy(() -> RootPathChecks.requireHomes(Map.of(variable, foreign.toString())))
        .hasMessageContainingAll(
            variable + ": root does not trust", foreign + " belongs to", "sudo -i");
  }

  @Test
  void aTimerGetsNoJavaOfAnotherUser() {
    assertThatThrownBy(
            () -> SystemdFollowTimers.requireTrusted(Map.of("JAVA_HOME", foreign + "/jdk")))
        .hasMessageStartingWith("JAVA_HOME: root does not trust");
  }

  @Test
  void rootsDirectoryInsideAForeignOneIsNotTrusted() throws IOException {
    assertThat(RootPathChecks.whyUntrusted(Files.createDirectory(foreign.resolve("roots"))))
        .isPresent();
  }

  @Test
  void aLinkIsOnlyAsGoodAsItsTarget() throws IOException {
    Path good = Files.createSymbolicLink(own.resolve("good"), Path.of("."));
    Path bad = Files.createSymbolicLink(own.resolve("bad"), Path.of("good/foreign"));

    assertThat(RootPathChecks.whyUntrusted(good.resolve("cache"))).isEmpty();
    assertThat(RootPathChecks.whyUntrusted(bad.resolve("cache"))).isPresent();
  }

  @Test
  void aLoopOfLinksEnds() throws IOException {
    Path loop = Files.createSymbolicLink(own.resolve("loop"), Path.of("loop"));

    assertThat(RootPathChecks.whyUntrusted(loop)).contains("its links form a loop");
  }

  @Test
  void aDirectoryLikeTmpProtectsOnlyRootsEntries() throws IOException {
    Path open = Files.createDirectory(own.resolve("open"));
    Path inside = Files.createDirectory(open.resolve("roots"));

    Files.setAttribute(open, "unix:mode", 01777);
    assertThat(RootPathChecks.whyUntrusted(inside)).isEmpty();
    assertThat(RootPathChecks.whyUntrusted(open)).isPresent();
    Files.setAttribute(open, "unix:mode", 0777);
    assertThat(RootPathChecks.whyUntrusted(inside)).isPresent();
  }

  @Test
  void aProgramOfAnotherUserIsNeitherRunNorInThePath() throws IOException {
    for (String name : List.of("sh", "only-here")) {
      Files.setAttribute(Files.createFile(foreign.resolve(name)), "unix:mode", 0755);
    }
    HostCommandRunner runner = new HostCommandRunner(own, Map.of("PATH", foreign.toString()));

    assertThat(runner.findProgram("sh").startsWith(foreign)).isFalse();
    assertThat(runner.trustedPath()).doesNotContain(foreign.toString());
    assertThatThrownBy(() -> runner.findProgram("only-here"))
        .hasMessageContaining("root does not run");
  }

  @Test
  void aHookInADirectoryThatAGroupCanWriteIsNotRun() throws IOException {
    Path shared =
        Files.setAttribute(Files.createDirectory(own.resolve("staff")), "unix:mode", 0775);
    Path hook = Files.setAttribute(Files.createFile(shared.resolve("hook")), "unix:mode", 0755);

    assertThatThrownBy(() -> new HostCommandRunner(own, Map.of()).findProgram(hook.toString()))
        .hasMessageContaining("a group can write to " + shared);
  }

  @Test
  void noArgumentLeadsIntoAnotherUsersDirectory() {
    assertThatThrownBy(() -> new PathConverter().convert(foreign + "/disk.raw"))
        .hasMessageContainingAll("root does not trust", "runuser");
  }
}
