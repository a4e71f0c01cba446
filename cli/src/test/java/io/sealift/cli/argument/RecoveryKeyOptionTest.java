package io.sealift.cli.argument;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.client.report.CommandFailure;
import io.sealift.protocol.api.BackupApi;
import io.sealift.security.recovery.RecoveryKey;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class RecoveryKeyOptionTest {
  private final RecoveryKey key = RecoveryKey.generate();
  private final String labelled = RecoveryKey.HEAD_OFFICE_LABEL + key.text() + "\n";
  private final Path original;

  RecoveryKeyOptionTest(@TempDir Path directory) {
    original = directory.resolve("recovery.key");
  }

  private String read(Object source, String input) throws IOException, CommandFailure {
    return CommandLine.populateCommand(new RecoveryKeyOption(), "--recovery-key=" + source)
        .requireCopy(
            new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)),
            new BackupApi.BackupsJson(
                Optional.empty(),
                Optional.empty(),
                Optional.of(original.toString()),
                false,
                List.of()))
        .text();
  }

  @Test
  void theCoordinatorsFileIsRefusedAlsoThroughAPipeFromAnotherMachine() throws IOException {
    assertThatThrownBy(() -> read("-", labelled)).hasMessageContaining("name a copy");

    Files.writeString(original, labelled);
    assertThatThrownBy(() -> read(original, "")).hasMessageContaining("name a copy");
  }

  @Test
  void aCopyOfTheFileAndAPipeFromAPasswordManagerAreAccepted() throws Exception {
    Files.writeString(original, labelled);

    assertThat(read(Files.copy(original, original.resolveSibling("copy")), ""))
        .isEqualTo(key.text());
    assertThat(read("-", key.text())).isEqualTo(key.text());
  }
}
