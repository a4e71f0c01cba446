package io.sealift.client.follow;

import io.sealift.model.digest.Hashes;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;

/**
 * Writes the tar archives that Incus and OCI registries import, and computes the SHA-256 hashes
 * that identify them.
 */
final class TarFile {
  private TarFile() {}

  /** Writes a tar archive with a single file, whose user id and group id are both {@code owner}. */
  static void write(Path archive, String name, Path content, long owner) throws IOException {
    try (var tar =
        new TarArchiveOutputStream(new BufferedOutputStream(Files.newOutputStream(archive)))) {
      // Use POSIX extended headers, because plain ustar headers limit a file to 8 GiB.
      tar.setBigNumberMode(TarArchiveOutputStream.BIGNUMBER_POSIX);
      TarArchiveEntry entry = new TarArchiveEntry(name);
      entry.setSize(Files.size(content));
      entry.setModTime(0);
      entry.setUserId(owner);
      entry.setGroupId(owner);
      entry.setUserName("");
      tar.putArchiveEntry(entry);
      Files.copy(content, tar);
      tar.closeArchiveEntry();
    }
  }

  /** Returns the SHA-256 of these files, one after the other, in hexadecimal digits. */
  static String sha256(Path... files) throws IOException {
    MessageDigest digest = Hashes.newSha256();
    for (Path file : files) {
      Files.copy(file, new DigestOutputStream(OutputStream.nullOutputStream(), digest));
    }
    return HexFormat.of().formatHex(digest.digest());
  }
}
