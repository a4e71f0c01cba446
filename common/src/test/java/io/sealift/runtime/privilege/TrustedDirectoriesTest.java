package io.sealift.runtime.privilege;

import static io.sealift.testing.Prerequisites.assumeMachine;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The variable is read from the environment, so each check runs in a process of its own. */
@Tag("gate")
class TrustedDirectoriesTest {
  private Path work;
  private Path share;

  /** Prints the refusal of each path, or "accepted". */
  static final class Check {
    public static void main(String[] paths) {
      for (String path : paths) {
        try {
          if (path.endsWith(".sh")) {
            RootPathChecks.requireOnlyRoot(Path.of(path), "--run", "move it");
          }
          RootPathChecks.requireSafeLocation(Path.of(path));
          RootPathChecks.requireRootOrTrusted(Path.of(path), "the cache", "move it");
          System.out.println("accepted");
        } catch (IOException e) {
          System.out.println(e.getMessage());
        }
      }
    }
  }

  @BeforeEach
  void createAShareInAnotherUsersDirectory(@TempDir Path directory) throws IOException {
    assumeMachine(EffectiveUser.isRoot(), "needs root");
    work = Files.setAttribute(directory.toRealPath(), "unix:uid", 65534);
    share = Files.setAttribute(Files.createDirectory(work.resolve("share")), "unix:mode", 0777);
  }

  private List<String> check(String trusted, String... names) throws IOException {
    var builder =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-cp",
            System.getProperty("java.class.path"),
            Check.class.getName());
    Stream.of(names).forEach(name -> builder.command().add(share + "/" + name));
    builder.environment().put(TrustedDirectories.VARIABLE, trusted);
    return new String(builder.start().getInputStream().readAllBytes(), UTF_8).lines().toList();
  }

  @Test
  void theRefusalNamesTheChoiceThatLiftsIt() throws IOException {
    assertThat(check("/", "cache/new").get(0)).endsWith("set SEALIFT_TRUSTED_DIRS=" + share);
    assertThat(check(share.toString(), "cache/new", "disk.raw"))
        .containsExactly("accepted", "accepted");
  }

  @Test
  void trustCoversNoProgramAndNothingOutside() throws IOException {
    Files.createSymbolicLink(share.resolve("link"), Path.of("/etc"));
    Files.createSymbolicLink(share.resolve("self"), share);
    Files.createSymbolicLink(share.resolve("up"), Path.of("self/../../etc"));

    assertThat(check(share.toString(), "hook.sh", "../other", "link/shadow", "up/shadow"))
        .hasSize(4)
        .allMatch(line -> line.contains("root does not trust"));
  }
}
