package io.sealift.benchmark.fleet;

import io.sealift.runtime.libc.Libc;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/**
 * A machine on a simulated network: a thread in its own Linux network namespace. Threads and
 * processes inherit the namespace of the thread that starts them. Thus many agents can share one
 * JVM and its compiled code, while each has its own address. The namespace has no name, and
 * disappears with its last user. Needs root. Thread-safe.
 */
public final class NetworkHost implements AutoCloseable {

  /** From {@code linux/sched.h}. */
  private static final int CLONE_NEWNET = 0x40000000;

  private final ExecutorService thread = Executors.newSingleThreadExecutor();
  private final String threadId;

  public NetworkHost() throws IOException, InterruptedException {
    threadId = await(thread.submit(NetworkHost::enterNewNamespace));
  }

  /** Whether this user may create namespaces on this machine. */
  public static boolean isPermitted() throws IOException, InterruptedException {
    return new ProcessBuilder("unshare", "--net", "--mount", "true").start().waitFor() == 0;
  }

  private static String enterNewNamespace() throws IOException {
    Libc.call("unshare", CLONE_NEWNET);
    return String.valueOf(Path.of("/proc/thread-self").toRealPath().getFileName());
  }

  /** Identifies the namespace in {@code ip link ... netns ID}. */
  public String id() {
    return threadId;
  }

  /** Runs the work on a new thread of this machine. */
  <T> Future<T> start(Callable<T> work) {
    FutureTask<T> task = new FutureTask<>(work);
    thread.execute(() -> new Thread(task, "host-" + threadId).start());
    return task;
  }

  /** Runs the work on a new thread of this machine, and waits for its result. */
  public <T> T call(Callable<T> work) throws IOException, InterruptedException {
    return await(start(work));
  }

  /** Starts a process that Linux kills when this machine is closed, or when this JVM dies. */
  public Process spawn(ProcessBuilder process) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("setpriv", "--pdeathsig", "KILL"));
    command.addAll(process.command());
    return await(thread.submit(() -> process.command(command).start()));
  }

  /**
   * Runs a shell script, and returns its output.
   *
   * @throws IOException with the output, if a command fails
   */
  public String shell(String script) throws IOException, InterruptedException {
    Process shell =
        spawn(
            new ProcessBuilder("sh", "-ec", "PATH=$PATH:/usr/sbin\n" + script)
                .redirectErrorStream(true));
    String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (shell.waitFor() != 0) {
      throw new IOException("%s: %s".formatted(script, output));
    }
    return output;
  }

  /** Waits for work that has its own timeout. Any failure of it becomes an {@link IOException}. */
  static <T> T await(Future<T> work) throws IOException, InterruptedException {
    try {
      return work.get();
    } catch (ExecutionException e) {
      throw new IOException(e.getCause());
    }
  }

  @Override
  public void close() {
    thread.shutdown();
  }
}
