package io.sealift.system.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.app.broker.FreePortFinder;
import io.sealift.system.cluster.FileTree;
import io.sealift.system.harness.ProcessCluster;
import io.sealift.system.process.SealiftProcess;
import io.sealift.system.process.Shell;
import io.sealift.system.process.Terminal;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** A head office, a branch and their users in one directory. Confined to the test's thread. */
final class KeptCluster extends ProcessCluster {
  /** The directory that the settings of every recording name. */
  static final Path RECORDED_AT = Path.of("/tmp/sealift-recording");

  static final String ADMINISTRATOR = "administrator";

  /** The user at the branch, with the login that {@code join} has saved. */
  static final String HOST = "host";

  private static final Pattern PORT = Pattern.compile("(?m)^[a-z.-]+port = ([1-9]\\d+)$");
  private static final Pattern NUMBER = Pattern.compile("(?<=[:_ ])\\d{5}(?!\\d)");

  KeptCluster(Path root) throws IOException {
    super(
        root, Files.createTempDirectory(Path.of("target"), "kept-cluster-"), SealiftProcess.READY);
  }

  /** Changes only the directory and the ports, and only in settings and logins. */
  static KeptCluster unpack(Recording recording, Path root) throws IOException {
    Shell.run("tar", "-xpzf", recording.cluster().toString(), "-C", root.toString());
    List<Path> files =
        FileTree.files(root)
            .filter(file ->
                root.relativize(file).toString().matches("\\w+/[\\w-]+\\.properties|logins/.*"))
            .toList();
    Map<String, String> ports = new HashMap<>();
    for (Path file : files) {
      for (MatchResult port : PORT.matcher(Files.readString(file)).results().toList()) {
        ports.put(port.group(1), Integer.toString(FreePortFinder.any()));
      }
    }
    UnaryOperator<String> moved =
        text ->
            NUMBER
                .matcher(text)
                .replaceAll(number -> ports.getOrDefault(number.group(), number.group()))
                .replace(RECORDED_AT.toString(), root.toString());
    for (Path file : files) {
      Files.writeString(file, moved.apply(Files.readString(file)));
      // A host names its file of sites after the head office's address.
      Files.move(file, file.resolveSibling(moved.apply(String.valueOf(file.getFileName()))));
    }
    return new KeptCluster(root);
  }

  Path file(String name) {
    return directory.resolve(name);
  }

  @Override
  public Map<String, String> environment() {
    return login(ADMINISTRATOR);
  }

  private Map<String, String> login(String user) {
    return Map.of("XDG_CONFIG_HOME", file("logins/" + user).toString());
  }

  /** Runs a command that must succeed. A word that begins with {@code ./} names a {@link #file}. */
  JsonNode runAs(String user, String line) {
    return attempt(user, line, "").json();
  }

  /** Repeats a command until it succeeds. */
  JsonNode await(String user, String line) {
    return Awaitility.await(line + "; the logs are in " + outputs)
        .atMost(Duration.ofMinutes(3))
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofSeconds(1))
        .until(() -> attempt(user, line, ""), ended -> ended.exitCode() == 0)
        .json();
  }

  Terminal.Ended attempt(String user, String line, String input) {
    return Terminal.runHere(
        login(user),
        input,
        Stream.of((line + " --json").split(" "))
            .map(word -> word.startsWith("./") ? file(word.substring(2)).toString() : word)
            .toArray(String[]::new));
  }

  void joinBranch(String options) {
    String line = await(ADMINISTRATOR, "region add south").required("command").asText();
    runAs(HOST, line.replaceFirst("^sealift ", "") + " --dir ./south" + options);
  }

  /** Writes a disk of which a few sectors differ in each version. */
  void writeDisk(int version) throws IOException {
    String text = "Every version has this line.\n".repeat(300) + ("version " + version).repeat(100);
    Files.write(
        file("web-%d.raw".formatted(version)),
        Arrays.copyOf(text.getBytes(StandardCharsets.UTF_8), 16 << 10));
  }

  /** Waits until the user can export the version, and compares it with its disk. */
  void assertExports(String user, int version, String options) {
    await(user, "image export web:%d -o ./export.raw %s".formatted(version, options));
    assertThat(file("export.raw")).hasSameBinaryContentAs(file("web-%d.raw".formatted(version)));
    assertThat(file("export.raw").toFile().delete()).isTrue();
  }
}
