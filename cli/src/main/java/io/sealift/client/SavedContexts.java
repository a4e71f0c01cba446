package io.sealift.client;

import io.sealift.client.report.CommandFailure;
import io.sealift.net.dial.Urls;
import io.sealift.protocol.api.Remedy;
import io.sealift.runtime.file.AtomicFile;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.file.FileLocks;
import io.sealift.runtime.file.StateFile;
import io.sealift.runtime.privilege.RootPathChecks;
import io.sealift.runtime.privilege.UntrustedPathException;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.RetryLoop;
import io.sealift.runtime.schedule.SystemRuntime;
import io.sealift.security.signature.AccessKey;
import java.io.IOException;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The clusters that a user has logged in to, by name, with their access keys. They are in {@code
 * contexts.json} in the user's configuration directory, which only the user can read.
 */
public final class SavedContexts {

  private static final String TRIAL_NAME = "trial";

  private final Optional<Path> file;
  private final Optional<String> current;
  private final SortedMap<String, Map<String, String>> contexts;

  private record Content(Optional<String> current, Map<String, Map<String, String>> contexts) {}

  private SavedContexts(
      Optional<Path> file,
      Optional<String> current,
      SortedMap<String, Map<String, String>> contexts) {
    this.file = file;
    this.current = current;
    this.contexts = contexts;
  }

  /**
   * Loads the saved contexts from {@code contexts.json} in the user's configuration directory.
   *
   * @throws CommandFailure with {@code FAILED} if the file is unreadable, damaged or needs a newer
   *     Sealift, or {@code REFUSED} if this process runs as root and another user could have
   *     changed the file
   */
  public static SavedContexts of(Map<String, String> environment) throws CommandFailure {
    return load(
        directory(environment).map(configDirectory -> configDirectory.resolve("contexts.json")));
  }

  private static SavedContexts load(Optional<Path> file) throws CommandFailure {
    SortedMap<String, Map<String, String>> contexts = new TreeMap<>();
    if (file.isEmpty() || !Files.exists(file.get())) {
      return new SavedContexts(file, Optional.empty(), contexts);
    }
    try {
      RootPathChecks.requireSafeContent(file.get());
      Content saved =
          ClientStateFileCodec.file(file.get(), Content.class)
              .read()
              .orElse(new Content(Optional.empty(), Map.of()));
      saved.contexts().forEach((name, variables) -> contexts.put(name, new TreeMap<>(variables)));
      return new SavedContexts(
          file, saved.current().filter(saved.contexts()::containsKey), contexts);
    } catch (UntrustedPathException e) {
      throw CommandFailure.refused("HOME: " + e.getMessage(), e);
    } catch (UpgradeNeededException e) {
      throw CommandFailure.failed(String.valueOf(e.getMessage()), e);
    } catch (StateFile.DamagedException e) {
      throw CommandFailure.failed(
          "%s is damaged: delete it, and log in again".formatted(file.get()), e);
    } catch (IOException e) {
      throw CommandFailure.failed("cannot read " + file.get(), e);
    }
  }

  /**
   * Returns {@code $XDG_CONFIG_HOME/sealift}, or else {@code $HOME/.config/sealift}, whether or not
   * it exists. Empty if neither variable is set.
   */
  public static Optional<Path> directory(Map<String, String> environment) {
    String configHome = environment.getOrDefault("XDG_CONFIG_HOME", "");
    String home = environment.getOrDefault("HOME", "");
    if (configHome.isBlank() && home.isBlank()) {
      return Optional.empty();
    }
    Path directory = configHome.isBlank() ? Path.of(home, ".config") : Path.of(configHome);
    return Optional.of(directory.resolve("sealift"));
  }

  /** The context that commands use when nothing else names a cluster. */
  public Optional<String> current() {
    return current;
  }

  /**
   * Maps each context's name to its {@code SEALIFT_*} variables, from which {@link ClientSettings}
   * are built.
   */
  public SortedMap<String, Map<String, String>> all() {
    return Collections.unmodifiableSortedMap(contexts);
  }

  /**
   * Returns the settings of the named context (a saved login), as a map of {@code SEALIFT_*}
   * variables.
   *
   * @throws CommandFailure with {@code NOT_FOUND} for an unknown context
   */
  public Map<String, String> variables(String name) throws CommandFailure {
    Map<String, String> variables = contexts.get(name);
    if (variables == null) {
      throw contexts.isEmpty()
          ? CommandFailure.notFound("no context '%s': there are none".formatted(name))
              .with(Remedy.of("to save one", "login"))
          : CommandFailure.notFound(
              "no context '%s'; there are: %s"
                  .formatted(name, String.join(", ", contexts.keySet())));
    }
    return variables;
  }

  /**
   * Returns the default context name: the host, or host and port if another cluster is saved under
   * that name.
   */
  public String nameFor(ClientSettings settings) {
    URI endpoint = settings.endpoint();
    Map<String, String> saved = contexts.get(Urls.host(endpoint));
    return saved == null || endpoint.toString().equals(saved.get(ClientSettings.ENDPOINT))
        ? Urls.host(endpoint)
        : endpoint.getAuthority();
  }

  /** Returns the id of a context's access key, if there is such a context. */
  public Optional<String> accessKeyId(String name) {
    return Optional.ofNullable(contexts.get(name))
        .map(saved -> saved.get(ClientSettings.ACCESS_KEY_ID));
  }

  /**
   * Returns a copy of {@code settings} that uses the access key saved for the cluster at {@code
   * savedFor}. Returns {@code settings} unchanged if no such key is saved.
   */
  public ClientSettings withSavedKey(ClientSettings settings, URI savedFor) {
    String name = nameFor(new ClientSettings(savedFor, settings.accessKey(), Optional.empty()));
    Map<String, String> saved = contexts.getOrDefault(name, Map.of());
    String id = saved.get(ClientSettings.ACCESS_KEY_ID);
    String secret = saved.get(ClientSettings.ACCESS_KEY_SECRET);
    return id == null || secret == null
        ? settings
        : new ClientSettings(
            settings.endpoint(), new AccessKey(id, secret), settings.authorities());
  }

  /**
   * Adds or replaces a context, and makes it the current one.
   *
   * @throws CommandFailure with {@code USAGE} if there is no home directory
   */
  public void save(String name, ClientSettings settings) throws IOException, CommandFailure {
    update(currentName -> {
      contexts.put(name, settings.variables());
      return Optional.of(name);
    });
  }

  /**
   * Adds or replaces a context. It becomes the current one only if there is none.
   *
   * @throws CommandFailure with {@code USAGE} if {@code HOME} is not set
   */
  public void saveWithoutSwitching(String name, ClientSettings settings)
      throws IOException, CommandFailure {
    update(currentName -> {
      contexts.put(name, settings.variables());
      return currentName.or(() -> Optional.of(name));
    });
  }

  /**
   * Saves variables in the context of the local trial cluster in {@code directory}, and makes that
   * context current. A new context may reuse the name of a deleted trial cluster.
   *
   * @return the context's name
   * @throws CommandFailure with {@code USAGE} if {@code HOME} is not set
   */
  public String saveTrial(Path directory, Map<String, String> variables)
      throws IOException, CommandFailure {
    Path absoluteDirectory = directory.toAbsolutePath().normalize();
    update(currentName -> {
      String name =
          findTrialContext(absoluteDirectory).orElseGet(() -> addTrialContext(absoluteDirectory));
      variables(name).putAll(variables);
      return Optional.of(name);
    });
    return findTrialContext(absoluteDirectory).orElseThrow();
  }

  private Optional<String> findTrialContext(Path directory) {
    return contexts.keySet().stream()
        .filter(name -> trialDirectory(name).equals(Optional.of(directory)))
        .findFirst();
  }

  private String addTrialContext(Path directory) {
    String name = TRIAL_NAME;
    for (int number = 2;
        contexts.containsKey(name) && trialDirectory(name).filter(Files::notExists).isEmpty();
        number++) {
      name = TRIAL_NAME + "-" + number;
    }
    contexts.put(name, new TreeMap<>(Map.of(ClientSettings.DIRECTORY, directory.toString())));
    return name;
  }

  /**
   * Returns the trial cluster's directory, if the named context was created by {@code sealift up}.
   */
  Optional<Path> trialDirectory(String name) {
    return ClusterFinder.namedDirectory(contexts.getOrDefault(name, Map.of()));
  }

  /**
   * Makes a context the current one.
   *
   * @throws CommandFailure with {@code NOT_FOUND} for an unknown context
   */
  public void use(String name) throws IOException, CommandFailure {
    var _ = variables(name);
    update(currentName -> Optional.of(name));
  }

  /**
   * Deletes a context with its access key.
   *
   * @throws CommandFailure with {@code NOT_FOUND} for an unknown context
   */
  public void delete(String name) throws IOException, CommandFailure {
    var _ = variables(name);
    update(currentName -> {
      contexts.remove(name);
      return currentName.filter(selected -> !selected.equals(name));
    });
  }

  /** Changes {@link #contexts}, and returns the new current context. */
  private interface Edit {
    Optional<String> apply(Optional<String> current) throws CommandFailure;
  }

  /** Reads the file again and changes it under a lock, so that parallel commands lose no login. */
  private void update(Edit edit) throws IOException, CommandFailure {
    Path target =
        file.orElseThrow(
            () -> CommandFailure.usage("HOME is not set: there is no place to save contexts"));

    // File locks exclude only other processes.
    synchronized (SavedContexts.class) {
      try (FileChannel lock = openLock(target)) {
        acquire(lock, target);
        SavedContexts saved = load(file);
        contexts.clear();
        contexts.putAll(saved.contexts);
        Optional<String> currentName = edit.apply(saved.current);
        ClientStateFileCodec.file(target, Content.class).update(new Content(currentName, contexts));
      }
    }
  }

  private static FileChannel openLock(Path target) throws IOException, CommandFailure {
    try {
      Directories.createPrivate(Directories.parentOf(target));
      Path lock = target.resolveSibling(".contexts.lock");
      RootPathChecks.requireSafeLocation(lock);
      return FileChannel.open(
          lock,
          Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE),
          PosixFilePermissions.asFileAttribute(AtomicFile.PRIVATE));
    } catch (FileSystemException e) {
      throw CommandFailure.failed(
          "cannot save logins: %s; set XDG_CONFIG_HOME to a writable directory, or use SEALIFT_LOGIN"
              .formatted(Directories.reason(e)),
          e);
    }
  }

  private static void acquire(FileChannel lock, Path target) throws CommandFailure {
    RetryLoop retries =
        new RetryLoop(SystemRuntime.INSTANCE, Backoff.NEARBY, Duration.ofSeconds(30));
    try {
      while (FileLocks.acquire(target, lock::tryLock) == null) {
        if (retries.isTimedOut()) {
          throw CommandFailure.failed("another command keeps %s locked; end it".formatted(target));
        }
        retries.pause();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw CommandFailure.failed("interrupted", e);
    } catch (IOException e) {
      // Some network file systems have no locks. A single command must still work there.
    }
  }
}
