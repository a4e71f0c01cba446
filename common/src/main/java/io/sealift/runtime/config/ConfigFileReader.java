package io.sealift.runtime.config;

import io.sealift.runtime.file.Directories;
import io.sealift.runtime.privilege.RootPathChecks;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;

/**
 * Reads small UTF-8 text files strictly: configuration in the syntax of {@link Properties}, and
 * secrets.
 */
final class ConfigFileReader {
  private static final long MAX_BYTES = 256 << 10;

  private ConfigFileReader() {}

  /**
   * Returns the entries of a configuration file. A key that appears twice is reported in {@code
   * problems}.
   */
  static Map<String, String> readEntries(Path file, List<String> problems) {
    Map<String, String> entries = new TreeMap<>();
    try {
      new Properties() {
        @Override
        public synchronized Object put(Object key, Object value) {
          if (entries.put((String) key, (String) value) != null) {
            problems.add(key + ": is set twice");
          }
          return value;
        }
      }.load(new StringReader(readText(file)));
    } catch (IOException e) {
      problems.add("%s: %s".formatted(file, reason(e)));
    } catch (IllegalArgumentException e) {
      problems.add("%s: has a malformed \\u escape".formatted(file));
    }
    return entries;
  }

  /** Reads a file with one secret, without the line end that editors add. */
  static String readSecret(Path file) throws IOException {
    String text = readText(file);
    if (Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_READ)) {
      throw new IOException("every user can read the file: run chmod o-r " + file);
    }
    return text.stripTrailing();
  }

  private static String readText(Path file) throws IOException {
    if (!Files.isRegularFile(file)) {
      throw new IOException(Directories.missingFileReason(file));
    }
    RootPathChecks.requireSafeContent(file);
    if (Files.size(file) > MAX_BYTES) {
      throw new IOException("is larger than 256 KiB");
    }
    String text = Files.readString(file, StandardCharsets.UTF_8);
    if (text.startsWith("\uFEFF")) {
      throw new IOException("starts with a byte order mark");
    }
    return text;
  }

  static String reason(IOException failure) {
    if (failure instanceof CharacterCodingException) {
      return "is not UTF-8 text";
    }
    if (failure instanceof AccessDeniedException denied) {
      return "this user may not read " + denied.getFile();
    }
    String message = failure.getMessage();
    return message == null ? "cannot be read" : message;
  }
}
