package io.sealift.operations.backup;

import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The files of one part of a backup.
 *
 * @param files the content of each file, by file name
 */
public record BackupContents(Map<String, byte[]> files) {
  public BackupContents {
    // Sorted, so that equal files give equal JSON.
    files = Collections.unmodifiableMap(new TreeMap<>(files));
  }

  /** Returns the content of the named file, or an empty array if there is no such file. */
  public byte[] bytes(String name) {
    return files.getOrDefault(name, new byte[0]);
  }

  /** Returns the named file as UTF-8 text, or an empty string if there is no such file. */
  public String text(String name) {
    return new String(bytes(name), StandardCharsets.UTF_8);
  }
}
