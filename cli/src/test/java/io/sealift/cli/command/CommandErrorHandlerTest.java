package io.sealift.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.client.failure.FailureClassifier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CommandErrorHandlerTest {
  @Test
  void aFileInPlaceOfADirectoryGetsAReason(@TempDir Path directory) throws IOException {
    Path file = Files.createFile(directory.resolve("store"));

    assertThatThrownBy(() -> Files.createDirectories(file))
        .isInstanceOfSatisfying(
            IOException.class,
            problem ->
                assertThat(FailureClassifier.message(problem))
                    .isEqualTo(file + ": a file with this name exists"));
  }
}
