package io.sealift.system.cluster;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Lists files while a cluster renames and deletes them. {@code Files.walk} fails then. */
public final class FileTree {
  private FileTree() {}

  /** The regular files under a directory, sorted. Empty if the directory does not exist. */
  public static Stream<Path> files(Path directory) {
    File[] entries = directory.toFile().listFiles();
    return entries == null
        ? Stream.empty()
        : Stream.of(entries)
            .map(File::toPath)
            .sorted()
            .flatMap(entry ->
                Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)
                    ? files(entry)
                    : Stream.of(entry).filter(Files::isRegularFile));
  }
}
