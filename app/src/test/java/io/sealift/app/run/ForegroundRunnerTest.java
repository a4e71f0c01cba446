package io.sealift.app.run;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.security.cipher.AeadCipher;
import io.sealift.security.cipher.AeadEngine;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("gate")
class ForegroundRunnerTest {
  @Test
  void aServiceCanEncryptForTheFirstTimeWhileItStops() throws Exception {
    assertThat(outputOf(LateEncryption.class)).contains("has encrypted");
  }

  @Test
  void onlyADefectIsAnErrorWhenThreadsOutliveTheirService() throws Exception {
    assertThat(outputOf(LateThreads.class))
        .containsOnlyOnce("ERROR")
        .contains("a thread ended by a defect", "provoked")
        .doesNotContain("RejectedExecutionException");
  }

  private static String outputOf(Class<?> program) throws IOException {
    String java = Path.of(System.getProperty("java.home"), "bin/java").toString();
    Process child =
        new ProcessBuilder(java, "-cp", System.getProperty("java.class.path"), program.getName())
            .redirectErrorStream(true)
            .start();
    return new String(child.getInputStream().readAllBytes(), UTF_8);
  }

  /** Three threads that pass work to a thread that has ended, and one thread with a defect. */
  static final class LateThreads {
    private LateThreads() {}

    public static void main(String[] arguments) throws InterruptedException {
      ForegroundRunner.prepare("logback-test.xml");
      Vertx vertx = Vertx.vertx();
      Context eventLoop = vertx.getOrCreateContext();
      CompletableFuture<Thread> worker = new CompletableFuture<>();
      Semaphore closed = new Semaphore(0);
      eventLoop
          .executeBlocking(
              () -> {
                worker.complete(Thread.currentThread());
                closed.acquireUninterruptibly();
                return "a late result";
              },
              false)
          .onSuccess(_ -> {});
      Thread workerThread = worker.join();
      vertx.close().await();
      closed.release();
      workerThread.join();

      Thread.ofPlatform().start(() -> eventLoop.runOnContext(_ -> {})).join();
      Thread.ofPlatform().start(() -> eventLoop.executeBlocking(() -> "late work", false)).join();
      Thread.ofPlatform()
          .start(() -> {
            throw new IllegalStateException("provoked");
          })
          .join();
    }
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
