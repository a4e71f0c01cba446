package io.sealift.cli.command.image;

import io.sealift.cli.argument.ByteCountConverter;
import io.sealift.client.download.DownloadDirectory;
import io.sealift.client.download.ExpectedChecksum;
import io.sealift.client.format.ImageFormat;
import io.sealift.client.input.DiskInput;
import io.sealift.client.input.ImportFormatResolver;
import io.sealift.client.input.ImportSourceDisks;
import io.sealift.client.input.ImportWorkspace;
import io.sealift.client.input.StdinDisk;
import io.sealift.client.nbd.NbdAddress;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ProgressDisplay;
import io.sealift.client.report.UserMessages;
import io.sealift.client.transfer.HashedDisk;
import io.sealift.client.transfer.TransferProgressPrinter;
import io.sealift.model.SnapshotGeometry;
import io.sealift.net.dial.WebUrl;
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
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options that say how an import reads its files. */
final class ImportFileOptions {
  @Option(
      names = "--data-disk",
      paramLabel = "FILE",
      converter = DataDiskConverter.class,
      description = "Data disk, as a file or an NBD export; repeat the option for more.")
  private List<DiskInput> dataDisks = new ArrayList<>();

  @Option(
      names = "--format",
      paramLabel = "raw|qcow2|vmdk|vhd|vhdx|vdi",
      description = "Format of the unpacked files; needed if names and contents do not agree.")
  private @Nullable ImageFormat format;

  @Option(
      names = "--size",
      paramLabel = "BYTES",
      converter = ByteCountConverter.class,
      description = "Expected size of standard input; another size is refused.")
  private @Nullable Long sizeBytes;

  @Option(
      names = "--max-unpacked",
      paramLabel = "BYTES",
      converter = ByteCountConverter.class,
      description = "Refuse compressed files that unpack to more; 100G by default.")
  private long maxUnpackedBytes = ImportWorkspace.DEFAULT_MAX_UNPACKED_BYTES;

  @Option(
      names = "--allow-truncated",
      description = "Import a disk that is shorter than its partition table says.")
  private boolean allowsTruncated;

  @Option(
      names = "--temp-dir",
      paramLabel = "DIR",
      description = "Directory for downloads, unpacked and converted disks, and standard input.")
  private @Nullable Path temporaryDirectory;

  @Mixin private SandboxOption sandbox = new SandboxOption();

  private final LongFunction<SnapshotGeometry> geometry;

  ImportFileOptions(LongFunction<SnapshotGeometry> geometry) {
    this.geometry = geometry;
  }

  /** Reads the value of {@code --data-disk}. */
  static final class DataDiskConverter implements ITypeConverter<DiskInput> {
    @Override
    public DiskInput convert(String text) {
      if (NbdAddress.isNbdUrl(text)) {
        try {
          return new DiskInput.FromNbd(NbdAddress.parse(text));
        } catch (IllegalArgumentException e) {
          throw new TypeConversionException(e.getMessage());
        }
      }
      if (text.isBlank() || WebUrl.isUrl(text.strip())) {
        throw new TypeConversionException("must be a local path or an NBD export");
      }
      return new DiskInput.FromFile(Path.of(text));
    }
  }

  /** Validates the options before a download or a conversion, which may take long. */
  void check(DiskInput systemDisk) throws IOException, CommandFailure {
    if (sizeBytes != null
        && !systemDisk.equals(new DiskInput.FromFile(StdinDisk.ARGUMENT))
        && !dataDisks.contains(new DiskInput.FromFile(StdinDisk.ARGUMENT))) {
      throw CommandFailure.usage("--size: is only for standard input");
    }
    if (systemDisk instanceof DiskInput.FromNbd && format != null && format != ImageFormat.RAW) {
      throw CommandFailure.usage("--format: an NBD export must be raw");
    }
    for (DiskInput disk : dataDisks) {
      if (disk instanceof DiskInput.FromFile file
          && !file.path().equals(StdinDisk.ARGUMENT)
          && Files.notExists(file.path())) {
        throw new NoSuchFileException(file.path().toString());
      }
    }
  }

  List<DiskInput> dataDisks() {
    return dataDisks;
  }

  Optional<ImageFormat> format() {
    return Optional.ofNullable(format);
  }

  DownloadDirectory downloadDirectory(Map<String, String> environment) throws CommandFailure {
    return temporaryDirectory == null
        ? DownloadDirectory.inCache(environment, tempDirectory())
        : DownloadDirectory.in(temporaryDirectory);
  }

  boolean allowsTruncated() {
    return allowsTruncated;
  }

  /**
   * Opens the system disk or OVA, which must be downloaded already, and the data disks.
   *
   * @param mayBeTruncated whether to open a disk that is shorter than its partition table says
   */
  ImportSourceDisks open(
      ImportInput importInput,
      boolean mayBeTruncated,
      InputStream input,
      ProgressDisplay display,
      UserMessages messages)
      throws IOException, InterruptedException, CommandFailure {
    try {
      return ImportSourceDisks.open(
          Stream.concat(Stream.of(importInput.disk()), dataDisks.stream()).toList(),
          new ImportFormatResolver(format(), mayBeTruncated),
          new ImportWorkspace(
              tempDirectory(), maxUnpackedBytes, sandbox.converter(), display, messages),
          Optional.of(new StdinDisk(input, Optional.ofNullable(sizeBytes))),
          importInput.checksum());
    } catch (CommandFailure e) {
      throw importInput.handleRefusal(e);
    }
  }

  /** Fetches and hashes the files that a command names, without importing them. */
  List<HashedDisk> hash(
      ImportInput importInput, InputStream input, ProgressDisplay display, UserMessages messages)
      throws IOException, InterruptedException, CommandFailure {
    importInput.fetch(display);
    List<HashedDisk> disks;
    try (ImportSourceDisks source = open(importInput, allowsTruncated, input, display, messages)) {

      disks = hash(source, display, messages);
    }
    importInput.deleteDownload();
    return disks;
  }

  /** Reads the disks once, for their digests and for a checksum that is not yet verified. */
  List<HashedDisk> hash(
      ImportSourceDisks source, ProgressDisplay display, Consumer<String> messages)
      throws IOException, InterruptedException, CommandFailure {
    Optional<ExpectedChecksum> checksum = source.unverifiedChecksum();
    List<HashedDisk> disks =
        HashedDisk.of(
            source.disks(),
            geometry,
            checksum.map(expected -> expected::update),
            new TransferProgressPrinter(display, "digest", () -> "reading", messages));
    display.remove("digest");
    if (checksum.isPresent()) {
      checksum.get().require();
    }
    return disks;
  }

  private Path tempDirectory() {
    return Objects.requireNonNullElse(
        temporaryDirectory, Path.of(System.getProperty("java.io.tmpdir")));
  }
}
