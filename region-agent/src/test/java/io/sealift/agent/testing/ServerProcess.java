package io.sealift.agent.testing;

import static io.sealift.testing.Prerequisites.requirePrograms;

import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.RetryLoop;
import io.sealift.runtime.schedule.SystemRuntime;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;

/** A server program of a test. Without the program, the test is skipped. */
final class ServerProcess implements AutoCloseable {
  // Below the ports of test clusters, and those that the system hands out.
  private static final int FIRST_PORT = 11_000;
  private static final int LAST_PORT = 20_000;
  private static final AtomicInteger NEXT_PORT =
      new AtomicInteger(new SplittableRandom().nextInt(LAST_PORT));

  private final String program;
  private final Path directory;
  private final Map<String, String> environment;
  private Optional<Process> running = Optional.empty();

  ServerProcess(String program, Path directory, Map<String, String> environment)
      throws IOException {
    requirePrograms(program);
    this.program = program;
    this.directory = Files.createDirectories(directory);
    this.environment = environment;
  }

  static int freePort() throws IOException {
    while (true) {
      int port = FIRST_PORT + NEXT_PORT.incrementAndGet() % (LAST_PORT - FIRST_PORT);
      try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
        return socket.getLocalPort();
      } catch (BindException e) {
        // In use: try the next one.
      }
    }
  }

  /** Takes arguments that are separated by spaces. */
  void start(String arguments) throws IOException {
    running =
        Optional.of(command(arguments).redirectErrorStream(true).redirectOutput(log()).start());
  }

  /** Runs the program as a client until it succeeds, and returns its output. */
  String run(String arguments) throws IOException, InterruptedException {
    return await(() -> {
      Process client = command(arguments).redirectError(log()).start();
      String output = new String(client.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (client.waitFor() != 0) {
        throw new IOException(arguments + " failed");
      }
      return output;
    });
  }

  /** Repeats a call until the server answers it. */
  @SuppressWarnings("checkstyle:IllegalCatch")
  <T> T await(Callable<T> call) throws IOException, InterruptedException {
    RetryLoop retries = new RetryLoop(SystemRuntime.INSTANCE, Backoff.POLL, Duration.ofMinutes(3));
    while (true) {
      try {
        return call.call();
      } catch (Exception e) {
        if (retries.isTimedOut() || !running.orElseThrow().isAlive()) {
          throw new IOException(
              program + " does not work: " + Files.readString(log().file().toPath()), e);
        }
        retries.pause();
      }
    }
  }

  private ProcessBuilder.Redirect log() {
    return ProcessBuilder.Redirect.appendTo(directory.resolve(program + ".log").toFile());
  }

  private ProcessBuilder command(String arguments) {
    ProcessBuilder builder =
        new ProcessBuilder((program + " " + arguments).split(" ")).directory(directory.toFile());
    builder.environment().putAll(environment);
    return builder;
  }

  /** Kills the server. It can be started again. */
  @Override
  public void close() {
    running.ifPresent(process -> process.destroyForcibly().onExit().join());
  }
}
