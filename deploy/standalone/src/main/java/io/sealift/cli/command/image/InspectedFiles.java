package io.sealift.cli.command.image;

import io.sealift.cli.disk.DiskFile;
import io.sealift.cli.terminal.Amounts;
import io.sealift.cli.terminal.CommandFailure;
import io.sealift.cli.terminal.ExitCode;
import io.sealift.disk.image.ImageFormat;
import io.sealift.disk.image.QemuImg;
import io.sealift.file.TemporaryFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The inspected files of one import, as raw disks. Other formats are converted to temporary files.
 */
final class InspectedFiles implements AutoCloseable {
  private final List<DiskFile.Identity> identities = new ArrayList<>();
  private final List<DiskFile> disks = new ArrayList<>();
  private final List<TemporaryFile> temporary = new ArrayList<>();

  private final Path temporaryDirectory;

  private InspectedFiles(Path temporaryDirectory) {
    this.temporaryDirectory = temporaryDirectory;
  }

  /**
   * Inspects and opens the files.
   *
   * @param format the format that the user stated; without it, names and contents must agree
   */
  static InspectedFiles open(
      List<Path> files, Optional<ImageFormat> format, Path temporaryDirectory, PipedDisk piped)
      throws IOException, InterruptedException, CommandFailure {
    InspectedFiles source = new InspectedFiles(temporaryDirectory);
    try {
      List<DiskArgument> found = new ArrayList<>();
      for (Path file : files) {
        if (file.equals(PipedDisk.ARGUMENT)) {
          found.add(DiskArgument.inspect(source.received(piped), "standard input", format));
        } else {
          found.add(DiskArgument.inspect(file, file.toString(), format));
        }
      }
      for (DiskArgument disk : found) {
        source.add(disk);
      }
      return source;
    } catch (IOException | InterruptedException | CommandFailure e) {
      source.close();
      throw e;
    }
  }

  /** The raw disks, in order. */
  List<DiskFile> disks() {
    return List.copyOf(disks);
  }

  /** The identities of the user's files, in order. */
  List<DiskFile.Identity> identities() {
    return List.copyOf(identities);
  }

  private void add(DiskArgument disk) throws IOException, InterruptedException, CommandFailure {
    identities.add(disk.identity());
    Path raw = disk.image().isPlainFile() ? disk.file() : converted(disk);
    disks.add(DiskFile.open(raw, disk.image().sizeBytes()));
    // The file may have grown since the inspection, which read the disk's size.
    if (!DiskFile.Identity.of(disk.file()).equals(disk.identity())) {
      throw new CommandFailure(
          ExitCode.REFUSED, "%s changed during the import".formatted(disk.file()));
    }
  }

  private Path converted(DiskArgument disk)
      throws IOException, InterruptedException, CommandFailure {
    Path raw = newTemporaryFile();
    try {
      new QemuImg().convert(disk.image(), ImageFormat.RAW, raw);
      return raw;
    } catch (IOException e) {
      throw failure("convert " + disk.file(), e);
    }
  }

  private Path received(PipedDisk piped) throws IOException, CommandFailure {
    Path file = newTemporaryFile();
    try {
      piped.writeTo(file);
      return file;
    } catch (IOException e) {
      throw failure("read standard input", e);
    }
  }

  private Path newTemporaryFile() throws IOException, CommandFailure {
    if (!Files.isDirectory(temporaryDirectory) || !Files.isWritable(temporaryDirectory)) {
      throw new CommandFailure(
          ExitCode.REFUSED, "--temp-dir: cannot write in " + temporaryDirectory);
    }
    TemporaryFile file = TemporaryFile.create(temporaryDirectory);
    temporary.add(file);
    return file.path();
  }

  private CommandFailure failure(String what, IOException problem) throws IOException {
    String reason = String.valueOf(problem.getMessage());
    if (reason.contains("No space left")) {
      reason +=
          "; %s has %s free, --temp-dir names another directory"
              .formatted(
                  temporaryDirectory, Amounts.bytes(temporaryDirectory.toFile().getUsableSpace()));
    }
    return new CommandFailure(ExitCode.FAILED, "cannot %s: %s".formatted(what, reason), problem);
  }

  @Override
  public void close() throws IOException {
    for (DiskFile disk : disks) {
      disk.close();
    }
    for (TemporaryFile file : temporary) {
      file.close();
    }
  }
}
