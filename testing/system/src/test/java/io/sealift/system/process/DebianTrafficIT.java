package io.sealift.system.process;

import static io.sealift.testing.Prerequisites.requirePrograms;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.runtime.file.Directories;
import io.sealift.system.cluster.ClusterClient;
import io.sealift.system.harness.TrialCluster;
import io.sealift.system.installation.Debian;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The README's comparison with rsync and restic, on real Debian disks. It counts only bytes. */
class DebianTrafficIT {
  private static final Path OTHERS =
      Path.of("../benchmarks/src/main/resources/io/sealift/benchmark/version/send-new-version.sh");

  @TempDir Path work;

  @Test
  void aRebuiltImageCostsLessThanWithRsyncOrResticAndOutlivesItsOlderVersion() throws IOException {
    requirePrograms("rsync", "restic");
    Path older = Debian.versions().resolve("older.raw");
    Path rebuilt = older.resolveSibling("rebuilt.raw");
    long sent;

    try (TrialCluster cluster = TrialCluster.open(work.resolve("cluster"), work, "a,b")) {
      Terminal user = cluster.terminal();
      user.here("image", "import", older.toString(), "--region=a", "--name=web");
      user.here("image", "copy", "web", "--to=b", "--wait");
      user.here("image", "import", rebuilt.toString(), "--region=a", "--name=web");
      JsonNode job = user.here("image", "copy", "web", "--to=b", "--transfer=compact", "--wait");
      sent = user.bytesTransferred(job).asLong();

      user.here("image", "delete", "web:1", "--region=b");
      Path snapshots = cluster.directory().resolve("regions/b/store/snapshots");
      Awaitility.await()
          .atMost(ClusterClient.TIMEOUT)
          .until(() -> Directories.list(snapshots).size() == 1);
      user.assertExportIsSame("web:2", "b", rebuilt);
    }

    for (String program : List.of("rsync", "restic")) {
      long other = sentBy(program, older, rebuilt);
      System.out.printf("Sealift sent %d bytes, and %s %d%n", sent, program, other);
      assertThat(sent).as("bytes, compared with %s", program).isBetween(1L, other);
    }
  }

  private long sentBy(String program, Path older, Path newer) throws IOException {
    Path directory = Files.createDirectory(work.resolve(program));
    for (String step : List.of("prepare", "copy", "count")) {
      Shell.run(
          "env",
          "--chdir=" + directory,
          "bash",
          OTHERS.toAbsolutePath().toString(),
          program,
          step,
          older.toString(),
          newer.toString());
    }
    return Long.parseLong(Files.readString(directory.resolve("sent")).strip());
  }
}
