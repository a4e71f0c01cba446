package io.sealift.benchmark.large;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoredFilesTest {
  @Test
  void aLinkCountsOnceAndACopyTwiceAlsoAfterTheOriginalIsDeleted(@TempDir Path directory)
      throws Exception {
    StoredFiles files = new StoredFiles();
    Path original = Files.write(directory.resolve("original"), new byte[100]);
    files.addFrom(directory);

    Files.createLink(directory.resolve("link"), original);
    Files.copy(original, directory.resolve("copy"));
    Files.delete(original);
    files.addFrom(directory);

    assertThat(files.bytes()).isEqualTo(200);
  }
}
