package io.sealift.cli.command.image;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.cli.CliRun;
import io.sealift.cli.WithTransfers;
import io.sealift.client.download.WebServer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An archive of files, such as a container template, leaves Sealift as it came in. */
@Tag("gate")
class ArchiveRoundTripTest extends WithTransfers {
  private Path archive(String name) throws Exception {
    shell(
        "mkdir -p t/etc out; head -c 200K /dev/urandom >t/etc/z; tar -C t -caf %s ."
            .formatted(name));
    return directory.resolve(name);
  }

  private String checksum(Path file) throws Exception {
    return "--checksum=sha256:" + shell("sha256sum " + file).substring(0, 64);
  }

  private void assertExported(String image, Path archive) {
    Path output = directory.resolve("out").resolve(archive.getFileName());
    exported(image, output);
    assertThat(output).hasSameBinaryContentAs(archive);
  }

  @ParameterizedTest
  @ValueSource(strings = {"tar", "tar.gz", "tgz", "tar.xz", "tar.zst", "tar.bz2"})
  void aFileKeepsItsBytes(String extension) throws Exception {
    Path archive = archive("ct." + extension);

    assertEnded(importing(archive, checksum(archive)), 0, "");

    assertExported("golden", archive);
  }

  @ParameterizedTest
  @ValueSource(strings = {"ct.tar", "ct.tar.zst"})
  void aPipeKeepsItsBytes(String name) throws Exception {
    Path archive = archive(name);

    Process command =
        process("LC_ALL=C", "image", "import", "-", "--name=ct", "--region=a")
            .redirectErrorStream(true)
            .start();
    try (var pipe = command.getOutputStream()) {
      Files.copy(archive, pipe);
    }

    assertThat(command.inputReader().readAllAsString())
        .contains("Imported as ct")
        .doesNotContain("warning:");
    assertExported("ct", archive);
  }

  @ParameterizedTest
  @ValueSource(strings = {"/ct_1.2-1_amd64.tar.zst", "/ct_1.2-1_amd64"})
  void aDownloadKeepsItsBytesAndItsName(String path) throws Exception {
    Path archive = archive("ct.tar.zst");
    try (WebServer server = new WebServer()) {
      server.answer(WebServer.file(Files.readAllBytes(archive)));

      assertEnded(
          CliRun.of(
              environment(),
              "image",
              "import",
              server.url(path),
              checksum(archive),
              "--region=a",
              "--temp-dir=" + directory),
          0,
          "Imported as ct_1.2-1_amd64");
    }

    assertExported("ct_1.2-1_amd64", archive);
  }

  @Test
  void aCutArchiveIsRefused() throws Exception {
    Path archive = archive("ct.tar.gz");
    shell("truncate -s -9 ct.tar.gz");

    assertEnded(importing(archive), 4, "cut off");
  }

  @Test
  void anExportGivesNoImageTheNameOfAnotherKind() throws Exception {
    importing(archive("ct.tar.zst"));
    importing(disk("disk.raw", 4 * BLOCK, 0));

    assertEnded(exporting("golden:1", directory.resolve("out/ct.tar")), 2, "export it to .tar.zst");
    assertEnded(exporting("golden:2", directory.resolve("out/d.tgz")), 2, "export it to .qcow2");
    assertThat(directory.resolve("out")).isEmptyDirectory();
  }
}
