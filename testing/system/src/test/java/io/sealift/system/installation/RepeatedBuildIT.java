package io.sealift.system.installation;

import static io.sealift.testing.Prerequisites.requireSoftware;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.system.process.Shell;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Builds the archives a second time, elsewhere. Takes a few minutes. */
class RepeatedBuildIT {
  private static final Path ARCHIVES = Path.of("../../deploy/dist/target");

  @Test
  void theSameSourcesAlwaysGiveTheSameArchives(@TempDir Path copy) throws IOException {
    requireSoftware(Files.isDirectory(ARCHIVES), "no archives: mvn -Pdist builds them");
    Shell.run(
        "bash",
        "-ec",
        """
        git -C ../.. ls-files -z --cached --others --exclude-standard |
          tar -C ../.. --null --files-from=- -c | tar -C "$0" -x
        cd "$0"
        mvn -q -B -ntp -Pdist -pl deploy/dist -am -Dmaven.test.skip=true package
        """,
        copy.toString());

    int compared = 0;
    try (DirectoryStream<Path> archives = Files.newDirectoryStream(ARCHIVES, "sealift*.{deb,gz}")) {
      for (Path archive : archives) {
        assertThat(copy.resolve("deploy/dist/target").resolve(archive.getFileName()))
            .hasSameBinaryContentAs(archive);
        compared++;
      }
    }
    assertThat(compared).isEqualTo(2);
  }
}
