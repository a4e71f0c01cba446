package io.sealift.operations.backup;

import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The files of one part of a backup.
 *
 * @param files by name
 */
public record BackupContents(Map<String, byte[]> files) {
  public BackupContents {
    // Sorted, so that equal files give equal JSON.
    files = Collections.unmodifiableMap(new TreeMap<>(files));
  }

  /** Returns no bytes if there is no such file. */
  public byte[] bytes(String name) {
    return files.getOrDefault(name, new byte[0]);
  }

  /** Returns an empty text if there is no such file. */
  public String text(String name) {
    return new String(bytes(name), StandardCharsets.UTF_8);
  }
}
