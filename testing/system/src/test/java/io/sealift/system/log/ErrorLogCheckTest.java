package io.sealift.system.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

@ExpectedErrors("provoked")
class ErrorLogCheckTest {
  @TempDir Path work;

  private static void check() {
    ErrorLogCheck.check(ErrorLogCheckTest.class);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "2026-01-01T00:00:00.000Z ERROR [main] i.sealift.kafka.TopicReader reader stopped",
        "2026-01-01T00:00:00.000Z ERROR [main] io.vertx.core.Context failed [] kafka.Fault",
        "{\"level\":\"ERROR\",\"loggerName\":\"io.sealift.app.broker.EmbeddedKafka\"}",
        "ERROR NbdReply: an NBD request failed by a defect",
        "00:00:00 ERROR [network] o.a.k.c.utils.KafkaThread Uncaught exception in thread",
        "Exception in thread \"backups\" java.lang.StackOverflowError"
      })
  void anErrorInAFileFailsOneTest(String line) throws IOException {
    RoleLogs.watch(Files.writeString(work.resolve("role.log"), "ready\n" + line));

    assertThatThrownBy(ErrorLogCheckTest::check).hasMessageContaining("role.log: " + line);
    assertThatCode(ErrorLogCheckTest::check).doesNotThrowAnyException();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "2026-01-01T00:00:00.000Z WARN  [main] io.sealift.Agent failed code=INTERNAL_ERROR",
        "2026-01-01T00:00:00.000Z ERROR [main] io.sealift.Agent provoked by the test",
        "2026-01-01T00:00:00.000Z ERROR [main] o.a.k.controller.EventPerformanceMonitor slow",
        "[2026-01-01 00:00:00,000] ERROR [Controller] slow (org.apache.kafka.controller.Monitor)",
        "{\"level\":\"ERROR\",\"loggerName\":\"org.apache.kafka.clients.Metadata\"}"
      })
  void warningsExpectedErrorsAndKafkasOwnErrorsPass(String line) {
    RoleLogs.add("role", line);

    assertThatCode(ErrorLogCheckTest::check).doesNotThrowAnyException();
  }

  @Test
  void anErrorOfARoleInThisJvmFailsTheTest() {
    LoggerFactory.getLogger("io.sealift.Role").atError().log("a defect");

    assertThatThrownBy(ErrorLogCheckTest::check).hasMessageContaining("a defect");
  }

  @AfterEach
  void leaveAnErrorForTheExtension() {
    RoleLogs.add(work.toString(), "00:00:00 ERROR [main] io.sealift.Role provoked");
  }

  /** Shows that JUnit runs the check after each test, though no annotation asks for it. */
  @AfterAll
  static void theExtensionHasTakenTheLastError() {
    assertThat(RoleLogs.takeErrors()).isEmpty();
  }
}
