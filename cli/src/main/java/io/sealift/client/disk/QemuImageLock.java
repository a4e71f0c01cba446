package io.sealift.client.disk;

import io.sealift.client.format.DiskFileRange;
import io.sealift.runtime.libc.ErrnoException;
import io.sealift.runtime.libc.Libc;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds out whether a running QEMU uses a file or block device. QEMU locks byte 100 + n of a disk
 * for each permission n that it has, and byte 200 + n for each permission that it denies to others.
 * A check takes no lock, and needs only the right to read. It finds no locks on other systems than
 * Linux. Thread-safe.
 */
public final class QemuImageLock {
  private static final Range ANY_USE = new Range(100, 299);

  /** The file bytes that QEMU locks for the permissions "write", "write unchanged" and "resize". */
  private static final Range WRITING = new Range(101, 103);

  // From asm-generic/fcntl.h: two commands, two types of locks, and the layout of struct flock.
  private static final int F_OFD_GETLK = 36;
  private static final int F_OFD_SETLK = 37;
  private static final short F_WRLCK = 1;
  private static final short F_UNLCK = 2;
  private static final int FLOCK_BYTES = 32;
  private static final int FLOCK_START = 8;
  private static final int FLOCK_LENGTH = 16;

  private static final Path PROC_LOCKS = Path.of("/proc/locks");
  private static final File PROC_DIRECTORY = new File("/proc");

  /**
   * Local file systems, for which {@code /proc/locks} is complete. For NFS, it lacks other clients'
   * locks.
   */
  private static final Set<String> LOCAL_FILE_SYSTEMS =
      Set.of("ext4", "xfs", "btrfs", "zfs", "tmpfs");

  /** The options with which a mount of NFS or SMB keeps its locks from other machines. */
  private static final Pattern LOCAL_LOCKS_OPTION =
      Pattern.compile("\\b(nolock|local_lock=(all|posix)|nobrl)\\b");

  private record Range(long first, long last) {}

  private QemuImageLock() {}

  /**
   * Checks, before a file or device is overwritten, that no VM has it open, not even read-only as a
   * backing file. Does nothing if the file is missing.
   *
   * @throws LocalFileException.InUse if a VM uses it
   * @throws AccessDeniedException if the user cannot read it, so that its locks are unknown
   */
  public static void requireUnused(Path disk) throws IOException {
    if (isLocked(disk, ANY_USE)) {
      throw new LocalFileException.InUse(
          "%s is in use by a VM; stop the VM, or choose another output".formatted(disk));
    }
  }

  /**
   * Checks that the locks of VMs on other machines would be visible for this existing file.
   *
   * @throws LocalFileException.InUse if it is on a share that is mounted without locks
   */
  static void requireVisibleLocks(Path disk) throws IOException {
    if (Libc.IS_LINUX && mountOf(disk).filter(QemuImageLock::hidesLocks).isPresent()) {
      throw new LocalFileException.InUse(
          "%s is on a share without locks, so a VM on another machine may be using it; if none does, delete the file first"
              .formatted(disk));
    }
  }

  /**
   * Checks that no VM has this file or device open for writing. Read-only use, such as for a
   * backing file, is allowed. Does nothing if the file is missing.
   *
   * @param displayPath the path to name in the error message
   * @throws LocalFileException.InUse if a VM can write it
   * @throws AccessDeniedException if the user cannot read it
   */
  public static void requireNoWriter(Path disk, Path displayPath) throws IOException {
    if (isLocked(disk, WRITING)) {
      throw new LocalFileException.InUse(
          "%s is in use by a VM; stop the VM, or import a snapshot of the disk"
              .formatted(displayPath));
    }
  }

  private static boolean isLocked(Path disk, Range range) throws IOException {
    if (!Libc.IS_LINUX
        || !Files.exists(disk)
        || !(Files.isRegularFile(disk) || DiskFileRange.isBlockDevice(disk))) {
      return false;
    }
    if (!Files.isReadable(disk)) {
      throw new AccessDeniedException(disk.toString());
    }
    if (DiskFileRange.isBlockDevice(disk) && isLockedUnderAnotherName(disk, range)) {
      return true;
    }
    // For a small local file, check /proc/locks first, because that is faster than the first
    // native call.
    if (SparseFileExtents.isSmall(disk) && isLocal(disk) && !isInProcLocks(disk, range)) {
      return false;
    }
    try {
      return queryKernel(disk, range);
    } catch (ErrnoException | LinkageError e) {
      return Files.isReadable(PROC_LOCKS) && isInProcLocks(disk, range);
    }
  }

  /**
   * Whether a process has locked this device through another device file, as happens because
   * libvirt gives each VM its own /dev. Scans the open files of all processes; only root sees those
   * of other users.
   */
  private static boolean isLockedUnderAnotherName(Path device, Range range) {
    for (File process : entries(PROC_DIRECTORY)) {
      for (File fdInfo : entries(new File(process, "fdinfo"))) {
        Path openFile = process.toPath().resolve("fd/" + fdInfo.getName());
        try {
          if (hasLock(fdInfo.toPath(), "\\d+", range)
              && DiskFileRange.isBlockDevice(openFile)
              && BlockDevice.overlap(device, openFile)) {
            return true;
          }
        } catch (IOException e) {
          // The process has closed the file, or belongs to another user.
        }
      }
    }
    return false;
  }

  private static File[] entries(File directory) {
    return Objects.requireNonNullElse(directory.listFiles(), new File[0]);
  }

  /** Whether the file is on a local file system. False if unknown, as in a chroot. */
  private static boolean isLocal(Path file) {
    return Files.isReadable(PROC_LOCKS)
        && mountOf(file)
            .filter(mount -> LOCAL_FILE_SYSTEMS.contains(mount.split(" ", 2)[0]))
            .isPresent();
  }

  /** Returns the type, the source and the options of the file's mount, separated by spaces. */
  private static Optional<String> mountOf(Path file) {
    try {
      String device = BlockDevice.majorAndMinor((long) Files.getAttribute(file, "unix:dev"));
      Matcher mount =
          Pattern.compile("(?m)^\\d+ \\d+ " + device + " .* - (.+)")
              .matcher(Files.readString(BlockDevice.MOUNTS));
      return mount.find() ? Optional.of(mount.group(1)) : Optional.empty();
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** Whether a mount, in the form of {@link #mountOf}, cannot show the locks of other machines. */
  static boolean hidesLocks(String mount) {
    return LOCAL_LOCKS_OPTION.matcher(mount.substring(mount.lastIndexOf(' ') + 1)).find();
  }

  /**
   * Whether {@code /proc/locks} lists a lock on this byte range of the file. Identifies the file by
   * its inode alone, because on btrfs the device number in that list differs from the one that
   * {@code stat} returns.
   */
  private static boolean isInProcLocks(Path disk, Range range) throws IOException {
    return hasLock(PROC_LOCKS, String.valueOf(Files.getAttribute(disk, "unix:ino")), range);
  }

  private static boolean hasLock(Path lockList, String inodePattern, Range range)
      throws IOException {
    Matcher lock =
        Pattern.compile("ADVISORY .*:" + inodePattern + " (\\d+) (\\d+)")
            .matcher(Files.readString(lockList));
    while (lock.find()) {
      if (Long.parseLong(lock.group(1)) <= range.last()
          && Long.parseLong(lock.group(2)) >= range.first()) {
        return true;
      }
    }
    return false;
  }

  /**
   * Asks the kernel ({@code F_OFD_GETLK}) whether any process has locked this byte range. Java's
   * API has no such query: it could only try to take the lock, which needs write access.
   */
  private static boolean queryKernel(Path disk, Range range) {
    byte[] flock = encodeWriteLock(range);
    int descriptor = Libc.call("open", disk, Libc.CLOSE_ON_EXEC);
    try {
      Libc.call("fcntl", descriptor, F_OFD_GETLK, flock);
      return ByteBuffer.wrap(flock).order(ByteOrder.nativeOrder()).getShort(0) != F_UNLCK;
    } finally {
      Libc.call("close", descriptor);
    }
  }

  /**
   * Takes QEMU's locks on a disk, so that no VM can start with it. The locks last until {@code
   * descriptor}, which must be writable, is closed.
   *
   * @throws ErrnoException if a VM uses it
   */
  static void acquire(int descriptor) {
    Libc.call("fcntl", descriptor, F_OFD_SETLK, encodeWriteLock(ANY_USE));
  }

  private static byte[] encodeWriteLock(Range range) {
    return ByteBuffer.allocate(FLOCK_BYTES)
        .order(ByteOrder.nativeOrder())
        .putShort(0, F_WRLCK)
        .putLong(FLOCK_START, range.first())
        .putLong(FLOCK_LENGTH, range.last() - range.first() + 1)
        .array();
  }
}
