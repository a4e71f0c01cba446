package io.sealift.system.harness;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.system.process.Shell;
import io.sealift.system.process.Terminal;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The driver whose roles run on machines in Linux namespaces. A subclass names the script that
 * builds them: {@code Lab} has systemd, and {@code Routers} has faulty routers. The machines end
 * with {@link #close} or with this process. Belongs to the test's thread.
 */
public abstract class MachineCluster implements Cluster {
  /** Keeps the namespaces alive until its input ends. Prints "open" when they exist. */
  protected final Process holder;

  private final List<Object> prefix;

  protected MachineCluster(Path script, Path directory, Duration timeout) throws IOException {
    prefix = List.of("timeout", timeout.toSeconds(), script, directory);
    holder =
        new ProcessBuilder(script.toString(), directory.toString(), "open")
            .redirectErrorStream(true)
            .start();
  }

  /** Runs shell commands on a site's machine, and returns their output. They must succeed. */
  public abstract String on(String site, String commands);

  /** Runs a command of the script, which must succeed, and returns its output. */
  public String command(Object... arguments) {
    Stream<Object> line = Stream.concat(prefix.stream(), Stream.of(arguments));
    return Shell.run(Map.of(), line.map(Object::toString).toArray(String[]::new));
  }

  @Override
  public JsonNode run(String... arguments) {
    String line = "sealift '%s' --json 2>/dev/null".formatted(String.join("' '", arguments));
    return new Terminal.Ended(0, on(Role.COORDINATOR.site(), line), "").json();
  }

  @Override
  public void close() throws IOException {
    holder.getOutputStream().close();
    holder.onExit().join();
  }
}
