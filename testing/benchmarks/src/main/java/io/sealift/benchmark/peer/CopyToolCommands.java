package io.sealift.benchmark.peer;

import io.sealift.app.broker.FreePortFinder;
import io.sealift.benchmark.measure.Sample;
import io.sealift.benchmark.measure.Stopwatch;
import io.sealift.runtime.file.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * How another program copies an image.
 *
 * @param image its absolute path
 * @param directory for the copy, and for other files that the program needs
 */
record CopyToolCommands(BaselineCopyTool peer, Path image, Path directory) {
  private static final Duration TIMEOUT = Duration.ofMinutes(15);

  // The fastest size between 8 KiB and 1 MiB. The default of socat is the slowest.
  private static final String BUFFER = "262144";

  private static final String KEY = "00112233445566778899aabbccddeeff".repeat(2);
  private static final String IV = KEY.substring(0, 32);

  /**
   * Measures one copy. The time ends when the copy is synced, because Sealift syncs its copies,
   * too. In a memory file system, this takes no time.
   */
  Sample measure() throws IOException, InterruptedException {
    Files.createDirectories(directory);
    Stopwatch watch = Stopwatch.start();
    copy();
    Directories.syncAll(output());
    Sample sample = watch.stop();
    if (Files.isRegularFile(output()) && Files.size(output()) < Files.size(image)) {
      throw new IOException("the copy is shorter than the image");
    }
    Directories.delete(output());
    return sample;
  }

  /** The path of the copy: a file or a directory. */
  private Path output() {
    return directory.resolve("copy");
  }

  private void copy() throws IOException, InterruptedException {
    String source = image.toString();
    switch (peer) {
      case CP -> Programs.run(directory, List.of("cp", source, output().toString()), TIMEOUT);
      case SOCAT -> stream("FILE:" + source, List.of());
      case OPENSSL ->
          stream(
              "STDIN",
              List.of("openssl", "enc", "-aes-256-ctr", "-K", KEY, "-iv", IV, "-in", source));
    }
  }

  /**
   * One TCP stream to a file.
   *
   * @param producer writes to the standard input of the sender; may be empty
   */
  private void stream(String from, List<String> producer) throws IOException, InterruptedException {
    int port = FreePortFinder.any();
    String listen = "TCP-LISTEN:%d,bind=127.0.0.1,reuseaddr".formatted(port);
    List<String> sender = socat(from, "TCP:127.0.0.1:" + port);
    try (Programs.RunningPipeline receiving =
        Programs.start(directory, socat(listen, "CREATE:" + output()))) {
      receiving.awaitListener(port);
      try (Programs.RunningPipeline sending =
          Programs.pipeline(
              directory, producer.isEmpty() ? List.of(sender) : List.of(producer, sender))) {
        sending.await(TIMEOUT);
      }
      receiving.await(TIMEOUT);
    }
  }

  private static List<String> socat(String from, String to) {
    return List.of("socat", "-b", BUFFER, "-u", from, to);
  }
}
