package io.sealift.cli.command.image;

import io.sealift.blocks.disk.DiskHashes;
import io.sealift.cli.argument.RegionResolver;
import io.sealift.cli.argument.ResourceArgument;
import io.sealift.cli.argument.ResourceResolver;
import io.sealift.cli.argument.TransferModeOption;
import io.sealift.cli.argument.TrustedPublishersOption;
import io.sealift.cli.command.ClientCommand;
import io.sealift.client.ApiClient;
import io.sealift.client.ImageNames;
import io.sealift.client.disk.BlockDeviceWriter;
import io.sealift.client.disk.LocalFileException;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ProgressDisplay;
import io.sealift.client.report.QuantityFormat;
import io.sealift.client.site.SiteRequestRouter;
import io.sealift.client.transfer.DiskDownload;
import io.sealift.client.transfer.DownloadSourceSelector;
import io.sealift.client.transfer.PartialExportFile;
import io.sealift.client.transfer.TransferProgressPrinter;
import io.sealift.client.transfer.TransferRefusedException;
import io.sealift.model.ImageId;
import io.sealift.model.RegionId;
import io.sealift.model.digest.ImageDigest;
import io.sealift.protocol.api.ImageJson;
import io.sealift.protocol.api.VersionApi.ImageFound;
import io.sealift.runtime.file.SidecarPath;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code image export}: writes disks to files, or one disk to a block device or a stream. */
@Command(
    name = "export",
    description = {
      "Write the disks of an image to files, a block device or a pipe.",
      "If the export stops, run the same command again to continue."
    })
public final class ImageExportCommand extends ClientCommand {
  @Mixin private ResourceArgument image = new ResourceArgument();

  @Option(
      names = "--disk",
      paramLabel = "N",
      description =
          "Write only this disk; 0 is the system disk. By default all: NAME.qcow2,"
              + " NAME-disk1.qcow2, and so on.")
  private @Nullable Integer disk;

  @Mixin private ExportOutputOptions output = new ExportOutputOptions();

  @Mixin private TrustedPublishersOption trust = new TrustedPublishersOption();

  @Mixin private TransferModeOption transfer = new TransferModeOption();

  @Mixin private ConnectionsOption connections = new ConnectionsOption();

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    if (disk != null && disk < 0) {
      throw CommandFailure.usage("--disk: must be 0 or more");
    }
    try {
      export(client, output.check());
    } catch (LocalFileException.InUse e) {
      throw CommandFailure.refused("--output: " + e.getMessage(), e);
    }
  }

  private void export(ApiClient client, ExportOutputOptions.Kind kind)
      throws IOException, InterruptedException, CommandFailure {
    boolean isStream = kind == ExportOutputOptions.Kind.STREAM;
    if (isStream && commandOutput.asJson()) {
      throw CommandFailure.usage(
          "--json: not with --output -, which writes the disk to standard output");
    }
    TrustedPublishersOption.ImageVerifier verifier = trust.open(messages());
    SiteRequestRouter sites = siteRouter(client);
    ImageFound lookup =
        sites.ask(
            image.region(),
            site -> site.findReadable(image.name()),
            () ->
                new ResourceResolver(client)
                    .image(
                        image.name(),
                        RegionResolver.forReading(client, image.region(), image.name())));
    printVersionNotice(lookup);
    ImageJson resolvedImage = lookup.image();
    verifier.require(image.name(), sites.account(), resolvedImage);
    DiskDownload.DownloadSettings settings =
        DownloadSourceSelector.downloadSettings(
            sites, resolvedImage, isStream ? 1 : connections.count, transfer.chosen(), messages());
    List<DiskDownload> downloads = chooseDisks(settings, resolvedImage.imageId().value(), kind);
    ClusterAndAccount cluster =
        new ClusterAndAccount(client.endpoint(), sites.session().accountId());
    printNote(cluster.line(describeClusterSource()));
    long startNanos = System.nanoTime();
    switch (kind) {
      case FILES -> exportToFiles(downloads, new ArrayList<>());
      case DEVICE -> exportToDevice(downloads.get(0));
      case STREAM -> exportToStream(downloads.get(0));
    }
    Duration elapsed = Duration.ofNanos(System.nanoTime() - startNanos);
    Path nextFile = output.file(downloads.size());
    if (kind == ExportOutputOptions.Kind.FILES && disk == null && Files.exists(nextFile)) {
      warn("%s is left from another export; this version has no such disk".formatted(nextFile));
    }
    commandOutput.result(result(lookup, downloads), cluster);
    Consumer<String> printer = isStream ? this::printNote : commandOutput::line;
    for (int n = 0; n < downloads.size(); n++) {
      long received = downloads.get(n).receivedBytes();
      printer.accept(
          "%s: size %s, received %s (%s)"
              .formatted(
                  isStream ? "standard output" : output.file(n),
                  QuantityFormat.bytes(downloads.get(n).sizeBytes()),
                  downloads.size() == 1
                      ? QuantityFormat.bytesAtRate(received, elapsed)
                      : QuantityFormat.bytes(received),
                  ImageNames.version(resolvedImage)));
    }
  }

  private List<DiskDownload> chooseDisks(
      DiskDownload.DownloadSettings settings, String imageId, ExportOutputOptions.Kind kind)
      throws IOException, CommandFailure {
    int count = settings.initialPermit().disks().size();
    if (disk != null) {
      if (disk >= count) {
        throw CommandFailure.notFound(
            "--disk: image %s has no disk %d, only 0 to %d".formatted(imageId, disk, count - 1));
      }
      return List.of(new DiskDownload(settings, disk));
    }
    if (count > 1 && kind != ExportOutputOptions.Kind.FILES) {
      throw CommandFailure.usage(
          "--disk: image %s has %d disks, and a stream or a device takes one; choose 0 to %d"
              .formatted(imageId, count, count - 1));
    }
    for (int n = 1; n < count; n++) {
      output.checkFile(output.file(n));
    }
    return IntStream.range(0, count).mapToObj(n -> new DiskDownload(settings, n)).toList();
  }

  /**
   * Downloads the next disk into a locked {@code .part} file, and recurses for the others, so that
   * all locks are held until the end. {@code completedFiles} has the files downloaded so far. The
   * files get their final names only when all are complete, so that a failed transfer leaves no mix
   * of two versions.
   */
  private void exportToFiles(List<DiskDownload> downloads, List<PartialExportFile> completedFiles)
      throws IOException, InterruptedException, CommandFailure {
    if (completedFiles.size() == downloads.size()) {
      publish(completedFiles);
      return;
    }
    DiskDownload download = downloads.get(completedFiles.size());
    Path target = output.file(completedFiles.size());
    Path file = SidecarPath.of(target, ".part");
    TransferProgressPrinter silent = progressPrinter(ProgressDisplay.SILENT, download);
    DiskHashes hashes = download.hashes(silent);
    if (output.archive().isPresent()) {
      output.requireNameFits(download.firstBlock(silent));
    }
    try (PartialExportFile part =
        PartialExportFile.open(file, hashes, download.layout(output.format(), silent))) {
      // Check again under the lock: a concurrent export may have just created the target file.
      output.checkFile(target);
      part.leaveReserve();
      markResumable();
      try (ProgressDisplay display = progress()) {
        download.toFile(part, target, progressPrinter(display, download));
      }
      if (download.foundDamage()) {
        printNote("%s differed from the image: these parts were received again".formatted(file));
      }
      completedFiles.add(part);
      exportToFiles(downloads, completedFiles);
    } catch (TransferRefusedException e) {
      clearEarlyExitHint();
      if (Files.exists(file)) {
        printNote(
            "%s has the received part of the disk: delete it if you do not need it"
                .formatted(file));
      }
      throw e;
    }
  }

  private void publish(List<PartialExportFile> parts) throws IOException, CommandFailure {
    // Check again: a VM may have opened one of the files during the download.
    for (int n = 0; n < parts.size(); n++) {
      output.checkFile(output.file(n));
    }
    for (int n = 0; n < parts.size(); n++) {
      try {
        parts.get(n).publish(output.file(n), output.mayReplace());
      } catch (FileAlreadyExistsException e) {
        output.checkFile(output.file(n));
        throw e;
      }
      setEarlyExitHint(
          "only %d of %d files have the new version; export again with --force"
              .formatted(n + 1, parts.size()));
    }
  }

  private void exportToDevice(DiskDownload download)
      throws IOException, InterruptedException, CommandFailure {
    long requiredBytes = download.sizeBytes();
    try (BlockDeviceWriter device = BlockDeviceWriter.open(output.path())) {
      long size = device.sizeBytes();
      if (size < requiredBytes) {
        throw ExportOutputOptions.refusal(
            "%s has %d bytes, but the disk has %d; enlarge the device"
                .formatted(output.path(), size, requiredBytes));
      }
      setEarlyExitHint(
          "%s is incomplete: start no VM from it; the same command continues"
              .formatted(output.path()));
      try (ProgressDisplay display = progress()) {
        download.toDevice(device, progressPrinter(display, download));
      }
      if (size > requiredBytes) {
        printNote(
            "%s is larger than the disk: its last %s are zeros"
                .formatted(output.path(), QuantityFormat.bytes(size - requiredBytes)));
      }
    }
  }

  private void exportToStream(DiskDownload download)
      throws IOException, InterruptedException, CommandFailure {
    setEarlyExitHint("the disk on standard output is incomplete");
    // Unlike System.out, a channel reports write errors. It stays open, to keep stdout usable.
    FileChannel stream = new FileOutputStream(FileDescriptor.out).getChannel();
    try (ProgressDisplay display = progress()) {
      download.toStream(stream, output.format(), progressPrinter(display, download));
    }
  }

  private TransferProgressPrinter progressPrinter(ProgressDisplay display, DiskDownload download) {
    String label = download.diskIndex() == 0 ? "export" : "export of disk " + download.diskIndex();
    return new TransferProgressPrinter(display, label, download::state, this::printNote);
  }

  private Result result(ImageFound lookup, List<DiskDownload> downloads) throws CommandFailure {
    List<ExportedDisk> disks = new ArrayList<>();
    for (DiskDownload download : downloads) {
      disks.add(new ExportedDisk(download.diskIndex(), output.file(disks.size())));
    }
    ImageJson resolvedImage = lookup.image();
    return new Result(
        resolvedImage.imageId(),
        resolvedImage.region(),
        resolvedImage.name(),
        resolvedImage.version(),
        resolvedImage.digest(),
        lookup.notice(),
        output.format().label(),
        downloads.stream().mapToLong(DiskDownload::receivedBytes).sum(),
        disks);
  }

  private record Result(
      ImageId imageId,
      RegionId region,
      String name,
      int version,
      Optional<ImageDigest> digest,
      Optional<String> notice,
      String format,
      long receivedBytes,
      List<ExportedDisk> disks) {}

  private record ExportedDisk(int disk, Path output) {}
}
