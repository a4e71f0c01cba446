package io.sealift.cli.command.image;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The coordinator accepts the name that a file gives its image. */
class ImportOptionsTest {
  @ParameterizedTest
  @CsvSource({
    "web.raw.xz, web",
    "aliyun_3_x64.qcow2, image-aliyun_3_x64",
    "backup-T10:54.qcow2, backup-T10-54"
  })
  void aNameIsNeitherReservedNorAVersion(String file, String name) {
    assertThat(ImportOptions.nameOf(file)).isEqualTo(name);
  }

  @Test
  void aLongNameIsCut() {
    assertThat(ImportOptions.nameOf("n".repeat(140) + ".raw")).hasSize(128);
  }
}
