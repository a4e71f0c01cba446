package io.sealift.system.cluster;

import io.sealift.runtime.file.Directories;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;

/**
 * Looks for secrets in files: as they are, in hexadecimal, and in base64 at each of its three
 * alignments.
 */
final class FileScan {
  static final int CHUNK_BYTES = 64 << 10;

  private final List<byte[]> patterns = new ArrayList<>();

  FileScan lookFor(byte[] secret) {
    patterns.add(secret.clone());
    String hex = HexFormat.of().formatHex(secret);
    add(hex);
    add(hex.toUpperCase(Locale.ROOT));
    for (int skipped = 0; skipped < 3; skipped++) {
      byte[] shifted = new byte[secret.length + skipped];
      System.arraycopy(secret, 0, shifted, skipped, secret.length);
      // The first and last characters also depend on what stands around.
      String text = Base64.getEncoder().withoutPadding().encodeToString(shifted);
      String inner = text.substring(4, text.length() - 4);
      add(inner);
      add(inner.replace('+', '-').replace('/', '_'));
    }
    return this;
  }

  private void add(String text) {
    patterns.add(text.getBytes(StandardCharsets.US_ASCII));
  }

  /** The files under a directory that hold any of them. */
  List<Path> find(Path directory) throws IOException {
    Search search = new Search();
    List<Path> found = new ArrayList<>();
    for (Path file : files(directory)) {
      try {
        if (search.isIn(file)) {
          found.add(directory.relativize(file));
        }
      } catch (NoSuchFileException e) {
        // The cluster runs on, and deletes what it does not need.
      }
    }
    return found;
  }

  /** Unlike {@code Files.walk}, it does not fail at a file that vanishes meanwhile. */
  private static List<Path> files(Path directory) throws IOException {
    List<Path> files = new ArrayList<>();
    try {
      for (Path entry : Directories.list(directory)) {
        if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
          files.addAll(files(entry));
        } else if (Files.isRegularFile(entry)) {
          files.add(entry);
        }
      }
    } catch (NoSuchFileException e) {
      // The directory itself has vanished.
    }
    return files;
  }

  /**
   * Horspool's search, for many patterns. A window as long as the shortest pattern moves over the
   * file. Its last two bytes tell how far it can jump without passing the start of a pattern.
   */
  private final class Search {
    private final int window = patterns.stream().mapToInt(one -> one.length).min().orElseThrow();
    private final int overlap = patterns.stream().mapToInt(one -> one.length).max().orElseThrow();
    private final int[] jumps = new int[1 << Short.SIZE];
    private final byte[] bytes = new byte[overlap + CHUNK_BYTES];

    Search() {
      Arrays.fill(jumps, window - 1);
      for (byte[] pattern : patterns) {
        for (int start = 0; start <= window - 2; start++) {
          int pair = pair(pattern, start);
          jumps[pair] = Math.min(jumps[pair], window - 2 - start);
        }
      }
    }

    /** Reads in chunks, because each of Kafka's many indexes has 10 MiB of zeros. */
    boolean isIn(Path file) throws IOException {
      try (InputStream input = Files.newInputStream(file)) {
        int length = input.readNBytes(bytes, 0, bytes.length);
        while (!isInChunk(length)) {
          if (length < bytes.length) {
            return false;
          }
          System.arraycopy(bytes, CHUNK_BYTES, bytes, 0, overlap);
          length = overlap + input.readNBytes(bytes, overlap, CHUNK_BYTES);
        }
        return true;
      }
    }

    private boolean isInChunk(int length) {
      int start = 0;
      while (start + window <= length) {
        int jump = jumps[pair(bytes, start + window - 2)];
        if (jump == 0) {
          for (byte[] pattern : patterns) {
            int end = Math.min(length, start + pattern.length);
            if (Arrays.equals(bytes, start, end, pattern, 0, pattern.length)) {
              return true;
            }
          }
        }
        start += Math.max(jump, 1);
      }
      return false;
    }
  }

  private static int pair(byte[] bytes, int start) {
    return (bytes[start] & 0xff) << Byte.SIZE | (bytes[start + 1] & 0xff);
  }
}
