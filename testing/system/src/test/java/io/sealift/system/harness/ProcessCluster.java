package io.sealift.system.harness;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.system.cluster.ClusterClient;
import io.sealift.system.process.SealiftProcess;
import io.sealift.system.process.Terminal;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The driver that runs roles as child processes. A subclass provides their settings: see {@link
 * TrialCluster}, {@link SeparateRoles} and {@link JoinedSites}. Not thread-safe.
 */
public abstract class ProcessCluster implements Cluster {
  protected final Path directory;
  protected final Path outputs;
  private final String readyLine;
  private final Map<Role, SealiftProcess> processes =
      new TreeMap<>(Comparator.comparing(Role::name));

  protected ProcessCluster(Path directory, Path outputs, String readyLine) {
    this.directory = directory;
    this.outputs = outputs;
    this.readyLine = readyLine;
  }

  /** Returns the variables with which a command finds the cluster, as its administrator. */
  public abstract Map<String, String> environment();

  /** By default, each site has a directory that {@code server init} or {@code join} has filled. */
  protected SealiftProcess spawn(Role role, Map<String, String> variables, List<String> wrapper) {
    Path settings = directory.resolve(role.site()).resolve(role.command() + ".properties");
    List<String> line = List.of(role.command(), "--json", "--config", settings.toString());
    return SealiftProcess.startUnder(wrapper, outputs, variables, line);
  }

  /** Starts a role without waiting. A wrapper is a prefix such as {@code ip netns exec NAME}. */
  public SealiftProcess launch(Role role, String... wrapper) {
    return launch(role, Map.of(), wrapper);
  }

  public SealiftProcess launch(Role role, Map<String, String> variables, String... wrapper) {
    processes.put(role, spawn(role, variables, List.of(wrapper)));
    return process(role);
  }

  @Override
  public void start(Role... roles) {
    Stream.of(roles).forEach(this::launch);
    Stream.of(roles).forEach(role -> process(role).awaitLine(readyLine));
  }

  @Override
  public void stop(Role... roles) {
    for (Role role : roles) {
      process(role).signal("TERM");
      process(role).awaitExit();
    }
  }

  @Override
  public void kill(Role... roles) {
    Stream.of(roles).forEach(role -> process(role).kill());
  }

  @Override
  public JsonNode run(String... arguments) {
    return terminal().here(arguments);
  }

  public Terminal terminal() {
    return new Terminal(outputs, environment());
  }

  public ClusterClient client() {
    return terminal().client();
  }

  public Path directory() {
    return directory;
  }

  public SealiftProcess process(Role role) {
    return Objects.requireNonNull(processes.get(role), role.name());
  }

  /** Returns a view of each role's latest process, which may have ended, sorted by name. */
  public Map<Role, SealiftProcess> processes() {
    return Collections.unmodifiableMap(processes);
  }

  @Override
  public void close() {
    processes.values().forEach(SealiftProcess::close);
  }
}
