package io.sealift.client.transfer;

import io.sealift.blocks.disk.DiskHashes;
import io.sealift.blocks.disk.FileDisk;
import io.sealift.client.disk.DiskFile;
import io.sealift.client.disk.FilePermissionCopier;
import io.sealift.client.disk.LocalFileException;
import io.sealift.client.disk.Qcow2ClusterReader;
import io.sealift.client.disk.Reflinks;
import io.sealift.client.layout.ExportFileLayout;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.QuantityFormat;
import io.sealift.model.FailureException;
import io.sealift.runtime.file.AtomicFile;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.file.DiskReserve;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes an export's output file so that an interrupted export can resume. A text file beside it
 * holds the state: first a line with the format and the digest, then a line for each finished
 * segment with its byte count. Either file could be damaged, so a resumed export verifies the
 * listed segments again. The state file is locked, so that two exports cannot write to the same
 * file. Thread-safe.
 */
public final class PartialExportFile implements AutoCloseable {
  private static final Logger LOGGER = LoggerFactory.getLogger(PartialExportFile.class);
  private static final FileAttribute<?> OWNER_ONLY =
      PosixFilePermissions.asFileAttribute(AtomicFile.PRIVATE);

  private final Path file;
  private final Path stateFile;
  private final DiskHashes disk;
  private final ExportFileLayout layout;
  private final FileChannel stateChannel;
  private final FileChannel dataChannel;
  private final Map<Integer, Long> finishedSegments;
  private final Optional<Object> identity;
  private volatile boolean isCloned;
  private volatile boolean leavesReserve;
  private boolean published;

  private PartialExportFile(
      Path file, DiskHashes disk, ExportFileLayout layout, FileChannel stateChannel)
      throws IOException, CommandFailure {
    this.file = file;
    this.stateFile = stateFile(file);
    this.disk = disk;
    this.layout = layout;
    this.stateChannel = stateChannel;
    this.finishedSegments = readState();
    long sizeBytes = layout.sizeBytes();
    if (finishedSegments.isEmpty() || !Files.exists(file) || Files.size(file) != sizeBytes) {
      finishedSegments.clear();
      Files.deleteIfExists(file);
      stateChannel.truncate(0);
      appendStateLine(stateHeader());
    }
    this.dataChannel = finishedSegments.isEmpty() ? create(sizeBytes) : reopen();
    this.identity = identity(file);
  }

  private FileChannel create(long sizeBytes) throws IOException, CommandFailure {
    FileChannel created;
    try {
      created =
          FileChannel.open(
              file,
              Set.of(
                  StandardOpenOption.CREATE_NEW, StandardOpenOption.READ, StandardOpenOption.WRITE),
              OWNER_ONLY);
    } catch (FileAlreadyExistsException e) {
      // Another program has just created the file. Clear the state file, so that the next export
      // does not try to resume into that file.
      stateChannel.truncate(0);
      throw nameConflict(file);
    }
    try {
      // Writes the last byte, because a channel can make a file longer only by writing.
      created.write(ByteBuffer.allocate(1), sizeBytes - 1);
      return created;
    } catch (IOException e) {
      created.close();
      Files.deleteIfExists(file);
      // Suggest qcow2 for a sparse raw disk: file systems such as exFAT also allocate the zeros.
      boolean isSparse = isRaw() && disk.dataBytes() < sizeBytes;
      throw writeFailure(
          sizeBytes,
          isSparse ? "; a .qcow2 file needs about " + QuantityFormat.bytes(disk.dataBytes()) : "",
          e);
    }
  }

  /**
   * Opens the existing data file to resume an export. Checks its owner again, because another user
   * could have created the file since the first check, and could then read the disk.
   */
  private FileChannel reopen() throws IOException, CommandFailure {
    requireOwnedByUser(file);
    return FileChannel.open(file, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
  }

  /**
   * Opens the partial file. Resumes an interrupted export of the same disk content and format, or
   * else starts a new one.
   *
   * @throws CommandFailure with {@code REFUSED} if the file belongs to another user, was not
   *     created by an export, or is in use by another export
   */
  public static PartialExportFile open(Path file, DiskHashes disk, ExportFileLayout layout)
      throws IOException, CommandFailure {
    requireOwnedByUser(stateFile(file));
    requireOwnedByUser(file);
    FileChannel stateChannel = lock(file);
    boolean hasState = stateChannel.size() > 0;
    try {
      // An export always writes its state file first. So a data file without state belongs to
      // someone else, and must not be overwritten.
      if (!hasState && Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
        throw nameConflict(file);
      }
      return new PartialExportFile(file, disk, layout, stateChannel);
    } catch (IOException | CommandFailure e) {
      if (!hasState) {
        Files.deleteIfExists(stateFile(file));
      }
      stateChannel.close();
      throw e;
    }
  }

  private static CommandFailure nameConflict(Path file) {
    return CommandFailure.refused(
        "--output: the export needs the name %s, but that is another file; move it away"
            .formatted(file));
  }

  /** Refuses a symlink, or a file owned by another user, who could then read the exported disk. */
  private static void requireOwnedByUser(Path file) throws IOException, CommandFailure {
    if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)
        && !Directories.isOwnedByCurrentUser(file, Directories.parentOf(file))) {
      throw nameConflict(file);
    }
  }

  private static Path stateFile(Path file) {
    return file.resolveSibling(file.getFileName() + ".state");
  }

  private static FileChannel lock(Path file) throws IOException, CommandFailure {
    Path stateFile = stateFile(file);
    while (true) {
      FileChannel channel =
          FileChannel.open(
              stateFile,
              Set.of(
                  StandardOpenOption.CREATE,
                  LinkOption.NOFOLLOW_LINKS,
                  StandardOpenOption.READ,
                  StandardOpenOption.WRITE),
              OWNER_ONLY);
      Optional<Object> openedIdentity = identity(stateFile);
      if (!tryLock(channel)) {
        channel.close();
        throw CommandFailure.refused("--output: another export is writing " + file);
      }
      // Retry if the locked state file was deleted meanwhile by an export that has just finished.
      if (openedIdentity.isPresent() && openedIdentity.equals(identity(stateFile))) {
        return channel;
      }
      channel.close();
    }
  }

  // Identifies a file without opening it: closing any descriptor would release its POSIX lock.
  private static Optional<Object> identity(Path path) throws IOException {
    try {
      BasicFileAttributes attributes = Files.readAttributes(path, BasicFileAttributes.class);
      return Optional.of(
          attributes.fileKey() == null ? attributes.creationTime() : attributes.fileKey());
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  private static boolean tryLock(FileChannel channel) {
    try {
      return channel.tryLock() != null;
    } catch (OverlappingFileLockException e) {
      return false;
    } catch (IOException e) {
      LOGGER.atDebug().setCause(e).log("this file system has no locks");
      return true;
    }
  }

  private String stateHeader() {
    return "sealift-export 1 %s %s".formatted(isRaw() ? "raw" : "qcow2", disk.digest());
  }

  private Map<Integer, Long> readState() throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(stateChannel.size()));
    while (bytes.hasRemaining() && stateChannel.read(bytes, bytes.position()) >= 0) {}
    String text = new String(bytes.array(), 0, bytes.position(), StandardCharsets.US_ASCII);
    // Drop an incomplete last line, which a crash or a full disk can leave.
    int end = text.lastIndexOf('\n') + 1;
    stateChannel.truncate(end);
    Map<Integer, Long> segments = new HashMap<>();
    if (text.startsWith(stateHeader() + "\n")) {
      text.substring(0, end)
          .lines()
          .skip(1)
          .filter(line -> line.matches("[0-9]{1,6} [0-9]{1,18}"))
          .map(line -> line.split(" ", -1))
          .forEach(fields -> segments.put(Integer.valueOf(fields[0]), Long.valueOf(fields[1])));
    }
    return segments;
  }

  private void appendStateLine(String line) throws IOException {
    ByteBuffer bytes = ByteBuffer.wrap((line + "\n").getBytes(StandardCharsets.US_ASCII));
    while (bytes.hasRemaining()) {
      stateChannel.write(bytes, stateChannel.size());
    }
  }

  /** Returns the file that holds the data until the export is complete. */
  public Path file() {
    return file;
  }

  private boolean isRaw() {
    return layout instanceof ExportFileLayout.Raw;
  }

  /** Returns a reader for the virtual disk in a file of this export's format, raw or qcow2. */
  FileDisk.SparseFile diskIn(DiskFile content) throws IOException {
    try {
      return isRaw() ? content : Qcow2ClusterReader.of(content);
    } catch (FailureException e) {
      throw LocalFileException.of(e);
    }
  }

  /**
   * Writes the file format's metadata and padding. A resumed export rewrites both, because it
   * cannot verify them against a digest.
   */
  void writeMetadataAndPadding() throws LocalFileException {
    layout.writeMetadata(this::writeAt);
    long start = layout.paddingStart();
    writeAt(ByteBuffer.allocate((int) (layout.sizeBytes() - start)), start);
  }

  synchronized boolean contains(int segment) {
    return finishedSegments.containsKey(segment);
  }

  /** Whether no segment has been recorded as finished, as is the case for a new export. */
  synchronized boolean isEmpty() {
    return finishedSegments.isEmpty();
  }

  /**
   * Starts a new export as a {@linkplain Reflinks clone} of an older file, so that only changed
   * blocks are written. Returns the file to reuse blocks from: this one, or without reflinks the
   * older one.
   */
  public Path cloneFrom(Path base) {
    isCloned = isEmpty() && Reflinks.cloneBlocks(base, file, layout, disk.dataBlocks());
    return isCloned ? file : base;
  }

  /** Makes writes fail before the disk is full, for a caller that has no reserve of its own. */
  public void leaveReserve() {
    leavesReserve = true;
  }

  void write(ByteBuffer block, long diskPosition) throws LocalFileException {
    long position = layout.filePosition(diskPosition);
    if (!isCloned || !DiskFile.contains(dataChannel, block, position)) {
      writeAt(block, position);
    }
  }

  private void writeAt(ByteBuffer bytes, long position) throws LocalFileException {
    try {
      if (leavesReserve) {
        DiskReserve.requireForCommands(file);
      }
      long end = position + bytes.remaining();
      while (bytes.hasRemaining()) {
        dataChannel.write(bytes, end - bytes.remaining());
      }
    } catch (IOException e) {
      throw writeFailure(e);
    }
  }

  /** Writes the segment's data to the physical disk, and then records the segment as finished. */
  void commitSegment(int segment, long bytes) throws LocalFileException {
    requireIntact();
    try {
      dataChannel.force(false);
      synchronized (this) {
        appendStateLine(segment + " " + bytes);
        finishedSegments.put(segment, bytes);
      }
    } catch (IOException e) {
      throw writeFailure(e);
    }
  }

  /**
   * Checks that the file is still there, because another program may clean the directory and delete
   * or replace it.
   */
  private void requireIntact() throws LocalFileException {
    boolean isIntact;
    try {
      isIntact = identity.equals(identity(file)) && dataChannel.size() == layout.sizeBytes();
    } catch (IOException e) {
      throw writeFailure(e);
    }
    if (!isIntact) {
      throw new LocalFileException(
          file + " was removed or changed during the export; start it again",
          new NoSuchFileException(file.toString()));
    }
  }

  private synchronized LocalFileException writeFailure(IOException cause) {
    long finishedBytes = finishedSegments.values().stream().mapToLong(Long::longValue).sum();
    return writeFailure(disk.dataBytes() - finishedBytes, "", cause);
  }

  private LocalFileException writeFailure(long neededBytes, String advice, IOException cause) {
    long freeBytes = Directories.parentOf(file).toFile().getUsableSpace();
    return new LocalFileException(
        "cannot write %s: %s; needs up to %s more, %s free%s"
            .formatted(
                file,
                cause.getMessage(),
                QuantityFormat.bytes(neededBytes),
                QuantityFormat.bytes(freeBytes),
                advice),
        cause);
  }

  /** Makes the complete file durable. */
  void sync() throws LocalFileException {
    try {
      dataChannel.force(true);
    } catch (IOException e) {
      throw writeFailure(e);
    }
  }

  /**
   * Ends the export: gives the final name to the complete file. If it replaces a file, it inherits
   * that file's owner and permissions.
   *
   * @throws FileAlreadyExistsException if the output exists and may not be replaced
   */
  public void publish(Path output, boolean mayReplace) throws IOException, CommandFailure {
    requireIntact();
    if (mayReplace && Files.isRegularFile(output, LinkOption.NOFOLLOW_LINKS)) {
      FilePermissionCopier.copyPermissions(output, file);
      Files.move(file, output, StandardCopyOption.ATOMIC_MOVE);
    } else {
      Files.move(file, output);
    }
    published = true;
    Directories.sync(Directories.parentOf(output));
    Files.deleteIfExists(stateFile);
  }

  @Override
  public void close() throws IOException {
    dataChannel.close();
    if (finishedSegments.isEmpty() && !published && identity.equals(identity(file))) {
      Files.deleteIfExists(file);
      Files.deleteIfExists(stateFile);
    }
    stateChannel.close();
  }
}
