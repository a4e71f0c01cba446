package io.sealift.system.log;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Collects the errors of all roles that the tests of this JVM start, for {@link ErrorLogCheck}.
 * Each harness passes its logs to this class. Thread-safe.
 */
public final class RoleLogs {
  /**
   * A command's format, a role's text and JSON formats, and Java's own line for a thread that dies.
   * A command names no logger's package, so there the lower case of Sealift's messages separates
   * them from Kafka's.
   */
  private static final Pattern ERROR =
      Pattern.compile(
          "^ERROR \\w+: [a-z]|\\S ERROR \\[|\"level\":\"ERROR\"|Exception in thread \"");

  private static final Set<Path> WATCHED = new HashSet<>();

  /** A log is read many times, but each of its lines counts once. */
  private static final Set<String> SEEN = new HashSet<>();

  private static final List<String> ERRORS = new ArrayList<>();

  private RoleLogs() {}

  /** Reads this file after each test, until {@link #finish}. It need not exist yet. */
  public static synchronized void watch(Path file) {
    WATCHED.add(file);
  }

  /** Reads a file for the last time, because its writer has ended and a test may delete it. */
  public static synchronized void finish(Path file) {
    if (read(file)) {
      WATCHED.remove(file);
    }
  }

  /**
   * Collects the errors in a log.
   *
   * @param source the log's file, machine or cluster, for the failure message
   */
  public static synchronized void add(String source, String log) {
    log.lines()
        .filter(ERROR.asPredicate())
        .map(line -> source + ": " + line)
        .filter(SEEN::add)
        .forEach(ERRORS::add);
  }

  /** Returns the errors since the last call, each as one line. */
  static synchronized List<String> takeErrors() {
    WATCHED.forEach(RoleLogs::read);
    List<String> taken = List.copyOf(ERRORS);
    ERRORS.clear();
    return taken;
  }

  /** Returns false if a test has cut the disk's power or deleted the file just now. */
  private static boolean read(Path file) {
    try {
      if (Files.isRegularFile(file)) {
        // Unlike readString, this accepts a character that a killed process has only half written.
        add(file.toString(), new String(Files.readAllBytes(file), StandardCharsets.UTF_8));
      }
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
