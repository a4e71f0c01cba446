package io.sealift.system.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.Jazzer;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the decoders of what sites and hosts send under Jazzer. A failure names the target and its
 * input. Jazzer needs half a minute to instrument the classes, so the gate has only {@link
 * FuzzTargetTest}.
 */
class DecoderFuzzIT {
  @Test
  void noInputGivesAStackTraceOrFillsTheMemory(@TempDir Path corpus) throws Exception {
    fuzz(corpus, 30);
  }

  @Test
  @Tag("measurement")
  void aLongSearchFindsNoSuchInput(@TempDir Path corpus) throws Exception {
    fuzz(corpus, Integer.getInteger("sealift.fuzz.seconds", 600));
  }

  private static void fuzz(Path corpus, int seconds) throws Exception {
    Process process =
        new ProcessBuilder(
                // The fuzzer limits its peak memory. As a direct child, it would inherit this JVM's
                // peak, which depends on the classes that ran before.
                "sh",
                "-c",
                "\"$@\"; exit",
                "sh",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx384m",
                "-XX:+UseSerialGC",
                // A short run ends before the second compiler pays off.
                "-XX:TieredStopAtLevel=" + (seconds < 300 ? 1 : 4),
                "-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider",
                "-D" + FuzzedDecoder.TARGET + "=" + System.getProperty(FuzzedDecoder.TARGET, ".*"),
                "-cp",
                System.getProperty("java.class.path"),
                Jazzer.class.getName(),
                "--target_class=" + FuzzedDecoder.class.getName(),
                "--target_args=" + corpus,
                "--instrumentation_includes=io.sealift.**",
                // Jazzer's sanitizers would instrument every library, and forbid the test's socket.
                "--custom_hook_includes=io.sealift.**",
                "--disabled_hooks=com.code_intelligence.jazzer.sanitizers.ServerSideRequestForgery",
                "--reproducer_path=" + corpus,
                "-max_total_time=" + seconds,
                "-max_len=8192",
                "-timeout=120",
                "-seed=" + Integer.getInteger("sealift.fuzz.seed", 1),
                "-artifact_prefix=" + corpus + "/",
                corpus.toString())
            .redirectErrorStream(true)
            .start();
    String log = Seeds.text(process.getInputStream().readAllBytes());

    assertThat(process.waitFor()).as(log.replaceAll("(?m)^(INFO|#).*\n", "")).isZero();
    assertThat(log).containsPattern("DONE +cov: [0-9]{2}");
    log.lines().filter(line -> line.contains("DONE")).forEach(System.out::println);
  }
}
