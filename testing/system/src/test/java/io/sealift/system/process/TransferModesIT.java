package io.sealift.system.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.system.cluster.OnSharedCluster;
import io.sealift.system.cluster.SharedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The values of {@code --transfer} with real agents. */
@OnSharedCluster
@Tag("gate")
class TransferModesIT {
  private static final int BYTES = 8 << 20;

  private final Path work;
  private final Terminal terminal;

  TransferModesIT(SharedCluster cluster, @TempDir Path work) {
    this.work = work;
    this.terminal = new Terminal(work, cluster.client().environment());
  }

  @Test
  void importsCopiesAndExportsFollowTheOption() throws IOException {
    assertThat(moved("plain")).containsExactly(100L, 100L, 100L, 50L);
    assertThat(moved("compact"))
        .allMatch(percent -> percent < 60)
        .last()
        .matches(percent -> percent < 25);
    assertThat(moved("auto")).allMatch(percent -> percent <= 100);

    String full =
        "image import -r north -n other --transfer full --base plain " + work.resolve("auto.raw");
    assertThat(terminal.run(full.split(" ", -1)).err()).contains("uses no older version");
  }

  /** Returns the percent that cross: import, copy, export, and export onto half of the disk. */
  private List<Long> moved(String mode) throws IOException {
    byte[] bytes = new byte[BYTES];
    SplittableRandom random = new SplittableRandom(mode.hashCode());
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) random.nextInt('a', 'e');
    }
    Path disk = Files.write(work.resolve(mode + ".raw"), bytes);
    Path output = work.resolve(mode + ".out");
    String option = "--transfer=" + mode;
    String[] export = {
      "image", "export", mode, "--region=south", "--output=" + output, "--force", option
    };

    JsonNode imported = terminal.here("image", "import", "--region=north", disk.toString(), option);
    JsonNode copied = terminal.here("image", "copy", mode, "--to=south", "--wait", option);
    JsonNode exported = terminal.here(export);
    DiskImages.assertSame(output, disk);
    Files.write(output, Arrays.copyOf(bytes, BYTES / 2));
    JsonNode again = terminal.here(export);
    DiskImages.assertSame(output, disk);

    return Stream.of(
            imported.path("sentBytes"),
            terminal.bytesTransferred(copied),
            exported.path("receivedBytes"),
            again.path("receivedBytes"))
        .map(count -> count.asLong() * 100 / BYTES)
        .toList();
  }
}
