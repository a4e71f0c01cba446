package io.sealift.system.installation;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The launcher of the downloads. A small real program takes the place of Java. */
class DownloadNeedsTest {
  private static final String INSTALLATION =
      """
      mkdir -p "$1/my tools"; cp ../../deploy/dist/sealift "$1"; cd "$1/my tools"
      mkdir -p bin lib runtime/bin && mv ../sealift bin && cp /bin/true runtime/bin/java
      echo 'read_release() { :; }; launch() { printf "<%s>" "$0" "$@"; }' >lib/launch.sh
      need() { echo "$1" >>lib/needs; }
      need "architecture=$(uname -m) glibc=2.17 loader=/bin/sh libraries=libm.so.6"
      foreign() { printf '\\177ELF\\0\\0' >runtime/bin/java; }
      eval "$2"
      exec bin/sealift 'a b' ''
      """;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          true                               | 0 | <bin/sealift><a b><>
          chmod -x runtime/bin/java          | 2 | has noexec
          rm -r runtime                      | 2 | unpack the whole archive
          need libraries=libnone.so.1        | 2 | lacks the library libnone.so.1
          foreign; need architecture=s390x   | 2 | is for Linux s390x
          foreign; need glibc=2.100          | 2 | needs glibc 2.100 or newer, but this machine has glibc 2.
          foreign; need loader=/lib/none.so  | 2 | has no /lib/none.so
          """)
  void oneLineNamesWhatIsMissing(String change, int exit, String line, @TempDir Path work)
      throws Exception {
    Process run =
        new ProcessBuilder("sh", "-ec", INSTALLATION, "sh", work.toString(), change)
            .redirectErrorStream(true)
            .start();

    assertThat(new String(run.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
        .hasLineCount(1)
        .contains(line);
    assertThat(run.waitFor()).isEqualTo(exit);
  }
}
