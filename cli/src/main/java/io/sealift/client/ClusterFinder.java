package io.sealift.client;

import io.sealift.client.report.CommandFailure;
import io.sealift.protocol.api.Remedy;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.privilege.RootPathChecks;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.RetryLoop;
import io.sealift.runtime.schedule.SystemRuntime;
import io.sealift.security.signature.AccessKey;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Finds the cluster that a command talks to. The first match wins:
 *
 * <ol>
 *   <li>the option {@code --dir} or {@code --context};
 *   <li>{@code SEALIFT_LOGIN}, {@code SEALIFT_DIR} or {@code SEALIFT_ENDPOINT};
 *   <li>the current saved context.
 * </ol>
 *
 * <p>Unless an option names the cluster, {@code SEALIFT_*} variables override individual settings.
 * Combining them with {@code SEALIFT_LOGIN} is an error, because a forgotten variable would
 * silently change the identity or the cluster.
 */
public final class ClusterFinder {

  private static final int MAX_FILE_BYTES = 64 << 10;
  private static final Duration START_TIMEOUT = Duration.ofMinutes(3);
  private static final List<String> OVERRIDE_VARIABLES =
      List.of(
          ClientSettings.ENDPOINT,
          ClientSettings.ACCESS_KEY_ID,
          ClientSettings.ACCESS_KEY_SECRET,
          ClientSettings.AUTHORITIES,
          ClientSettings.CONSOLE);

  private final Map<String, String> environment;

  private final Consumer<String> messages;

  /** Creates a finder that prints no messages, even while it waits for a local cluster to start. */
  public ClusterFinder(Map<String, String> environment) {
    this(environment, message -> {});
  }

  /**
   * Creates a finder.
   *
   * @param messages receives a message when the finder waits for a local cluster to start, or when
   *     it ignores {@code SEALIFT_LOGIN}
   */
  public ClusterFinder(Map<String, String> environment, Consumer<String> messages) {
    this.environment = Map.copyOf(environment);
    this.messages = messages;
  }

  /**
   * A cluster that was found.
   *
   * @param source where its settings come from
   * @param console the address for browsers
   * @param trial the directory of {@code sealift up}, if the address comes from one
   * @param isStopped returns true while the cluster is known to be stopped
   */
  public record Cluster(
      ClientSettings settings,
      ClusterSettingsSource source,
      URI console,
      Optional<Path> trial,
      BooleanSupplier isStopped) {}

  /**
   * The {@code SEALIFT_*} variables that give a cluster's address and access key, and where they
   * were found. {@code directory} is the trial cluster's directory, if the address came from one.
   */
  private record Variables(
      Map<String, String> values,
      Optional<ClusterSettingsSource> source,
      Optional<Path> directory) {
    Variables(Map<String, String> values, Optional<ClusterSettingsSource> source) {
      this(values, source, Optional.empty());
    }
  }

  /**
   * Finds the cluster. If {@code sealift up} is starting it, waits for that.
   *
   * @param directory the value of {@code --dir}
   * @param context the value of {@code --context}
   * @throws CommandFailure with {@code USAGE} if the settings are missing or conflict, {@code
   *     NOT_FOUND} for an unknown context, or {@code FAILED} if a trial does not start in time
   */
  public Cluster find(Optional<Path> directory, Optional<String> context)
      throws CommandFailure, InterruptedException {
    Variables variables = resolveVariables(directory, context);
    if (variables.source().isEmpty()) {
      throw CommandFailure.usage(
              "no cluster found: no saved cluster is in use\n"
                  + "if you have run 'server init' or 'join' with sudo, use sudo now too\n"
                  + "otherwise name a directory with --dir or SEALIFT_DIR, or use 'login' or"
                  + " SEALIFT_LOGIN")
          .with(Remedy.of("to start a trial cluster", "up"));
    }
    ClientSettings settings = ClientSettings.of(variables.values());
    URI console =
        ClientSettings.endpoint(
            ClientSettings.CONSOLE,
            variables
                .values()
                .getOrDefault(ClientSettings.CONSOLE, settings.endpoint().toString()));
    Optional<TrialClusterStartupLock> portLock =
        variables
            .directory()
            .map(root -> TrialClusterStartupLock.listening(root, console.getPort()))
            .filter(TrialClusterStartupLock::fileExists);
    return new Cluster(
        settings,
        variables.source().get(),
        console,
        variables.directory(),
        () -> portLock.isPresent() && !portLock.get().isHeld());
  }

  /**
   * Finds the access key alone, for commands that call no coordinator.
   *
   * @throws CommandFailure with {@code USAGE} if no key is set, or {@code NOT_FOUND} for an unknown
   *     context
   */
  public AccessKey findAccessKey(Optional<Path> directory, Optional<String> context)
      throws CommandFailure, InterruptedException {
    return ClientSettings.accessKey(resolveVariables(directory, context).values());
  }

  private Variables resolveVariables(Optional<Path> directory, Optional<String> context)
      throws CommandFailure, InterruptedException {
    if (directory.isPresent() && context.isPresent()) {
      throw CommandFailure.usage("--dir and --context: use only one of them");
    }
    if (directory.isPresent() || context.isPresent()) {
      Variables explicit =
          directory.isPresent()
              ? ofDirectory(directory.get())
              : ofContext(context.get(), SavedContexts.of(environment));
      String authorities = environment.getOrDefault(ClientSettings.AUTHORITIES, "");
      explicit.values().putIfAbsent(ClientSettings.AUTHORITIES, authorities);
      if (environment.containsKey(ClientSettings.LOGIN)) {
        messages.accept(
            "using %s, not %s".formatted(explicit.source().orElseThrow(), ClientSettings.LOGIN));
      }
      return explicit;
    }
    // Treat an empty SEALIFT_LOGIN as set, and so as an error: a script that failed to obtain its
    // login must not fall back to the saved administrator login.
    String login = environment.get(ClientSettings.LOGIN);
    if (login != null) {
      return ofLogin(login);
    }
    Variables variables = defaultVariables();
    String address = environment.getOrDefault(ClientSettings.ENDPOINT, "");
    if (!address.isBlank() && !address.equals(variables.values().get(ClientSettings.ENDPOINT))) {
      variables = new Variables(variables.values(), variables.source());
    }
    for (String name : OVERRIDE_VARIABLES) {
      String value = environment.getOrDefault(name, "");
      if (!value.isBlank()) {
        variables.values().put(name, value);
      }
    }
    return variables;
  }

  private Variables ofLogin(String text) throws CommandFailure {
    Map<String, String> values = ClientSettings.ofLogin(ClientSettings.LOGIN, text).variables();
    List<String> conflicts =
        Stream.concat(Stream.of(ClientSettings.DIRECTORY), values.keySet().stream())
            .filter(name -> !environment.getOrDefault(name, "").isBlank())
            .toList();
    if (!conflicts.isEmpty()) {
      throw CommandFailure.usage(
          "%s is a whole login: unset it, or unset %s"
              .formatted(ClientSettings.LOGIN, String.join(" ", conflicts)));
    }
    values.putIfAbsent(
        ClientSettings.AUTHORITIES, environment.getOrDefault(ClientSettings.AUTHORITIES, ""));
    return new Variables(
        values, Optional.of(new ClusterSettingsSource.Environment(ClientSettings.LOGIN)));
  }

  /** The directory that {@code SEALIFT_DIR} names. An empty value names none. */
  public static Optional<Path> namedDirectory(Map<String, String> environment) {
    return Optional.ofNullable(environment.get(ClientSettings.DIRECTORY))
        .filter(name -> !name.isBlank())
        .map(Path::of);
  }

  /** Returns a warning if an environment variable overrides the current saved context. */
  public Optional<String> overrideWarning(String context) {
    return Stream.of(ClientSettings.LOGIN, ClientSettings.DIRECTORY, ClientSettings.ENDPOINT)
        .filter(name -> !environment.getOrDefault(name, "").isBlank())
        .findFirst()
        .map(source ->
            "Here, commands still use %s, unless you add --context %s.".formatted(source, context));
  }

  private Variables defaultVariables() throws CommandFailure, InterruptedException {
    Optional<Path> directory = namedDirectory(environment);
    if (directory.isPresent()) {
      return ofDirectory(directory.get());
    }
    if (!environment.getOrDefault(ClientSettings.ENDPOINT, "").isBlank()) {
      return new Variables(
          new HashMap<>(),
          Optional.of(new ClusterSettingsSource.Environment(ClientSettings.ENDPOINT)));
    }

    SavedContexts contexts = SavedContexts.of(environment);
    return contexts.current().isPresent()
        ? ofContext(contexts.current().get(), contexts)
        : new Variables(new HashMap<>(), Optional.empty());
  }

  /**
   * Reads the settings of a saved login (context). Even for a local trial cluster, it uses the
   * saved address and key, so that files in that cluster's directory cannot redirect commands.
   */
  private Variables ofContext(String name, SavedContexts contexts)
      throws CommandFailure, InterruptedException {
    Optional<Path> trial = contexts.trialDirectory(name);
    Map<String, String> variables = contexts.variables(name);
    if (trial.isPresent()) {
      awaitStart(trial.get());
      // Reload the saved settings: starting the cluster may have changed its port or access key.
      variables = SavedContexts.of(environment).variables(name);
      if (Files.notExists(trial.get()) || !variables.containsKey(ClientSettings.ENDPOINT)) {
        throw CommandFailure.usage(
                "context %s: no cluster runs in %s; choose another with 'context use NAME'"
                    .formatted(name, trial.get()))
            .with(Remedy.of("to start one", "up"));
      }
    }
    return new Variables(
        new HashMap<>(variables), Optional.of(new ClusterSettingsSource.Context(name)), trial);
  }

  private void awaitStart(Path directory) throws InterruptedException, CommandFailure {
    TrialClusterStartupLock startLock = TrialClusterStartupLock.starting(directory);
    if (startLock.isHeld()) {
      messages.accept("waiting for the cluster in %s to start".formatted(directory));
      RetryLoop retries = new RetryLoop(SystemRuntime.INSTANCE, Backoff.NEARBY, START_TIMEOUT);
      while (startLock.isHeld()) {
        if (retries.isTimedOut()) {
          throw CommandFailure.failed(
              "the cluster in %s is still starting after %d minutes; see the output of sealift up"
                  .formatted(directory, START_TIMEOUT.toMinutes()));
        }
        retries.pause();
      }
    }
  }

  private Variables ofDirectory(Path directory) throws CommandFailure, InterruptedException {
    try {
      RootPathChecks.requireSafeLocation(directory);
    } catch (IOException e) {
      throw CommandFailure.refused(Directories.reason(e), e);
    }
    awaitStart(directory);
    Path file = directory.resolve(ClientSettings.FILE);
    try {
      if (Files.size(file) > MAX_FILE_BYTES || !Files.isRegularFile(file)) {
        throw CommandFailure.usage(
            "cannot read %s: too large, or not a regular file".formatted(file));
      }
      return new Variables(
          parseVariables(Files.readString(file)),
          Optional.of(new ClusterSettingsSource.Directory(directory)),
          Optional.of(directory));
    } catch (IOException e) {
      if (Files.isDirectory(directory.resolve("regions"))) {
        throw CommandFailure.usage("cannot read " + file, e)
            .with(Remedy.of("to start this cluster", "up"));
      }
      throw CommandFailure.usage(
          "cannot read %s: check the path; for an installed cluster, log in and name no directory"
              .formatted(file),
          e);
    }
  }

  /** Reads lines {@code NAME=value}. */
  public static Map<String, String> parseVariables(String text) {
    Map<String, String> values = new HashMap<>();
    for (String line : text.lines().toList()) {
      int separatorIndex = line.indexOf('=');
      if (separatorIndex > 0 && !line.startsWith("#")) {
        values.put(
            line.substring(0, separatorIndex).strip(), line.substring(separatorIndex + 1).strip());
      }
    }
    return values;
  }
}
