package io.sealift.runtime.file;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * Builds the path of a working file next to a user's file, by appending a suffix to its name. If
 * that comes close to the file system's limit of 255 bytes, the name is shortened and its hash is
 * added.
 */
public final class SidecarPath {
  private static final int MAX_NAME_BYTES = 255;

  /**
   * The bytes of a file name that are reserved for further suffixes, such as that of a temporary
   * file.
   */
  private static final int RESERVE_BYTES = 15;

  private static final int MAX_BYTES_PER_CHARACTER = 3;

  private SidecarPath() {}

  public static Path of(Path file, String suffix) {
    String name = String.valueOf(file.getFileName());
    if (utf8Length(name + suffix) <= MAX_NAME_BYTES - RESERVE_BYTES) {
      return file.resolveSibling(name + suffix);
    }
    String hashedSuffix = "~%08x%s".formatted(name.hashCode(), suffix);
    int keptCharacters =
        (MAX_NAME_BYTES - RESERVE_BYTES - utf8Length(hashedSuffix)) / MAX_BYTES_PER_CHARACTER;
    // Do not split a surrogate pair.
    int length =
        Character.isHighSurrogate(name.charAt(keptCharacters - 1))
            ? keptCharacters - 1
            : keptCharacters;
    return file.resolveSibling(name.substring(0, length) + hashedSuffix);
  }

  private static int utf8Length(String name) {
    return name.getBytes(StandardCharsets.UTF_8).length;
  }
}
