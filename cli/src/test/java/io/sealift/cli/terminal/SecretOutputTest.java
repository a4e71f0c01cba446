package io.sealift.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.client.report.UserMessages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SecretOutputTest {
  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({"'',rw-------", "a log,rw-r-----"})
  void otherUsersCannotReadTheFileThatGetsASecret(String content, String mode) throws IOException {
    Path file = Files.writeString(directory.resolve("out"), content);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
    List<String> messages = new ArrayList<>();

    SecretOutput.protect(file, UserMessages.to(messages::add));

    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file))).isEqualTo(mode);
    assertThat(messages).isEmpty();
  }
}
