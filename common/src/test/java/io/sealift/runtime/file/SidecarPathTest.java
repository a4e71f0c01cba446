package io.sealift.runtime.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SidecarPathTest {
  @TempDir Path directory;

  @Test
  void aShortNameIsKept() {
    assertThat(SidecarPath.of(Path.of("a", "disk.raw"), ".part"))
        .isEqualTo(Path.of("a", "disk.raw.part"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"x", "\u00fc", "\u7cfb", "\ud83d\ude00"})
  void everyNameThatAFileCanHaveHasCompanions(String character) throws Exception {
    int bytes = character.getBytes(StandardCharsets.UTF_8).length;
    Path file = Files.createFile(directory.resolve(character.repeat(255 / bytes)));
    Path other = file.resolveSibling(character.repeat(255 / bytes - 1) + "y");

    Path companion = SidecarPath.of(file, ".part");
    Files.createFile(companion);
    Files.createFile(companion.resolveSibling(companion.getFileName() + ".state"));

    assertThat(companion.getFileName().toString()).endsWith(".part");
    assertThat(SidecarPath.of(other, ".part")).isNotEqualTo(companion);
  }
}
