package io.sealift.app.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.app.Sealift;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KafkaBrokerCommandTest {
  @Test
  void aMissingCertificateIsNamedBeforeTheStart(@TempDir Path directory) {
    StringWriter err = new StringWriter();
    Map<String, String> settings =
        Map.of(
            "SEALIFT_BROKER_HOST", "kafka.example",
            "SEALIFT_BROKER_DATA_DIRECTORY", directory.resolve("data").toString(),
            "SEALIFT_BROKER_CERTIFICATE_DIRECTORY", directory.toString());

    int exitCode =
        Sealift.program(settings, InputStream.nullInputStream())
            .setErr(new PrintWriter(err))
            .execute("kafka");

    assertThat(exitCode).isEqualTo(2);
    assertThat(err.toString())
        .contains("broker.certificate-directory: cannot read " + directory.resolve("kafka.pem"));
    assertThat(Files.exists(directory.resolve("data"))).isFalse();
  }
}
