package io.sealift.benchmark.large;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/**
 * All files that a directory had at any call of {@link #addFrom}, with hard links counted once. So
 * it gives the space of many versions, although the store keeps only the last one.
 */
final class StoredFiles {
  /** The time tells a new file from a deleted one that had the same inode. */
  private record Identity(Object inode, FileTime written) {}

  private final Map<Identity, Long> sizes = new HashMap<>();

  void addFrom(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
        sizes.put(
            new Identity(attributes.fileKey(), attributes.lastModifiedTime()), attributes.size());
      }
    }
  }

  long bytes() {
    return sizes.values().stream().mapToLong(Long::longValue).sum();
  }
}
