package io.sealift.disk.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.sealift.file.TemporaryFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfinementTest {
  private static final long MEMORY_BYTES = 1L << 30;
  @TempDir Path directory;
  private Path input;
  private Path output;

  @BeforeEach
  void makeFiles() throws IOException {
    input = Files.writeString(directory.resolve("input"), "input");
    output = Files.createFile(directory.resolve("output"));
  }

  private int run(String script, long outputBytes) throws Exception {
    return Confinement.of(
            List.of("sh", "-c", script, "sh", Confinement.INPUT, Confinement.OUTPUT),
            input,
            output,
            MEMORY_BYTES,
            outputBytes)
        .start()
        .waitFor();
  }

  private static void assumeSandbox() throws InterruptedException {
    assumeTrue(
        Confinement.runs(List.of("bwrap", "--unshare-all", "--ro-bind", "/", "/", "true")),
        "bwrap does not work here");
  }

  @Test
  void aProgramReadsItsInputAndWritesItsOutput() throws Exception {
    assertThat(run("cat \"$1\" > \"$2\"", 100)).isZero();
    assertThat(output).hasContent("input");
  }

  /** As the command line converts: its temporary files have no name. */
  @Test
  void aConversionWritesAFileWithoutAName() throws Exception {
    TestImages images = new TestImages(directory);
    Path raw = images.rawDisk();
    Path image = images.converted(raw, ImageFormat.QCOW2, "compat=1.1");
    try (TemporaryFile file = TemporaryFile.create(directory)) {
      new QemuImg()
          .convert(
              new ImageInspector().inspect(image, ImageFormat.QCOW2), ImageFormat.RAW, file.path());

      assertThat(Files.mismatch(raw, file.path())).isEqualTo(-1);
    }
  }

  @Test
  void itsOutputIsLimited() throws Exception {
    assumeTrue(Confinement.runs(List.of("prlimit", "--version")), "prlimit is not installed");
    assertThat(run("cat \"$1\" > \"$2\"", 3)).isNotZero();
    assertThat(output).hasContent("inp");
  }

  @Test
  void itSeesNoOtherFile() throws Exception {
    assumeSandbox();
    Path secret = Files.writeString(directory.resolve("secret"), "secret");
    assertThat(run("cat '%s' > \"$2\"".formatted(secret), 100)).isNotZero();
    assertThat(run("cat /etc/passwd > \"$2\"", 100)).isNotZero();
    assertThat(output).hasSize(0);
  }
}
