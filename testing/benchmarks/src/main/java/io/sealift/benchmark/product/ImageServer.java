package io.sealift.benchmark.product;

import io.sealift.benchmark.peer.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A process of {@code sealift image serve}. Closing kills it. */
record ImageServer(Programs.RunningPipeline process, Path socket) implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  /**
   * Starts an NBD server, and does not wait for it.
   *
   * @param prefix a command that runs the server in another network, or nothing
   */
  static ImageServer start(
      BenchCluster cluster, Path work, List<String> prefix, String... arguments)
      throws IOException {
    Path own = Files.createTempDirectory(work, "");
    Path socket = own.resolve("nbd");
    List<String> command = new ArrayList<>(prefix);
    command.addAll(List.of(UserCommands.launcher(), "image", "serve"));
    command.addAll(List.of("--socket=" + socket, "--dir=" + cluster.directory()));
    command.addAll(List.of(arguments));
    return new ImageServer(Programs.start(own, command), socket);
  }

  void awaitReady() throws IOException, InterruptedException {
    process.awaitText("nbd+unix://", TIMEOUT);
  }

  /** Waits until the server is ready, and returns the NBD address of an image's system disk. */
  String nbd(String imageId) throws IOException, InterruptedException {
    awaitReady();
    return "nbd+unix:///%s/0?socket=%s".formatted(imageId, socket);
  }

  /** The most resident memory so far. */
  double peakMebibytes() throws IOException {
    String status = Files.readString(Path.of("/proc/%d/status".formatted(process.handle().pid())));
    return Long.parseLong(status.replaceFirst("(?s).*VmHWM:\\s*(\\d+) kB.*", "$1")) / 1024.0;
  }

  @Override
  public void close() throws IOException {
    process.close();
  }
}
