package io.sealift.client.follow;

import io.sealift.client.ApiJson;
import io.sealift.client.report.ShellWord;
import io.sealift.file.AtomicFile;
import io.sealift.file.Directories;
import io.sealift.file.Resources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The entries that systemd repeats on this host. Each has a description, and a script that makes
 * one pass. Only root can read them, because a script can hold an access key.
 */
public final class FollowTimers {
  private static final Path SAVED = Path.of("/etc/sealift-follow");
  private static final Path UNITS = Path.of("/etc/systemd/system");
  private static final String UNIT = "sealift-follow@";

  /** The platforms' programs find their servers and logins by these variables. */
  private static final Pattern NEEDED =
      Pattern.compile(
          "PATH|HOME|XDG_(CONFIG|CACHE)_HOME|(OS|INCUS)_\\w+|REGISTRY_AUTH_FILE|SSL_CERT_\\w+"
              + "|SEALIFT_(CA|JAVA_OPTS)|JAVA_HOME|(?i:(https?|no)_proxy)");

  /**
   * An entry with a timer.
   *
   * @param directory has its disks and its last result
   */
  public record Saved(FollowEntry entry, String directory) {}

  private FollowTimers() {}

  /** Whether the host has systemd, and the user may change its units. */
  public static boolean isPossible() {
    return Files.isDirectory(Path.of("/run/systemd/system")) && Files.isWritable(UNITS);
  }

  /** Fails for a user who is not root, if there are any. */
  public static List<Saved> all() throws IOException {
    List<Saved> all = new ArrayList<>();
    for (Path file : Directories.list(SAVED)) {
      if (file.toString().endsWith(".json")) {
        all.add(ApiJson.decode(Files.readAllBytes(file), Saved.class));
      }
    }
    return all;
  }

  /** Whether a timer has an entry with this id. False for a user who cannot see the timers. */
  public static boolean has(FollowEntry entry) {
    return Files.exists(SAVED.resolve(entry.id() + ".json"));
  }

  /** Returns the name of the entry's units, for {@code systemctl} and {@code journalctl}. */
  public static String unit(FollowEntry entry) {
    return UNIT + entry.id();
  }

  /**
   * Adds or replaces a timer, and runs it once: that shows whether its script has all it needs.
   *
   * @param command makes one pass
   * @param cluster the variables that name the cluster, unless the command does
   */
  public static void install(
      FollowEntry entry, HostPrograms programs, List<String> command, Map<String, String> cluster)
      throws IOException, InterruptedException {
    Map<String, String> variables = new TreeMap<>(programs.environment());
    variables.keySet().removeIf(name -> !NEEDED.matcher(name).matches());
    variables.putAll(cluster);
    StringBuilder script = new StringBuilder("# Written by 'sealift image follow'.\n");
    variables.forEach(
        (name, value) -> script.append("export %s=%s%n".formatted(name, ShellWord.quoted(value))));
    script.append(
        command.stream().map(ShellWord::quoted).collect(Collectors.joining(" ", "exec ", "\n")));
    Directories.createPrivate(SAVED);
    AtomicFile.writePrivate(SAVED.resolve(entry.id() + ".sh"), script.toString());
    AtomicFile.writePrivate(
        SAVED.resolve(entry.id() + ".json"),
        ApiJson.pretty(new Saved(entry, programs.directory().toString())));
    for (String kind : List.of(".service", ".timer")) {
      AtomicFile.writePublic(
          UNITS.resolve(UNIT + kind), Resources.text(FollowTimers.class, UNIT + kind));
    }
    programs.run("systemctl", "daemon-reload");
    programs.run("systemctl", "enable", "--now", unit(entry) + ".timer");
    programs.run("systemctl", "start", unit(entry) + ".service");
  }

  /** Ends a timer and its running pass. */
  public static void remove(FollowEntry entry, HostPrograms programs)
      throws IOException, InterruptedException {
    programs.run("systemctl", "disable", "--now", unit(entry) + ".timer");
    programs.run("systemctl", "stop", unit(entry) + ".service");
    // With a pattern, it also succeeds if no pass has failed.
    programs.run("systemctl", "reset-failed", unit(entry) + ".service*");
    Files.deleteIfExists(SAVED.resolve(entry.id() + ".sh"));
    Files.deleteIfExists(SAVED.resolve(entry.id() + ".json"));
  }
}
