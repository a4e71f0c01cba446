package io.sealift.app.trial;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.app.Program;
import io.sealift.cli.CliRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The demonstration refuses the same files as an import, before it starts a cluster. */
class DemoCommandTest {
  @TempDir Path home;

  @Test
  void aFileWhoseNameAndContentDisagreeIsRefused() throws Exception {
    byte[] qcow2 = Arrays.copyOf(new byte[] {'Q', 'F', 'I', (byte) 0xfb, 0, 0, 0, 3}, 1 << 16);
    Path image = Files.write(home.resolve("disk.raw"), qcow2);

    CliRun run = demo(image);

    assertThat(run.exitCode()).isEqualTo(4);
    assertThat(run.err()).contains("disk.raw looks like qcow2, but its name", "--format qcow2");
  }

  @Test
  void aMissingFileIsNamed() {
    CliRun run = demo(home.resolve("none.raw"));

    assertThat(run.exitCode()).isEqualTo(3);
    assertThat(run.err()).contains("no such file", "none.raw");
  }

  private CliRun demo(Path image) {
    Path cluster = home.resolve("cluster");
    CliRun run =
        Program.run(Map.of(), "demo", "--dir", cluster.toString(), "--image", image.toString());
    assertThat(cluster).doesNotExist();
    return run;
  }
}
