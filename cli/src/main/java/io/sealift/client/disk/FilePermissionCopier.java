package io.sealift.client.disk;

import io.sealift.client.report.CommandFailure;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.libc.ErrnoException;
import io.sealift.runtime.libc.Libc;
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
  private static final String ACL_ATTRIBUTE = "system.posix_acl_access";
  private static final int MAX_ACL_BYTES = 64 << 10;
  private static final int GROUP_BITS = 0070;
  private static final int STICKY_WORLD_WRITABLE = 01002;

  // Linux errno values, from asm-generic/errno.h.
  private static final int ENODATA = 61;
  private static final int EOPNOTSUPP = 95;

  private FilePermissionCopier() {}

  /**
   * Checks that a regular file can be replaced. Changes nothing.
   *
   * @throws LocalFileException.InUse if a VM uses it, or if its mount cannot show that
   * @throws CommandFailure if its owner and permissions cannot safely be copied to a new file
   */
  public static void check(Path file) throws IOException, CommandFailure {
    QemuImageLock.requireUnused(file);
    QemuImageLock.requireVisibleLocks(file);
    Optional<Path> loopDevice = BlockDevice.findLoopDevice(file);
    if (loopDevice.isPresent()) {
      throw new LocalFileException.InUse(
          "%s is in use as %s; detach the device, or export to it"
              .formatted(file, loopDevice.get()));
    }
    Path probeFile = Files.createTempFile(Directories.parentOf(file), ".sealift", "");
    try {
      copyPermissions(file, probeFile);
    } finally {
      Files.delete(probeFile);
    }
  }

  /**
   * Copies owner, group, mode and ACL to the new file. It sets only differing values, because some
   * file systems refuse every change.
   *
   * @throws CommandFailure with {@code REFUSED} if they cannot be copied, or another user owns the
   *     older file in a world-writable sticky directory
   */
  public static void copyPermissions(Path source, Path target) throws IOException, CommandFailure {
    PosixFileAttributes sourceAttributes = view(source).readAttributes();
    PosixFileAttributeView view = view(target);
    PosixFileAttributes targetAttributes = view.readAttributes();
    boolean ownerDiffers = !targetAttributes.owner().equals(sourceAttributes.owner());
    // Refuse another user's file in a directory such as /tmp: an attacker could create it there,
    // and would then own the exported disk.
    if (ownerDiffers
        && (mode(Directories.parentOf(source)) & STICKY_WORLD_WRITABLE) == STICKY_WORLD_WRITABLE) {
      throw CommandFailure.refused(
          "--output: %s belongs to %s, and all users can create files there; choose another output"
              .formatted(source, sourceAttributes.owner()));
    }
    try {
      if (!targetAttributes.group().equals(sourceAttributes.group())) {
        view.setGroup(sourceAttributes.group());
      }
      // Skip the ACL if the mode's group bits are all zero: they act as the ACL's mask, so the ACL
      // would have no effect.
      if ((mode(source) & GROUP_BITS) != 0 && Libc.IS_LINUX) {
        copyAcl(source, target);
      }
      if (!targetAttributes.permissions().equals(sourceAttributes.permissions())) {
        view.setPermissions(sourceAttributes.permissions());
      }
      if (ownerDiffers) {
        view.setOwner(sourceAttributes.owner());
      }
    } catch (FileSystemException | ErrnoException | LinkageError e) {
      throw CommandFailure.refused(
          "--output: cannot keep the owner (%s:%s) and rights of %s; run as root, or delete the file"
              .formatted(sourceAttributes.owner(), sourceAttributes.group(), source),
          e);
    }
  }

  private static void copyAcl(Path source, Path target) {
    byte[] acl = readAcl(source);
    if (acl.length > 0) {
      Libc.call("lsetxattr", target, ACL_ATTRIBUTE, acl, acl.length, 0);
    } else if (readAcl(target).length > 0) {
      // Removes the access list that the new file has inherited from its directory.
      Libc.call("lremovexattr", target, ACL_ATTRIBUTE);
    }
  }

  private static byte[] readAcl(Path file) {
    byte[] acl = new byte[MAX_ACL_BYTES];
    try {
      return Arrays.copyOf(
          acl, (int) Libc.callLong("lgetxattr", file, ACL_ATTRIBUTE, acl, acl.length));
    } catch (ErrnoException e) {
      if (e.errno() == ENODATA || e.errno() == EOPNOTSUPP) {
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
