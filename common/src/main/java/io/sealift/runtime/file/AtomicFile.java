package io.sealift.runtime.file;

import io.sealift.runtime.privilege.RootPathChecks;
import io.sealift.runtime.privilege.UntrustedPathException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * Replaces whole files: a reader sees either the old or the new content. On return, the new content
 * survives a power cut. If writing fails, the old content stays. A file must have only one writer
 * at a time, except with {@link #writeShared}. Root gets an {@link UntrustedPathException} in a
 * directory of another user.
 */
public final class AtomicFile {
  /** Only the owner may read and write. */
  public static final Set<PosixFilePermission> PRIVATE =
      Set.of(PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE);

  private static final Set<PosixFilePermission> PUBLIC =
      PosixFilePermissions.fromString("rw-r--r--");

  private static final int MAX_CREATE_ROUNDS = 20;

  private AtomicFile() {}

  /** Writes the content of a file, and returns a result for the caller. */
  @FunctionalInterface
  public interface Content<T> {
    /** Writes all bytes. Must not close the stream. */
    T writeTo(OutputStream output) throws IOException;
  }

  public static <T> T writePrivate(Path file, Content<T> content) throws IOException {
    return write(file, PRIVATE, content);
  }

  public static void writePrivate(Path file, byte[] bytes) throws IOException {
    write(file, PRIVATE, bytes);
  }

  public static void writePrivate(Path file, String text) throws IOException {
    write(file, PRIVATE, text.getBytes(StandardCharsets.UTF_8));
  }

  /** Replaces a private file that several processes may write at once. The last writer wins. */
  public static void writeShared(Path file, byte[] bytes) throws IOException {
    // With the usual temporary name, one process could publish the unfinished file of another.
    Path temporary = file.resolveSibling("." + UUID.randomUUID());
    try {
      writePrivate(temporary, bytes);
      Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
      Directories.sync(Directories.parentOf(file));
    } finally {
      Files.deleteIfExists(temporary);
    }
  }

  public static void writePublic(Path file, String text) throws IOException {
    write(file, PUBLIC, text.getBytes(StandardCharsets.UTF_8));
  }

  /** Creates a file that only its owner may read. Never replaces a file. */
  public static void createPrivate(Path file, String text) throws IOException {
    var _ =
        create(
            file,
            text.getBytes(StandardCharsets.UTF_8),
            PosixFilePermissions.asFileAttribute(PRIVATE));
  }

  /**
   * Creates a file. Never replaces a file: if several processes create it at once, the first one
   * wins.
   *
   * @return whether this process created the file
   * @throws UntrustedPathException if root would write into a directory of another user
   */
  public static boolean create(Path file, byte[] bytes, FileAttribute<?>... attributes)
      throws IOException {
    RootPathChecks.requireSafeLocation(Directories.parentOf(file));
    boolean created = false;
    try {
      for (int round = 0; !created; round++) {
        if (round == MAX_CREATE_ROUNDS) {
          throw new FileSystemException(file.toString(), null, "other processes keep creating it");
        }
        created = tryCreate(file, bytes, attributes);
      }
    } catch (FileAlreadyExistsException e) {
      created = false;
    } catch (IOException e) {
      // An existing file needs no space, so a repeated call must also succeed on a full disk.
      if (!Files.exists(file)) {
        throw e;
      }
    }
    // Sync even if the file existed: the other process may have died before its own sync.
    Directories.sync(Directories.parentOf(file));
    return created;
  }

  /** Returns false if another process has deleted this one's temporary file. */
  private static boolean tryCreate(Path file, byte[] bytes, FileAttribute<?>... attributes)
      throws IOException {
    String prefix = "." + file.getFileName() + ".";
    Path temporary = file.resolveSibling(prefix + UUID.randomUUID());
    try {
      writeAndSync(temporary, output -> write(output, bytes), attributes);
      if (!HardLinks.tryCreate(file, temporary)) {
        // A rename would replace a file that appears after its check. So first delete the temporary
        // files of all rivals: each of them has then renamed its file already, or never will. A
        // lock would let a frozen process block the others.
        for (Path other : Directories.list(Directories.parentOf(file))) {
          String name = String.valueOf(other.getFileName());
          if (name.matches(Pattern.quote(prefix) + "[-0-9a-f]{36}")
              && !other.endsWith(temporary.getFileName())
              && !Files.notExists(temporary)) {
            Files.deleteIfExists(other);
          }
        }
        Files.move(temporary, file);
      }
      return true;
    } catch (NoSuchFileException e) {
      if (!Files.isDirectory(Directories.parentOf(file))) {
        throw e;
      }
      return false;
    } finally {
      Files.deleteIfExists(temporary);
    }
  }

  private static int write(OutputStream output, byte[] bytes) throws IOException {
    output.write(bytes);
    return bytes.length;
  }

  private static void write(Path file, Set<PosixFilePermission> mode, byte[] bytes)
      throws IOException {
    try {
      write(file, mode, output -> write(output, bytes));
    } catch (IOException e) {
      throw Directories.withPathContext(file, "write", e);
    }
  }

  private static <T> T write(Path file, Set<PosixFilePermission> mode, Content<T> content)
      throws IOException {
    RootPathChecks.requireSafeLocation(Directories.parentOf(file));
    Path temporary = file.resolveSibling(file.getFileName() + ".new");
    Files.deleteIfExists(temporary);
    try {
      // Create the file as owner-only, so that others cannot read it while it is written.
      T result = writeAndSync(temporary, content, PosixFilePermissions.asFileAttribute(PRIVATE));
      // Change the mode only if needed, because FAT and some network shares refuse chmod.
      if (!mode.equals(PRIVATE)) {
        Files.setPosixFilePermissions(temporary, mode);
      }
      Files.move(
          temporary, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
      Directories.sync(Directories.parentOf(file));
      return result;
    } finally {
      Files.deleteIfExists(temporary);
    }
  }

  private static <T> T writeAndSync(
      Path temporary, Content<T> content, FileAttribute<?>... attributes) throws IOException {
    try (FileChannel channel =
        FileChannel.open(
            temporary,
            Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
            attributes)) {
      T result = content.writeTo(Channels.newOutputStream(channel));
      try {
        channel.force(true);
      } catch (IOException e) {
        throw Directories.withPathContext(temporary, "sync", e);
      }
      return result;
    }
  }
}
