package io.sealift.agent;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/** What can happen to a cache file with two records. */
enum CacheDamage {
  DELETED,
  CUT,
  FLIPPED,
  SWAPPED_RECORDS,
  DIRECTORY,
  LINK;

  void applyTo(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    Files.delete(file);
    switch (this) {
      case DELETED -> {}
      case CUT -> Files.write(file, Arrays.copyOf(bytes, bytes.length / 2 - 1));
      case FLIPPED -> {
        bytes[bytes.length / 4] ^= 1;
        bytes[bytes.length * 3 / 4] ^= 1;
        Files.write(file, bytes);
      }
      case SWAPPED_RECORDS -> Files.write(file, TwoVersions.moved(bytes, bytes.length / 2));
      case DIRECTORY -> Files.createDirectory(file);
      case LINK ->
          Files.createSymbolicLink(file, Files.write(file.resolveSibling("elsewhere"), bytes));
    }
  }
}
