package io.sealift.system.compatibility;

import io.sealift.model.digest.Hashes;
import io.sealift.system.process.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The directory with the files that one release has written. */
record Recording(Path directory) {
  static final Path ALL = Path.of("src/test/resources/releases").toAbsolutePath();

  static List<Recording> all() throws IOException {
    try (Stream<Path> entries = Files.list(ALL)) {
      return entries.filter(Files::isDirectory).sorted().map(Recording::new).toList();
    }
  }

  Path cluster() {
    return directory.resolve("cluster.tar.gz");
  }

  Path messages() {
    return directory.resolve("messages.txt");
  }

  Path interfaces() {
    return directory.resolve("interfaces.txt");
  }

  Path checksums() {
    return directory.resolve("SHA256SUMS");
  }

  /** Hashes the files as they are now. */
  List<String> presentChecksums() throws IOException {
    List<String> lines = new ArrayList<>();
    for (Path file : List.of(cluster(), interfaces(), messages())) {
      lines.add(Hashes.sha256Hex(Files.readAllBytes(file)) + "  " + file.getFileName());
    }
    return lines;
  }

  String tag() {
    return "refs/tags/v" + this;
  }

  /** False also without Git, and in a checkout without tags. */
  boolean isTagged() {
    return Shell.exitCode("git", "rev-parse", "--verify", tag()) == 0;
  }

  @Override
  public String toString() {
    return String.valueOf(directory.getFileName());
  }
}
