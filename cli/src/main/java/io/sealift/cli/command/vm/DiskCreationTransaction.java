package io.sealift.cli.command.vm;

import io.sealift.cli.terminal.CommandHintFormatter;
import io.sealift.client.RestFailure;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.UserMessages;
import io.sealift.protocol.api.Remedy;
import io.sealift.runtime.file.AtomicFile;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.file.SidecarPath;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;

/**
 * Makes {@code disk create} all-or-nothing: unless all disks were completed, {@link #close} deletes
 * the new files, and removes the holds that protect their image from deletion. Never overwrites an
 * existing file. Confined to one thread.
 */
final class DiskCreationTransaction implements AutoCloseable {
  private final DiskHoldClient holdClient;
  private final CommandHintFormatter hints;
  private final UserMessages messages;
  private final List<Path> filesToDelete = new ArrayList<>();
  private final List<VmDiskFile> heldDisks = new ArrayList<>();

  DiskCreationTransaction(
      DiskHoldClient holdClient, UserMessages messages, CommandHintFormatter hints) {
    this.hints = hints;
    this.holdClient = holdClient;
    this.messages = messages;
  }

  /** Returns the temporary file into which a disk is written before it gets its final name. */
  static Path tempFileOf(Path disk) {
    return SidecarPath.of(disk, ".creating");
  }

  /**
   * Reserves a disk's path by creating its temporary file. Fails if the disk, its key file or the
   * temporary file exists.
   */
  void reserve(Path disk) throws IOException, CommandFailure {
    if (!Files.isDirectory(Directories.parentOf(disk))) {
      throw CommandFailure.notFound("--output: no such directory: " + Directories.parentOf(disk));
    }
    for (Path file : List.of(disk, VmDiskFile.keyFileOf(disk))) {
      if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
        throw fileExistsFailure(file, disk);
      }
    }
    try {
      filesToDelete.add(
          Files.createFile(
              tempFileOf(disk), PosixFilePermissions.asFileAttribute(AtomicFile.PRIVATE)));
    } catch (FileAlreadyExistsException e) {
      throw CommandFailure.refused(
          "--output: %s exists; delete it if no other 'disk create' is running"
              .formatted(e.getFile()),
          e);
    }
  }

  private static CommandFailure fileExistsFailure(Path file, Path disk) {
    return CommandFailure.refused("--output: %s exists; choose another name".formatted(file))
        .with(
            Remedy.of(
                "or delete the old disk and its key file; if it was linked, first run",
                "disk detach",
                disk,
                "--force"));
  }

  /**
   * Gives the finished temporary disk files their final names. Writes each {@code FILE.key} first,
   * so that a crash leaves no disk or hold without it.
   *
   * @param needHolds true for linked disks, whose image must be protected from deletion
   */
  void publish(List<VmDiskFile> disks, boolean needHolds)
      throws IOException, InterruptedException, CommandFailure {
    for (VmDiskFile disk : disks) {
      try (FileChannel data =
          FileChannel.open(
              tempFileOf(disk.path()), StandardOpenOption.READ, StandardOpenOption.WRITE)) {
        disk.embedKeyFile(data);
        data.force(true);
      }
      Path keyFile = VmDiskFile.keyFileOf(disk.path());
      if (!disk.createKeyFile()) {
        throw fileExistsFailure(keyFile, disk.path());
      }
      filesToDelete.add(keyFile);
      if (needHolds) {
        // Record the hold for cleanup first, because a failed request may still have added it.
        heldDisks.add(disk);
        holdClient.add(disk);
      }
    }
    for (VmDiskFile disk : disks) {
      try {
        filesToDelete.add(giveFinalName(disk.path()));
      } catch (FileAlreadyExistsException e) {
        throw fileExistsFailure(disk.path(), disk.path());
      }
      Directories.sync(Directories.parentOf(disk.path()));
    }
    heldDisks.clear();
    filesToDelete.retainAll(disks.stream().map(disk -> tempFileOf(disk.path())).toList());
  }

  /**
   * Prefers a hard link, which refuses an existing name atomically. FAT, SMB and many FUSE mounts
   * have none, and report that with different errors. A move checks the name just before it
   * renames.
   */
  static Path giveFinalName(Path disk) throws IOException {
    try {
      return Files.createLink(disk, tempFileOf(disk));
    } catch (FileSystemException | UnsupportedOperationException e) {
      return Files.move(tempFileOf(disk), disk);
    }
  }

  @Override
  public void close() throws IOException {
    boolean wasInterrupted = Thread.interrupted();
    for (Path file : filesToDelete) {
      Files.deleteIfExists(file);
    }
    try {
      for (VmDiskFile disk : heldDisks) {
        // Add the hold again (idempotent) to get its id, then remove it. The engine handles
        // requests in order, so a delayed original request cannot recreate the hold afterwards.
        holdClient.remove(disk.content().imageId().value(), holdClient.add(disk).holdId());
      }
    } catch (IOException | InterruptedException e) {
      wasInterrupted |= e instanceof InterruptedException;
      if (!(e instanceof RestFailure refusal && refusal.isAboutContent())) {
        messages.warn(
            "a hold may remain; see: "
                + hints.command("image show", heldDisks.get(0).content().imageId()));
      }
    }
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
