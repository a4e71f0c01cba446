package io.sealift.client.follow;

import io.sealift.client.ClientStateFileCodec;
import io.sealift.client.ClusterFinder;
import io.sealift.client.report.ShellQuoting;
import io.sealift.runtime.file.AtomicFile;
import io.sealift.runtime.file.ClasspathResources;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.file.StateFile;
import io.sealift.runtime.privilege.RootPathChecks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Manages the systemd timers of {@code image follow}. Each timer has a JSON settings file, and a
 * script that updates the template once. Only root can read these files, because they can contain
 * an access key.
 */
public final class SystemdFollowTimers {
  private static final Path SETTINGS_DIRECTORY = Path.of("/etc/sealift-follow");
  private static final Path UNIT_DIRECTORY = Path.of("/etc/systemd/system");
  private static final String UNIT_PREFIX = "sealift-follow@";

  /**
   * The instance name of the one service that watches all entries. No entry's id lacks a hyphen.
   */
  private static final String WATCHER = "watcher";

  /**
   * The environment variable that marks a run as started by a systemd timer. Only such runs back
   * off after a failure.
   */
  public static final String BY_TIMER = "SEALIFT_BY_TIMER";

  /**
   * Matches environment variables that point to programs or trust settings, which must belong to
   * root because the timer runs as root.
   */
  private static final Pattern PATH_VARIABLES =
      Pattern.compile(
          "JAVA_HOME|SEALIFT_CA|INCUS_(CONF|DIR|GLOBAL_CONF)|REGISTRY_AUTH_FILE|SSL_CERT_\\w+|OS_(CACERT|CLIENT_CONFIG_FILE)");

  /**
   * Matches the environment variables that are copied into a timer's script, because tools such as
   * {@code openstack} need them to find their servers and credentials.
   */
  private static final Pattern FORWARDED_VARIABLES =
      Pattern.compile(
          "PATH|HOME|XDG_(CONFIG|CACHE)_HOME|(OS|INCUS)_\\w+|REGISTRY_AUTH_FILE|SSL_CERT_\\w+"
              + "|SEALIFT_(CA|JAVA_OPTS|TRUSTED_DIRS)|JAVA_HOME|(?i:(https?|all|no)_proxy)");

  /**
   * The saved settings of one installed timer.
   *
   * @param directory the cache directory, with the downloaded disks and the last run's result
   * @param variables the environment of its script; absent if 0.1.0 installed the timer
   */
  public record Saved(
      ImageFollowConfig entry, String directory, Optional<Map<String, String>> variables) {
    /**
     * Returns only the systemd unit name. Omits the environment variables, because they can contain
     * an access key.
     */
    @Override
    public String toString() {
      return unitName(entry);
    }
  }

  private SystemdFollowTimers() {}

  /** Whether the host has systemd, and the user may change its units. */
  public static boolean isAvailable() {
    return Files.isDirectory(Path.of("/run/systemd/system")) && Files.isWritable(UNIT_DIRECTORY);
  }

  /**
   * Returns the saved settings of all installed timers.
   *
   * @throws IOException if timers exist and the user is not root
   */
  public static List<Saved> list() throws IOException {
    List<Saved> timers = new ArrayList<>();
    for (Path file : settingsFiles()) {
      read(file).ifPresent(timers::add);
    }
    return timers;
  }

  /** Returns the settings file of each timer, for a caller that must survive a damaged one. */
  public static List<Path> settingsFiles() throws IOException {
    return Directories.list(SETTINGS_DIRECTORY).stream()
        .filter(file -> file.toString().endsWith(".json"))
        .toList();
  }

  /** Reads one of the {@link #settingsFiles}. Returns empty if it was deleted meanwhile. */
  public static Optional<Saved> read(Path settingsFile) throws IOException {
    return ClientStateFileCodec.file(settingsFile, Saved.class).read();
  }

  /**
   * Returns the saved settings of all timers, or none for a user who cannot read them. A timer's
   * sandbox can read them, although it cannot change any unit.
   */
  public static List<Saved> listIfReadable() throws IOException {
    return Files.isReadable(SETTINGS_DIRECTORY) ? list() : List.of();
  }

  /**
   * Returns the name of the saved login that a timer's script passes with {@code --context}, if
   * any.
   */
  public static Optional<String> context(Saved timer) throws IOException {
    return Pattern.compile("(?m)^exec .* '?--context=([^' \\n]+)'?$")
        .matcher(Files.readString(SETTINGS_DIRECTORY.resolve(timer.entry().id() + ".sh")))
        .results()
        .findFirst()
        .map(match -> match.group(1));
  }

  /**
   * Returns the environment variables of a timer's script, including its cluster credentials.
   *
   * @throws IOException if 0.1.0 installed the timer, and its script is unreadable
   */
  public static Map<String, String> variables(Saved timer) throws IOException {
    return timer.variables().isPresent()
        ? timer.variables().get()
        : legacyVariables(Files.readString(SETTINGS_DIRECTORY.resolve(timer.entry().id() + ".sh")));
  }

  /**
   * Extracts the environment variables from a timer script of Sealift 0.1.0, which saved them
   * nowhere else.
   */
  static Map<String, String> legacyVariables(String script) {
    Map<String, String> variables =
        ClusterFinder.parseVariables(script.replaceAll("(?m)^export |^exec .*", ""));
    variables.replaceAll(
        (name, quotedValue) -> quotedValue.replaceAll("^'|'$", "").replace("'\\''", "'"));
    return variables;
  }

  /**
   * Whether a timer is installed under the id of {@code config}. False for a user who cannot see
   * the timers.
   */
  public static boolean isInstalled(ImageFollowConfig config) {
    return Files.exists(SETTINGS_DIRECTORY.resolve(config.id() + ".json"));
  }

  /**
   * Returns the entries that this host's timers have for an image or a template name. They include
   * those of matching patterns, unless an entry for that one image overrides them.
   */
  public static List<ImageFollowConfig> entriesFor(String image) throws IOException {
    List<ImageFollowConfig> all = listIfReadable().stream().map(Saved::entry).toList();
    Stream<ImageFollowConfig> ofPatterns =
        all.stream()
            .filter(entry ->
                !ImagePattern.isPattern(image)
                    && entry.pattern().filter(pattern -> pattern.matches(image)).isPresent())
            .flatMap(entry -> entry.forImage(image).stream())
            .filter(derived -> all.stream().noneMatch(entry -> entry.overrides(derived)));
    return Stream.concat(
            all.stream().filter(entry -> List.of(entry.image(), entry.name()).contains(image)),
            ofPatterns)
        .toList();
  }

  /**
   * Returns the name that this subscription's systemd timer and service share, without the suffix
   * {@code .timer} or {@code .service}.
   */
  public static String unitName(ImageFollowConfig config) {
    return UNIT_PREFIX + config.id();
  }

  /**
   * Adds or replaces a timer.
   *
   * @param command the command line that the timer runs
   * @param clusterVariables the environment variables that select the cluster; not needed if {@code
   *     command} selects it
   */
  public static void install(
      ImageFollowConfig config,
      HostCommandRunner runner,
      List<String> command,
      Map<String, String> clusterVariables)
      throws IOException, InterruptedException {
    Map<String, String> variables = new TreeMap<>(runner.environment());
    variables.keySet().removeIf(name -> !FORWARDED_VARIABLES.matcher(name).matches());
    variables.putAll(clusterVariables);
    variables.putAll(Map.of("PATH", runner.trustedPath(), BY_TIMER, "1"));
    Directories.createPrivate(SETTINGS_DIRECTORY);
    StateFile<Saved> settingsFile =
        ClientStateFileCodec.file(SETTINGS_DIRECTORY.resolve(config.id() + ".json"), Saved.class);
    // This read throws if the file needs a newer Sealift release, so such a timer is never
    // overwritten.
    var _ = settingsFile.readUnlessDamaged();
    AtomicFile.writePrivate(
        SETTINGS_DIRECTORY.resolve(config.id() + ".sh"), script(variables, command));
    settingsFile.write(new Saved(config, runner.directory().toString(), Optional.of(variables)));
    Map<String, String> watcherVariables = new TreeMap<>(runner.environment());
    watcherVariables.keySet().retainAll(List.of("JAVA_HOME", "SEALIFT_TRUSTED_DIRS", "HOME"));
    watcherVariables.put("PATH", runner.trustedPath());
    AtomicFile.writePrivate(
        SETTINGS_DIRECTORY.resolve(WATCHER + ".sh"),
        script(watcherVariables, List.of(command.get(0), "image", "follow", "--watch")));
    for (String suffix : List.of(".service", ".timer", WATCHER + ".service")) {
      AtomicFile.writePublic(
          UNIT_DIRECTORY.resolve(UNIT_PREFIX + suffix),
          ClasspathResources.text(SystemdFollowTimers.class, UNIT_PREFIX + suffix));
    }
    Directories.create(dropInFile(config).resolveSibling(""));
    AtomicFile.writePublic(dropInFile(config), dropInText(config, runner));
    runner.run("systemctl", "daemon-reload");
    runner.run("systemctl", "enable", "--now", unitName(config) + ".timer");
    // A timer of an earlier release is active already, and so has not started the watcher.
    runner.run("systemctl", "start", UNIT_PREFIX + WATCHER + ".service");
  }

  private static String script(Map<String, String> variables, List<String> command) {
    StringBuilder script = new StringBuilder("# Written by 'sealift image follow'.\n");
    variables.forEach((name, value) ->
        script.append("export %s=%s%n".formatted(name, ShellQuoting.quoted(value))));
    return script
        + command.stream()
            .map(ShellQuoting::quoted)
            .collect(Collectors.joining(" ", "exec ", "\n"));
  }

  /**
   * Starts a pass without waiting for it. Returns false if one is running already, or if a user has
   * stopped the entry's timer.
   */
  public static boolean startIfIdle(ImageFollowConfig config, HostCommandRunner runner)
      throws IOException, InterruptedException {
    List<String> states =
        runner
            .run(
                "systemctl",
                "show",
                "--property=ActiveState",
                "--value",
                unitName(config) + ".timer",
                unitName(config) + ".service")
            .lines()
            .filter(line -> !line.isBlank())
            .toList();
    boolean isIdle =
        states.equals(List.of("active", "inactive")) || states.equals(List.of("active", "failed"));
    if (isIdle) {
      runner.run("systemctl", "start", "--no-block", unitName(config) + ".service");
    }
    return isIdle;
  }

  /** Runs a timer's systemd service immediately, to test that it works in systemd's environment. */
  public static void runNow(ImageFollowConfig config, HostCommandRunner runner)
      throws IOException, InterruptedException {
    runner.run("systemctl", "start", unitName(config) + ".service");
  }

  /**
   * Refuses environment variables, such as {@code JAVA_HOME}, that point to a path which a user
   * other than root can change. The timer runs as root, so that user could take it over.
   */
  public static void requireTrusted(Map<String, String> environment) throws IOException {
    for (Map.Entry<String, String> variable : new TreeMap<>(environment).entrySet()) {
      if (PATH_VARIABLES.matcher(variable.getKey()).matches()
          && variable.getValue().startsWith("/")) {
        RootPathChecks.requireOnlyRoot(
            Path.of(variable.getValue()), variable.getKey(), "copy it to a directory of root");
      }
    }
  }

  private static Path dropInFile(ImageFollowConfig config) {
    return UNIT_DIRECTORY
        .resolve(unitName(config) + ".service.d")
        .resolve("50-sealift-limits.conf");
  }

  /**
   * Returns the text of a systemd drop-in file that restricts this subscription's service to what
   * its platform needs, such as certain writable paths. It adds to the restrictions in the unit
   * file that all subscriptions share.
   */
  private static String dropInText(ImageFollowConfig config, HostCommandRunner runner) {
    if (config.kind().equals(ImageFollowConfig.RUN)) {
      return "# Written by 'sealift image follow'. Sealift cannot know what the program needs, so"
          + " it sets no further limits.\n";
    }
    if (config.kind().equals("proxmox")) {
      return ClasspathResources.text(SystemdFollowTimers.class, "limits-proxmox.conf");
    }
    Map<String, String> environment = runner.environment();
    String home = environment.getOrDefault("HOME", System.getProperty("user.home"));
    boolean isDirectory = config.kind().equals(ImageFollowConfig.DIRECTORY);
    Stream<String> writable =
        Stream.of(
            String.valueOf(runner.directory().getParent()),
            home + "/.config",
            home + "/.cache",
            environment.getOrDefault("XDG_CONFIG_HOME", ""),
            environment.getOrDefault("XDG_CACHE_HOME", ""),
            isDirectory ? config.place() : "");
    return ClasspathResources.text(SystemdFollowTimers.class, "limits-client.conf")
        // A trusted directory may belong to another user, such as the web server's.
        + (isDirectory ? "CapabilityBoundingSet=CAP_DAC_OVERRIDE\n" : "")
        + writable
            .filter(path -> path.startsWith("/"))
            .map(path ->
                "ReadWritePaths=\"-%s\"\n"
                    .formatted(path.replaceAll("[\"\\\\]", "\\\\$0").replace("%", "%%")))
            .collect(Collectors.joining());
  }

  /** Disables a timer, stops its service if it is running, and deletes its files. */
  public static void remove(ImageFollowConfig config, HostCommandRunner runner)
      throws IOException, InterruptedException {
    runner.run("systemctl", "disable", "--now", unitName(config) + ".timer");
    runner.run("systemctl", "stop", unitName(config) + ".service");
    // With a glob, reset-failed also succeeds if the unit never failed.
    runner.run("systemctl", "reset-failed", unitName(config) + ".service*");
    Files.deleteIfExists(dropInFile(config));
    // Delete the systemd drop-in directory, unless it still contains the user's own overrides.
    var _ = dropInFile(config).resolveSibling("").toFile().delete();
    Files.deleteIfExists(SETTINGS_DIRECTORY.resolve(config.id() + ".sh"));
    Files.deleteIfExists(SETTINGS_DIRECTORY.resolve(config.id() + ".json"));
  }
}
