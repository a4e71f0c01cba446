package io.sealift.runtime.file;

import io.sealift.runtime.privilege.RootPathChecks;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/**
 * A file that only this process and its children can open. On Linux it has no name, so its space is
 * freed however the process ends. On other systems, {@link #close} deletes it.
 */
public final class TemporaryFile implements AutoCloseable {
  /** Space that must stay free, because untrusted input may be larger than the disk. */
  private static final long MIN_FREE_BYTES = 64L << 20;

  private final FileChannel channel;
  private final Path filePath;
  private final Optional<Path> descriptor;

  private TemporaryFile(FileChannel channel, Path filePath, Optional<Path> descriptor) {
    this.channel = channel;
    this.filePath = filePath;
    this.descriptor = descriptor;
  }

  /**
   * Creates an empty file on the directory's file system.
   *
   * @throws IOException also if root would write into a directory of another user
   */
  public static TemporaryFile create(Path directory) throws IOException {
    RootPathChecks.requireSafeLocation(directory);
    Path filePath = Files.createTempFile(directory, "sealift-", ".tmp");
    FileChannel channel =
        FileChannel.open(filePath, StandardOpenOption.READ, StandardOpenOption.WRITE);
    try {
      Optional<Path> descriptor = descriptorOf(filePath);
      if (descriptor.isPresent()) {
        Files.delete(filePath);
      }
      return new TemporaryFile(channel, filePath, descriptor);
    } catch (IOException e) {
      channel.close();
      Files.deleteIfExists(filePath);
      throw e;
    }
  }

  /**
   * Finds the file's entry in {@code /proc/PID/fd}, which can still be opened after the file is
   * unlinked.
   */
  private static Optional<Path> descriptorOf(Path file) throws IOException {
    Path descriptors = Path.of("/proc", Long.toString(ProcessHandle.current().pid()), "fd");
    if (!Files.isDirectory(descriptors)) {
      return Optional.empty();
    }
    try (DirectoryStream<Path> openDescriptors = Files.newDirectoryStream(descriptors)) {
      for (Path descriptor : openDescriptors) {
        if (leadsTo(descriptor, file)) {
          return Optional.of(descriptor);
        }
      }
    }
    return Optional.empty();
  }

  private static boolean leadsTo(Path descriptor, Path file) {
    try {
      return Files.isSameFile(descriptor, file);
    } catch (IOException e) {
      // Another thread has closed this descriptor after it was listed.
      return false;
    }
  }

  /**
   * Checks that the disk of a file that is being written still has free space. Also accepts the
   * {@link #path} of a temporary file that has no name.
   *
   * @throws IOException if less is free than 64 MiB, or than {@link DiskReserve#forCommands}
   */
  public static void requireSpace(Path file) throws IOException {
    long free = file.toFile().getUsableSpace();
    long reserve = Math.max(MIN_FREE_BYTES, DiskReserve.forCommands(file));
    if (free < reserve) {
      Path filePath = Files.isSymbolicLink(file) ? Files.readSymbolicLink(file) : file;
      throw new IOException(
          "No space left in %s: %d MiB must stay free after the file is written"
              .formatted(filePath.toAbsolutePath().getParent(), reserve >> 20));
    }
  }

  /** The path to open the file, in this process and its children, until {@link #close}. */
  public Path path() {
    return descriptor.orElse(filePath);
  }

  @Override
  public void close() throws IOException {
    channel.close();
    if (descriptor.isEmpty()) {
      Files.deleteIfExists(filePath);
    }
  }
}
