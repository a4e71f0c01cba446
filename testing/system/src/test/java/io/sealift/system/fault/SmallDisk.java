package io.sealift.system.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.system.process.Shell;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import org.awaitility.Awaitility;

/**
 * A small file system in a file. It can be full, and it can lose power: then all data that was not
 * synced is gone. Without the right to mount, it is a plain directory.
 */
final class SmallDisk implements AutoCloseable {
  private static final int MEBIBYTES = 1536;
  private static final int LAST_BYTES = 64 << 10;

  /**
   * The kernel's own test of power cuts, EXT4_IOC_SHUTDOWN without a flush of the log: from now on
   * nothing reaches the disk.
   */
  private static final String CUT =
      "open F, '<', $ARGV[0] or die $!; $b = pack 'L', 2; defined ioctl F, 0x8004587d, $b or die"
          + " $!";

  private final Path image;
  private final Path root;
  private final Path filler;
  private final boolean mounted;
  private boolean isFull;

  SmallDisk(Path parent) throws IOException {
    image = parent.resolve("disk.ext4");
    root = Files.createDirectories(parent.resolve("disk"));
    filler = root.resolve("filler");
    try (FileChannel file =
        FileChannel.open(image, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      file.write(ByteBuffer.allocate(1), ((long) MEBIBYTES << 20) - 1);
    }
    mounted =
        Shell.exitCode("mkfs.ext4", "-q", "-m", "0", image.toString()) == 0
            && Shell.exitCode("mount", "-o", "loop,discard", image.toString(), root.toString())
                == 0;
  }

  Path root() {
    return root;
  }

  /** Whether it is a file system, not a plain directory. */
  boolean isOwn() {
    return mounted;
  }

  /** Takes the last byte. */
  void fill() throws IOException {
    isFull = true;
    // The cluster writes at the same time, so each step takes only half of the space that is left.
    long size = 0;
    for (long half = half(); half > LAST_BYTES; half = half()) {
      size += half;
      Shell.run("fallocate", "-l", Long.toString(size), filler.toString());
    }
    try (FileChannel file =
        FileChannel.open(filler, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
      while (file.write(ByteBuffer.allocate(LAST_BYTES)) > 0) {
        // Until the disk refuses.
      }
    } catch (IOException e) {
      assertThat(e).hasMessageContaining("No space left");
    }
  }

  private long half() throws IOException {
    return Files.getFileStore(root).getUsableSpace() / 2;
  }

  void makeRoom() throws IOException {
    isFull = false;
    Files.deleteIfExists(filler);
  }

  /** Lays an empty file system over a directory. */
  Repair coverEmpty(Path directory) {
    Shell.run("mount", "-t", "tmpfs", "-o", "size=64m", "none", directory.toString());
    return () -> uncover(directory);
  }

  /** Makes a directory read-only. */
  Repair coverReadOnly(Path directory) {
    Shell.run("mount", "--bind", directory.toString(), directory.toString());
    // Refused while a process writes a file that it opened since the line above.
    Awaitility.await(directory + " is read-only")
        .atMost(Duration.ofSeconds(20))
        .until(() -> Shell.exitCode("mount", "-o", "remount,bind,ro", directory.toString()) == 0);
    return () -> uncover(directory);
  }

  // A power cut takes covers away, too.
  private static void uncover(Path directory) {
    if (Shell.exitCode("mountpoint", "-q", directory.toString()) == 0) {
      Shell.run("umount", "-l", directory.toString());
    }
  }

  /** Cuts the power. All processes that use the disk must end before the power returns. */
  void cutPower() {
    Shell.run("perl", "-e", CUT, root.toString());
  }

  /** The disk as it is after the cut. */
  void restorePower() throws IOException {
    unmount();
    Shell.run("mount", "-o", "loop,discard", image.toString(), root.toString());
    if (!isFull) {
      makeRoom(); // The filler returns if its deletion was not synced.
    }
  }

  private void unmount() throws IOException {
    Awaitility.await("nobody uses " + root)
        .atMost(Duration.ofSeconds(20))
        .until(() -> Shell.exitCode("umount", "-R", root.toString()) == 0);
    // Each new mount namespace, also of another test, holds a copy of the mount. The disk would
    // stay without power. Linux drops all copies when their mount point is deleted.
    Files.delete(root);
    Files.createDirectory(root);
    Awaitility.await("nobody else holds " + image)
        .atMost(Duration.ofSeconds(20))
        .until(() ->
            Shell.exitCode("sh", "-c", "test -z \"$(losetup -j $0)\"", image.toString()) == 0);
  }

  @Override
  public void close() {
    try {
      if (mounted) {
        unmount();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
