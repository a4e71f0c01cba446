package io.sealift.client.serve;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FilePathTest {
  @ParameterizedTest
  @CsvSource({
    "latest/web.qcow2, web:latest, web.qcow2, false",
    "7/alice/web.raw.sha256, alice/web:7, web.raw, true",
    "7/web.sha256, web:7, web.qcow2, true",
    "7/debian-12.4.raw.qcow2, debian-12.4.raw:7, debian-12.4.raw.qcow2, false",
    "7/k%C3%B6ln.raw, köln:7, köln.raw, false",
    "7/web-disk1.raw, web-disk1:7 web:7, web-disk1.raw, false"
  })
  void aPathNamesAFileOfAVersion(String text, String references, String file, boolean isChecksum) {
    FilePath path = FilePath.parse(text).orElseThrow();
    assertThat(String.join(" ", path.references())).isEqualTo(references);
    assertThat(path.fileName()).isEqualTo(file);
    assertThat(path.isChecksum()).isEqualTo(isChecksum);
    assertThat(FilePath.parse(path.toString())).contains(path);
  }

  @Test
  void aDigestStandsForAVersion() {
    String digest = "sl1-" + "0a".repeat(32);

    assertThat(FilePath.parse(digest + "/alice/web.raw").orElseThrow().references())
        .containsExactly("alice/web@" + digest);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "web.qcow2",
        "sl1-0a/web.raw",
        "latest/web",
        "latest/web.vmdk",
        "0/web.raw",
        "latest/a/b/web.raw",
        "latest/%zz.raw",
        "latest/a%0Ab.raw"
      })
  void otherPathsNameNothing(String text) {
    assertThat(FilePath.parse(text)).isEmpty();
  }
}
