package io.sealift.coordinator.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class JobEventLoggerTest {
  @Test
  void aVersionIsLoggedWithoutItsName() {
    assertThat(
            JobEventLogger.version(
                Map.of(
                    "account",
                    "acme",
                    "name",
                    "payroll",
                    "version",
                    7,
                    "images",
                    Map.of("north", "m-1"))))
        .isEqualTo("version 7 of account acme, images {north=m-1}");
  }

  @Test
  void aDeletedVersionIsLoggedWithItsLastImage() {
    assertThat(
            JobEventLogger.version(
                Map.of("account", "acme", "version", 7, "images", Map.of(), "lastImage", "m-1")))
        .isEqualTo("version 7 of account acme, images m-1");
  }
}
