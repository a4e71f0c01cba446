package io.sealift.client.disk;

import com.sun.jna.LastErrorException;
import com.sun.jna.Platform;
import io.sealift.client.report.CommandFailure;
import io.sealift.runtime.file.Directories;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.Arrays;
import java.util.Optional;

/** Passes the owner, group, mode and access list of a file on to its replacement. Thread-safe. */
public final class FilePermissionCopier {
  private static final String ACCESS_LIST = "system.posix_acl_access";
  private static final int MAX_LIST_BYTES = 64 << 10;
  private static final int GROUP_BITS = 0070;
  private static final int STICKY_AND_OPEN = 01002;

  // Linux errno values, from asm-generic/errno.h.
  private static final int ENODATA = 61;
  private static final int EOPNOTSUPP = 95;

  private FilePermissionCopier() {}

  /**
   * Checks that a regular file can be replaced. Changes nothing.
   *
   * @throws LocalFileException.InUse if a VM uses it
   * @throws CommandFailure if its owner and permissions cannot safely be copied to a new file
   */
  public static void check(Path file) throws IOException, CommandFailure {
    QemuImageLock.requireUnused(file);
    Optional<Path> loop = BlockDevice.loopOf(file);
    if (loop.isPresent()) {
      throw new LocalFileException.InUse(
          "%s is in use as %s; detach the device, or export to it".formatted(file, loop.get()));
    }
    Path trial = Files.createTempFile(Directories.of(file), ".sealift", "");
    try {
      copyPermissions(file, trial);
    } finally {
      Files.delete(trial);
    }
  }

  /**
   * Copies owner, group, mode and ACL to the new file. It sets only differing values, because some
   * file systems refuse every change.
   *
   * @throws CommandFailure with {@code REFUSED} if they cannot be copied, or another user owns the
   *     older file in a world-writable sticky directory
   */
  public static void copyPermissions(Path older, Path newer) throws IOException, CommandFailure {
    PosixFileAttributes wanted = view(older).readAttributes();
    PosixFileAttributeView view = view(newer);
    PosixFileAttributes found = view.readAttributes();
    boolean isForeign = !found.owner().equals(wanted.owner());
    // Refuse another user's file in a directory such as /tmp: an attacker could create it there,
    // and would then own the exported disk.
    if (isForeign && (mode(Directories.of(older)) & STICKY_AND_OPEN) == STICKY_AND_OPEN) {
      throw CommandFailure.refused(
          "--output: %s belongs to %s, and all users can create files there; choose another output"
              .formatted(older, wanted.owner()));
    }
    try {
      if (!found.group().equals(wanted.group())) {
        view.setGroup(wanted.group());
      }
      // Skip the ACL if the mode's group bits are all zero: they act as the ACL's mask, so the ACL
      // would have no effect.
      if ((mode(older) & GROUP_BITS) != 0 && Platform.isLinux()) {
        passAccessList(older, newer);
      }
      if (!found.permissions().equals(wanted.permissions())) {
        view.setPermissions(wanted.permissions());
      }
      if (isForeign) {
        view.setOwner(wanted.owner());
      }
    } catch (FileSystemException | LastErrorException | LinkageError e) {
      throw CommandFailure.refused(
          "--output: cannot keep the owner (%s:%s) and rights of %s; run as root, or delete the file"
              .formatted(wanted.owner(), wanted.group(), older),
          e);
    }
  }

  private static void passAccessList(Path older, Path newer) {
    byte[] list = accessList(older);
    if (list.length > 0) {
      Libc.lsetxattr(newer.toString(), ACCESS_LIST, list, list.length, 0);
    } else if (accessList(newer).length > 0) {
      // Removes the access list that the new file has inherited from its directory.
      Libc.lremovexattr(newer.toString(), ACCESS_LIST);
    }
  }

  private static byte[] accessList(Path file) {
    byte[] list = new byte[MAX_LIST_BYTES];
    try {
      return Arrays.copyOf(
          list, (int) Libc.lgetxattr(file.toString(), ACCESS_LIST, list, list.length));
    } catch (LastErrorException e) {
      if (e.getErrorCode() == ENODATA || e.getErrorCode() == EOPNOTSUPP) {
        return new byte[0];
      }
      throw e;
    }
  }

  private static int mode(Path file) throws IOException {
    return (int) Files.getAttribute(file, "unix:mode");
  }

  private static PosixFileAttributeView view(Path file) {
    return Files.getFileAttributeView(
        file, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
  }
}
