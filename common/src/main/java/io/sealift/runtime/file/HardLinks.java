package io.sealift.runtime.file;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * Tells a file system without hard links, such as exFAT or many FUSE mounts, from one that fails.
 */
public final class HardLinks {
  /** The texts of EPERM, EOPNOTSUPP and ENOSYS, because Java does not expose errno. */
  private static final Pattern UNSUPPORTED =
      Pattern.compile("(?i)not (permitted|supported|implemented)");

  private HardLinks() {}

  /** Creates a hard link. Returns false if the file system has none. */
  public static boolean tryCreate(Path link, Path existing) throws IOException {
    try {
      Files.createLink(link, existing);
      return true;
    } catch (UnsupportedOperationException e) {
      return false;
    } catch (FileSystemException e) {
      if (UNSUPPORTED.matcher(String.valueOf(e.getReason())).find()) {
        return false;
      }
      throw e;
    }
  }
}
