package io.sealift.app.run;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.security.cipher.AeadCipher;
import io.sealift.security.cipher.AeadEngine;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("gate")
class ForegroundRunnerTest {
  @Test
  void aServiceCanEncryptForTheFirstTimeWhileItStops() throws Exception {
    String java = Path.of(System.getProperty("java.home"), "bin/java").toString();
    Process child =
        new ProcessBuilder(
                java, "-cp", System.getProperty("java.class.path"), LateEncryption.class.getName())
            .redirectErrorStream(true)
            .start();

    assertThat(child.getInputStream()).asString(UTF_8).contains("has encrypted");
  }

  /** A service that fails at once, and encrypts one byte when it is closed. */
  static final class LateEncryption {
    private LateEncryption() {}

    public static void main(String[] arguments) {
      PrintWriter err = new PrintWriter(System.err, true, UTF_8);
      ForegroundRunner.prepare("logback-test.xml");
      // Loads the native library, which would fall back to the JDK's cipher during a shutdown.
      AeadEngine engine = AeadEngine.best();
      ForegroundRunner.run(
          () -> {
            try (AeadCipher cipher = engine.create(new byte[32])) {
              cipher.begin(new byte[12], new byte[0]);
              cipher.seal(new byte[1], 0, 1, new byte[1], 0);
            }
            err.println("has encrypted");
          },
          CompletableFuture.completedFuture("provoked"),
          err);
    }
  }
}
