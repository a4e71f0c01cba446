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
  private static final Path SAVED = Path.of("/etc/sealift-follow");
  private static final Path UNITS = Path.of("/etc/systemd/system");
  private static final String UNIT = "sealift-follow@";

  /**
   * The environment variable that marks a run as started by a systemd timer. Only such runs back
   * off after a failure.
   */
  public static final String BY_TIMER = "SEALIFT_BY_TIMER";

  /**
   * Matches environment variables that point to programs or trust settings, which must belong to
   * root because the timer runs as root.
   */
  private static final Pattern NAMES_A_FILE =
      Pattern.compile(
          "JAVA_HOME|SEALIFT_CA|INCUS_(CONF|DIR|GLOBAL_CONF)|REGISTRY_AUTH_FILE|SSL_CERT_\\w+|OS_(CACERT|CLIENT_CONFIG_FILE)");

  /**
   * Matches the environment variables that are copied into a timer's script, because tools such as
   * {@code openstack} need them to find their servers and credentials.
   */
  private static final Pattern NEEDED =
      Pattern.compile(
          "PATH|HOME|XDG_(CONFIG|CACHE)_HOME|(OS|INCUS)_\\w+|REGISTRY_AUTH_FILE|SSL_CERT_\\w+"
              + "|SEALIFT_(CA|JAVA_OPTS)|JAVA_HOME|(?i:(https?|all|no)_proxy)");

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
      return unit(entry);
    }
  }

  private SystemdFollowTimers() {}

  /** Whether the host has systemd, and the user may change its units. */
  public static boolean isPossible() {
    return Files.isDirectory(Path.of("/run/systemd/system")) && Files.isWritable(UNITS);
  }

  /**
   * Returns the saved settings of all installed timers.
   *
   * @throws IOException if timers exist and the user is not root
   */
  public static List<Saved> all() throws IOException {
    List<Saved> all = new ArrayList<>();
    for (Path file : Directories.list(SAVED)) {
      if (file.toString().endsWith(".json")) {
        ClientStateFileCodec.file(file, Saved.class).read().ifPresent(all::add);
      }
    }
    return all;
  }

  /**
   * Returns the environment variables of a timer's script, including its cluster credentials.
   *
   * @throws IOException if 0.1.0 installed the timer, and its script is unreadable
   */
  public static Map<String, String> variables(Saved timer) throws IOException {
    return timer.variables().isPresent()
        ? timer.variables().get()
        : legacyVariables(Files.readString(SAVED.resolve(timer.entry().id() + ".sh")));
  }

  /**
   * Extracts the environment variables from a timer script of Sealift 0.1.0, which saved them
   * nowhere else.
   */
  static Map<String, String> legacyVariables(String script) {
    Map<String, String> variables =
        ClusterFinder.read(script.replaceAll("(?m)^export |^exec .*", ""));
    variables.replaceAll((name, word) -> word.replaceAll("^'|'$", "").replace("'\\''", "'"));
    return variables;
  }

  /**
   * Whether a timer is installed under the id of {@code entry}. False for a user who cannot see the
   * timers.
   */
  public static boolean has(ImageFollowConfig entry) {
    return Files.exists(SAVED.resolve(entry.id() + ".json"));
  }

  /** Whether a timer is installed with exactly the settings of {@code entry}. */
  public static boolean repeats(ImageFollowConfig entry) throws IOException {
    return all().stream().map(Saved::entry).anyMatch(entry::equals);
  }

  /**
   * Returns the name that this subscription's systemd timer and service share, without the suffix
   * {@code .timer} or {@code .service}.
   */
  public static String unit(ImageFollowConfig entry) {
    return UNIT + entry.id();
  }

  /**
   * Adds or replaces a timer.
   *
   * @param command the command line that the timer runs
   * @param cluster the environment variables that select the cluster; not needed if {@code command}
   *     selects it
   */
  public static void install(
      ImageFollowConfig entry,
      HostCommandRunner programs,
      List<String> command,
      Map<String, String> cluster)
      throws IOException, InterruptedException {
    Map<String, String> variables = new TreeMap<>(programs.environment());
    variables.keySet().removeIf(name -> !NEEDED.matcher(name).matches());
    variables.putAll(cluster);
    variables.putAll(Map.of("PATH", programs.path(), BY_TIMER, "1"));
    StringBuilder script = new StringBuilder("# Written by 'sealift image follow'.\n");
    variables.forEach(
        (name, value) ->
            script.append("export %s=%s%n".formatted(name, ShellQuoting.quoted(value))));
    script.append(
        command.stream().map(ShellQuoting::quoted).collect(Collectors.joining(" ", "exec ", "\n")));
    Directories.createPrivate(SAVED);
    StateFile<Saved> description =
        ClientStateFileCodec.file(SAVED.resolve(entry.id() + ".json"), Saved.class);
    // This read throws if the file needs a newer Sealift release, so such a timer is never
    // overwritten.
    var unused = description.readUnlessDamaged();
    AtomicFile.writePrivate(SAVED.resolve(entry.id() + ".sh"), script.toString());
    description.write(new Saved(entry, programs.directory().toString(), Optional.of(variables)));
    for (String kind : List.of(".service", ".timer")) {
      AtomicFile.writePublic(
          UNITS.resolve(UNIT + kind),
          ClasspathResources.text(SystemdFollowTimers.class, UNIT + kind));
    }
    Directories.create(limitsOf(entry).resolveSibling(""));
    AtomicFile.writePublic(limitsOf(entry), limits(entry, programs));
    programs.run("systemctl", "daemon-reload");
    programs.run("systemctl", "enable", "--now", unit(entry) + ".timer");
  }

  /** Runs a timer's systemd service immediately, to test that it works in systemd's environment. */
  public static void runNow(ImageFollowConfig entry, HostCommandRunner programs)
      throws IOException, InterruptedException {
    programs.run("systemctl", "start", unit(entry) + ".service");
  }

  /**
   * Refuses environment variables, such as {@code JAVA_HOME}, that point to a path which a user
   * other than root can change. The timer runs as root, so that user could take it over.
   */
  public static void requireTrusted(Map<String, String> environment) throws IOException {
    for (Map.Entry<String, String> variable : new TreeMap<>(environment).entrySet()) {
      if (NAMES_A_FILE.matcher(variable.getKey()).matches()
          && variable.getValue().startsWith("/")) {
        RootPathChecks.requireOnlyRoot(
            Path.of(variable.getValue()), variable.getKey(), "copy it to a directory of root");
      }
    }
  }

  private static Path limitsOf(ImageFollowConfig entry) {
    return UNITS.resolve(unit(entry) + ".service.d").resolve("50-sealift-limits.conf");
  }

  /**
   * Returns the text of a systemd drop-in file that restricts this subscription's service to what
   * its platform needs, such as certain writable paths. It adds to the restrictions in the unit
   * file that all subscriptions share.
   */
  private static String limits(ImageFollowConfig entry, HostCommandRunner programs) {
    if (entry.kind().equals(ImageFollowConfig.RUN)) {
      return "# Written by 'sealift image follow'. Sealift cannot know what the program needs, so"
          + " it sets no further limits.\n";
    }
    if (entry.kind().equals("proxmox")) {
      return ClasspathResources.text(SystemdFollowTimers.class, "limits-proxmox.conf");
    }
    Map<String, String> environment = programs.environment();
    String home = environment.getOrDefault("HOME", System.getProperty("user.home"));
    Stream<String> writable =
        Stream.of(
            String.valueOf(programs.directory().getParent()),
            home + "/.config",
            home + "/.cache",
            environment.getOrDefault("XDG_CONFIG_HOME", ""),
            environment.getOrDefault("XDG_CACHE_HOME", ""));
    return ClasspathResources.text(SystemdFollowTimers.class, "limits-client.conf")
        + writable
            .filter(path -> path.startsWith("/"))
            .map(
                path ->
                    "ReadWritePaths=\"-%s\"\n"
                        .formatted(path.replaceAll("[\"\\\\]", "\\\\$0").replace("%", "%%")))
            .collect(Collectors.joining());
  }

  /** Disables a timer, stops its service if it is running, and deletes its files. */
  public static void remove(ImageFollowConfig entry, HostCommandRunner programs)
      throws IOException, InterruptedException {
    programs.run("systemctl", "disable", "--now", unit(entry) + ".timer");
    programs.run("systemctl", "stop", unit(entry) + ".service");
    // With a glob, reset-failed also succeeds if the unit never failed.
    programs.run("systemctl", "reset-failed", unit(entry) + ".service*");
    Files.deleteIfExists(limitsOf(entry));
    // Delete the systemd drop-in directory, unless it still contains the user's own overrides.
    var unused = limitsOf(entry).resolveSibling("").toFile().delete();
    Files.deleteIfExists(SAVED.resolve(entry.id() + ".sh"));
    Files.deleteIfExists(SAVED.resolve(entry.id() + ".json"));
  }
}
