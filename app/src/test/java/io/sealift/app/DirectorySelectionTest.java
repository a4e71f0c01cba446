package io.sealift.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.runtime.file.Directories;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands refuse a directory that is not what they need, and change nothing there. */
@Tag("gate")
class DirectorySelectionTest {
  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"up", "restore backups --recovery-key key"})
  void plantedKeysAreNeverUsed(String command) throws Exception {
    Path planted = directory.resolve(".sealift");
    Files.createDirectories(planted.resolve("regions/north/keys"));
    Files.writeString(directory.resolve("key"), SavedHeadOffice.KEY.text());
    SavedHeadOffice.write(directory.resolve("backups"), Map.of());

    assertThat(refusal(command.split(" "))).contains("not made here by your 'sealift up'");
    assertThat(planted.toFile().list()).containsExactly("regions");
  }

  @ParameterizedTest
  @ValueSource(strings = {"scratch", "scratch/north-1"})
  void aPlantedLinkInAStoreIsRefused(String place) throws Exception {
    Path own = Files.createDirectory(directory.resolve("own"));
    Path file = Files.createFile(own.resolve("file"));
    Path link = directory.resolve(".sealift/regions/north/store").resolve(place);
    Files.createDirectories(Directories.parentOf(link));
    Files.createSymbolicLink(link, own);

    assertThat(refusal("up")).contains("not made here by your 'sealift up'");
    assertThat(file).exists();
  }

  @Test
  void theDirectoryOfAnInstalledSiteIsNoTrialCluster() throws Exception {
    Path site = Files.createDirectory(directory.resolve("site"));
    Files.writeString(site.resolve("region-agent.properties"), "agent.region=south");

    assertThat(refusal("status", "--dir", "site")).contains("log in").doesNotContain(" up");
    assertThat(refusal("up", "--dir", "site")).contains("belongs to an installed site");
    assertThat(site.toFile().list()).containsExactly("region-agent.properties");
  }

  @Test
  void noSiteIsInstalledIntoATrialCluster() throws Exception {
    Path trial = directory.resolve("trial");
    Files.createDirectories(trial.resolve("regions/north/store"));

    assertThat(refusal("server init --host localhost --region north --dir trial".split(" ")))
        .contains("has a trial cluster");
    assertThat(trial.toFile().list()).containsExactly("regions");
  }

  /** Runs a process, because the working directory matters. */
  private String refusal(String... arguments) throws Exception {
    Path output = directory.resolve("output");
    List<String> line = new ArrayList<>();
    line.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    line.addAll(List.of("-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path")));
    line.add(Sealift.class.getName());
    line.addAll(List.of(arguments));
    ProcessBuilder builder = new ProcessBuilder(line).directory(directory.toFile());
    builder.environment().putAll(Map.of("SEALIFT_DIR", "", "XDG_CONFIG_HOME", "config"));
    Process process = builder.redirectErrorStream(true).redirectOutput(output.toFile()).start();
    try {
      assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
      assertThat(process.exitValue()).as(Files.readString(output)).isEqualTo(2);
      return Files.readString(output);
    } finally {
      process.destroyForcibly();
    }
  }
}
