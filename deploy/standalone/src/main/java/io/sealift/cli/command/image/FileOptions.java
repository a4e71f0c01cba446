package io.sealift.cli.command.image;

import io.sealift.cli.command.ByteCount;
import io.sealift.cli.download.DownloadDirectory;
import io.sealift.cli.input.FileRules;
import io.sealift.cli.input.InspectedFiles;
import io.sealift.cli.input.PipedDisk;
import io.sealift.cli.input.Workspace;
import io.sealift.cli.terminal.CommandFailure;
import io.sealift.cli.terminal.ExitCode;
import io.sealift.cli.terminal.ProgressDisplay;
import io.sealift.disk.image.ImageFormat;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that say how an import reads its files. */
final class FileOptions {
  @Option(
      names = "--data-disk",
      paramLabel = "FILE",
      description = "Data disk; repeat the option for more.")
  private List<Path> dataDisks = new ArrayList<>();

  @Option(
      names = "--format",
      paramLabel = "raw|qcow2|vmdk|vhd|vhdx|vdi",
      description = "Format of the unpacked files; needed if names and contents do not agree.")
  private @Nullable ImageFormat format;

  @Option(
      names = "--size",
      paramLabel = "BYTES",
      converter = ByteCount.class,
      description = "Expected size of standard input; another size is refused.")
  private @Nullable Long sizeBytes;

  @Option(
      names = "--max-unpacked",
      paramLabel = "BYTES",
      converter = ByteCount.class,
      description = "Refuse compressed files that unpack to more; 100G by default.")
  private long maxUnpackedBytes = Workspace.DEFAULT_UNPACKED_BYTES;

  @Option(
      names = "--allow-truncated",
      description = "Import a raw disk that is shorter than its partition table says.")
  private boolean allowsTruncated;

  @Option(
      names = "--temp-dir",
      paramLabel = "DIR",
      description = "Directory for downloads, unpacked and converted disks, and standard input.")
  private @Nullable Path temporaryDirectory;

  /** Refuses mistakes before a download or a conversion, which may take long. */
  void check(FileArgument first) throws IOException, CommandFailure {
    if (sizeBytes != null
        && !first.equals(new FileArgument.Local(PipedDisk.ARGUMENT))
        && !dataDisks.contains(PipedDisk.ARGUMENT)) {
      throw new CommandFailure(ExitCode.USAGE, "--size: is only for standard input");
    }
    for (Path file : dataDisks) {
      if (!file.equals(PipedDisk.ARGUMENT) && Files.notExists(file)) {
        throw new NoSuchFileException(file.toString());
      }
    }
  }

  List<Path> dataDisks() {
    return dataDisks;
  }

  Optional<ImageFormat> format() {
    return Optional.ofNullable(format);
  }

  DownloadDirectory downloads(Map<String, String> environment) throws CommandFailure {
    return temporaryDirectory == null
        ? DownloadDirectory.inCache(environment, temporary())
        : DownloadDirectory.in(temporaryDirectory);
  }

  /** Opens the first file, which has been fetched, and the data disks. */
  InspectedFiles open(
      ImportInput origin, InputStream input, ProgressDisplay display, Consumer<String> notes)
      throws IOException, InterruptedException, CommandFailure {
    return InspectedFiles.open(
        Stream.concat(Stream.of(origin.path()), dataDisks.stream()).toList(),
        new FileRules(format(), allowsTruncated),
        new Workspace(temporary(), maxUnpackedBytes, display, notes),
        Optional.of(new PipedDisk(input, Optional.ofNullable(sizeBytes), origin.pipedChecksum())));
  }

  private Path temporary() {
    return Objects.requireNonNullElse(
        temporaryDirectory, Path.of(System.getProperty("java.io.tmpdir")));
  }
}
