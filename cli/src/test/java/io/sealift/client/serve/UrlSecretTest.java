package io.sealift.client.serve;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** No other user can choose the secret. */
class UrlSecretTest {
  @Test
  void aFileThatAnybodyCouldPlaceIsRefused(@TempDir Path directory) throws IOException {
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwxrwx"));
    Path file = Files.createDirectory(directory.resolve("below")).resolve("secret");
    String first = UrlSecret.in(file).root();
    assertThat(UrlSecret.in(file).root()).isEqualTo(first);

    assumeTrue(Files.getOwner(file).getName().equals("root"), "needs root");
    Files.setAttribute(file, "unix:uid", 64_055);
    assertThatThrownBy(() -> UrlSecret.in(file)).hasMessageContaining("all users can create files");
  }
}
