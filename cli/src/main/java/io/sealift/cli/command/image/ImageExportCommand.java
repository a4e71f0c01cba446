package io.sealift.cli.command.image;

import io.sealift.blocks.disk.DiskHashes;
import io.sealift.cli.argument.RegionResolver;
import io.sealift.cli.argument.ResourceArgument;
import io.sealift.cli.argument.ResourceResolver;
import io.sealift.cli.argument.TransferModeOption;
import io.sealift.cli.argument.TrustedPublishersOption;
import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.command.JobWatcher;
import io.sealift.client.ApiClient;
import io.sealift.client.ImageNames;
import io.sealift.client.disk.BlockDeviceWriter;
import io.sealift.client.disk.LocalFileException;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ProgressDisplay;
import io.sealift.client.report.QuantityFormat;
import io.sealift.client.report.UserMessages;
import io.sealift.client.site.SiteRequestRouter;
import io.sealift.client.transfer.DiskDownload;
import io.sealift.client.transfer.DownloadSourceSelector;
import io.sealift.client.transfer.PartialExportFile;
import io.sealift.client.transfer.TransferRefusedException;
import io.sealift.model.ImageId;
import io.sealift.model.RegionId;
import io.sealift.model.digest.ImageDigest;
import io.sealift.protocol.api.ImageJson;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.TransferApi;
import io.sealift.protocol.api.TransferApi.DownloadJson;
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
    if (isStream && printout.asJson()) {
      throw CommandFailure.usage(
          "--json: not with --output -, which writes the disk to standard output");
    }
    TrustedPublishersOption.ImageVerifier check = trust.open(notes());
    SiteRequestRouter sites = hostSites(client);
    ImageFound named =
        sites.ask(
            image.region(),
            site -> site.readable(image.name()),
            () ->
                new ResourceResolver(client)
                    .image(
                        image.name(),
                        RegionResolver.forReading(client, image.region(), image.name())));
    noteVersion(named);
    ImageJson found = named.image();
    check.require(image.name(), sites.account(), found);
    DiskDownload.DownloadSettings route =
        route(sites, found, isStream ? 1 : connections.count, transfer, notes());
    List<DiskDownload> downloads = chooseDisks(route, found.imageId().value(), kind);
    ClusterAndAccount cluster =
        new ClusterAndAccount(client.endpoint(), sites.session().accountId());
    note(cluster.line(clusterSource()));
    long started = System.nanoTime();
    switch (kind) {
      case FILES -> toFiles(downloads, new ArrayList<>());
      case DEVICE -> toDevice(downloads.get(0));
      case STREAM -> toStream(downloads.get(0));
    }
    Duration elapsed = Duration.ofNanos(System.nanoTime() - started);
    Path next = output.file(downloads.size());
    if (kind == ExportOutputOptions.Kind.FILES && disk == null && Files.exists(next)) {
      warn("%s is left from another export; this version has no such disk".formatted(next));
    }
    printout.result(result(named, downloads), cluster);
    Consumer<String> lines = isStream ? this::note : printout::line;
    for (int n = 0; n < downloads.size(); n++) {
      long received = downloads.get(n).receivedBytes();
      lines.accept(
          "%s: size %s, received %s (%s)"
              .formatted(
                  isStream ? "standard output" : output.file(n),
                  QuantityFormat.bytes(downloads.get(n).sizeBytes()),
                  downloads.size() == 1
                      ? QuantityFormat.moved(received, elapsed)
                      : QuantityFormat.bytes(received),
                  ImageNames.version(found)));
    }
  }

  static DiskDownload.DownloadSettings route(
      SiteRequestRouter sites,
      ImageJson found,
      int connectionCount,
      TransferModeOption transfer,
      UserMessages notes)
      throws IOException, InterruptedException, CommandFailure {

    DownloadSourceSelector offers =
        new DownloadSourceSelector(
            sites,
            found,
            () -> sites.client().call(TransferApi.DOWNLOAD_IMAGE.of(found.imageId())),
            notes::warn);
    if (!found.status().is(ImageStatus.AVAILABLE)) {
      offers.preferOffice();
    }
    DownloadJson answer = offers.ask();
    if (!answer.region().equals(found.region())) {
      notes.accept(
          "reading from region %s, because region %s had wrong data"
              .formatted(answer.region(), found.region()));
    }
    return new DiskDownload.DownloadSettings(
        offers.offer(answer),
        offers,
        connectionCount,
        JobWatcher.TIMEOUT,
        transfer.requireAllowedBy(answer.transfer()));
  }

  private List<DiskDownload> chooseDisks(
      DiskDownload.DownloadSettings route, String imageId, ExportOutputOptions.Kind kind)
      throws IOException, CommandFailure {
    int count = route.first().disks().size();
    if (disk != null) {
      if (disk >= count) {
        throw CommandFailure.notFound(
            "--disk: image %s has no disk %d, only 0 to %d".formatted(imageId, disk, count - 1));
      }
      return List.of(new DiskDownload(route, disk));
    }
    if (count > 1 && kind != ExportOutputOptions.Kind.FILES) {
      throw CommandFailure.usage(
          "--disk: image %s has %d disks, and a stream or a device takes one; choose 0 to %d"
              .formatted(imageId, count, count - 1));
    }
    for (int n = 1; n < count; n++) {
      output.checkFile(output.file(n));
    }
    return IntStream.range(0, count).mapToObj(n -> new DiskDownload(route, n)).toList();
  }

  /**
   * Downloads the next disk into a locked {@code .part} file, and recurses for the others, so that
   * all locks are held until the end. {@code complete} has the files downloaded so far. The files
   * get their final names only when all are complete, so that a failed transfer leaves no mix of
   * two versions.
   */
  private void toFiles(List<DiskDownload> downloads, List<PartialExportFile> complete)
      throws IOException, InterruptedException, CommandFailure {
    if (complete.size() == downloads.size()) {
      publish(complete);
      return;
    }
    DiskDownload download = downloads.get(complete.size());
    Path target = output.file(complete.size());
    Path file = SidecarPath.of(target, ".part");
    TransferProgressPrinter silent = shown(ProgressDisplay.SILENT, download);
    DiskHashes hashes = download.hashes(silent);
    try (PartialExportFile part =
        PartialExportFile.open(file, hashes, download.layout(output.format(), silent))) {
      // Check again under the lock: a concurrent export may have just created the target file.
      output.checkFile(target);
      resumable();
      try (ProgressDisplay display = progress()) {
        download.toFile(part, target, shown(display, download));
      }
      if (download.foundDamage()) {
        note("%s differed from the image: these parts were received again".formatted(file));
      }
      complete.add(part);
      toFiles(downloads, complete);
    } catch (TransferRefusedException e) {
      notResumable();
      if (Files.exists(file)) {
        note(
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
      onEarlyEnd(
          "only %d of %d files have the new version; export again with --force"
              .formatted(n + 1, parts.size()));
    }
  }

  private void toDevice(DiskDownload download)
      throws IOException, InterruptedException, CommandFailure {
    long needed = download.sizeBytes();
    try (BlockDeviceWriter device = BlockDeviceWriter.open(output.path())) {
      long size = device.sizeBytes();
      if (size < needed) {
        throw ExportOutputOptions.refusal(
            "%s has %d bytes, but the disk has %d; enlarge the device"
                .formatted(output.path(), size, needed));
      }
      onEarlyEnd(
          "%s is incomplete: start no VM from it; the same command continues"
              .formatted(output.path()));
      try (ProgressDisplay display = progress()) {
        download.toDevice(device, shown(display, download));
      }
      if (size > needed) {
        note(
            "%s is larger than the disk: its last %s are unchanged"
                .formatted(output.path(), QuantityFormat.bytes(size - needed)));
      }
    }
  }

  private void toStream(DiskDownload download)
      throws IOException, InterruptedException, CommandFailure {
    onEarlyEnd("the disk on standard output is incomplete");
    // Unlike System.out, a channel reports write errors. It stays open, to keep stdout usable.
    FileChannel stream = new FileOutputStream(FileDescriptor.out).getChannel();
    try (ProgressDisplay display = progress()) {
      download.toStream(stream, output.format(), shown(display, download));
    }
  }

  private TransferProgressPrinter shown(ProgressDisplay display, DiskDownload download) {
    String work = download.number() == 0 ? "export" : "export of disk " + download.number();
    return new TransferProgressPrinter(display, work, download::state, this::note);
  }

  private Result result(ImageFound named, List<DiskDownload> downloads) throws CommandFailure {
    List<ExportedDisk> disks = new ArrayList<>();
    for (DiskDownload download : downloads) {
      disks.add(new ExportedDisk(download.number(), output.file(disks.size())));
    }
    ImageJson found = named.image();
    return new Result(
        found.imageId(),
        found.region(),
        found.name(),
        found.version(),
        found.digest(),
        named.notice(),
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
