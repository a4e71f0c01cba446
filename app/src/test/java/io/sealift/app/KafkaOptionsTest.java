package io.sealift.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.app.broker.KafkaAdminOptions;
import io.sealift.client.report.CommandFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class KafkaOptionsTest {
  @TempDir Path directory;

  private static String servers(String... arguments) throws IOException, CommandFailure {
    return CommandLine.populateCommand(new KafkaAdminOptions(), arguments)
        .kafka()
        .bootstrapServers();
  }

  private String file(String content) throws IOException {
    return Files.writeString(directory.resolve("kafka.properties"), content).toString();
  }

  @Test
  void theFileMayNameTheBrokers() throws Exception {
    assertThat(servers("--admin-config", file("bootstrap.servers=one:9092"))).isEqualTo("one:9092");
  }

  @Test
  void theOptionWinsOverTheFile() throws Exception {
    String file = file("bootstrap.servers=one:9092");

    assertThat(servers("--admin-config", file, "--bootstrap-servers", "two:9092"))
        .isEqualTo("two:9092");
  }

  @Test
  void aMissingAddressIsRefused() {
    assertThatThrownBy(() -> servers("--admin-config", file("")))
        .isInstanceOf(CommandFailure.class)
        .hasMessageStartingWith("--bootstrap-servers is missing");
  }
}
