package io.sealift.agent.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.runtime.config.ConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeyRingConfigTest {
  @ParameterizedTest
  @CsvSource({
    "keys.vault.url=https://vault.example,keys.vault.token.file: is required with keys.vault.url",
    "keys.vault.key=transit/south,keys.vault.key: needs keys.vault.url",
    "keys.vault.ca=ca.pem,keys.vault.ca: needs keys.vault.url",
    "keys.vault.clear-text=true,keys.vault.clear-text: needs keys.vault.url",
    "s3.endpoint=https://s3.example,s3.endpoint: needs s3.url",
    "s3.addressing=path,s3.addressing: needs s3.url",
    "s3.endpoint=http://s3 s3.ca=ca.pem,s3.ca: needs an s3.endpoint with https://",
    "keys.vault.key=transit/../sys,keys.vault.key: must be MOUNT/NAME",
    "keys.vault.url=vault:8200,keys.vault.url: must be like",
    "keys.vault.url=http://vault:8200,keys.vault.url: would send the token unencrypted",
    "keys.password.command=x keys.password.credential=y,keys.password.command: cannot be set"
        + " together"
  })
  void aMistakeIsNamed(String settings, String problem, @TempDir Path home) throws IOException {
    Path file = Files.writeString(home.resolve("agent.properties"), settings.replace(' ', '\n'));

    assertThatThrownBy(() -> RegionAgentConfig.read(Optional.of(file), Map.of()))
        .isInstanceOfSatisfying(
            ConfigException.class,
            refusal -> assertThat(refusal.problems()).anyMatch(line -> line.startsWith(problem)));
  }
}
