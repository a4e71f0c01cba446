package io.sealift.runtime.file;

import io.sealift.runtime.privilege.RootPathChecks;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/** Keeps the secrets that Sealift writes beside a user's work out of {@code git add}. */
public final class GitIgnore {
  private static final String FILE = ".gitignore";

  private GitIgnore() {}

  /**
   * Makes Git ignore Sealift's entries in an existing directory. A directory without other entries
   * ignores itself. In any other, the user's files and rules stay as they are.
   *
   * @param names the files and directories that Sealift writes there
   */
  public static void add(Path directory, Collection<String> names) throws IOException {
    Path file = directory.resolve(FILE);
    if (Files.notExists(file, LinkOption.NOFOLLOW_LINKS)) {
      boolean isOwn =
          Directories.list(directory).stream()
              .allMatch(entry -> names.contains(String.valueOf(entry.getFileName())));
      AtomicFile.createPrivate(file, isOwn ? "*\n" : "/" + FILE + "\n" + rules(names, List.of()));
    } else if (Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS) && Files.isWritable(file)) {
      RootPathChecks.requireSafeLocation(directory);
      List<String> lines = Files.readAllLines(file, StandardCharsets.ISO_8859_1);
      String missing = rules(names, lines);
      if (!lines.equals(List.of("*")) && !missing.isEmpty()) {
        Files.writeString(
            file, "\n" + missing, StandardOpenOption.APPEND, LinkOption.NOFOLLOW_LINKS);
      }
    }
  }

  private static String rules(Collection<String> names, List<String> existing) {
    return names.stream()
        .sorted()
        .map(name -> "/" + name)
        .filter(rule -> !existing.contains(rule))
        .map(rule -> rule + "\n")
        .collect(Collectors.joining());
  }
}
