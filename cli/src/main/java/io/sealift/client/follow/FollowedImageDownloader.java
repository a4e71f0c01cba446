package io.sealift.client.follow;

import io.sealift.client.ApiClient;
import io.sealift.client.ImageNames;
import io.sealift.client.format.ImageFormat;
import io.sealift.client.layout.ExportFileLayout;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ProgressDisplay;
import io.sealift.client.report.QuantityFormat;
import io.sealift.client.report.UserMessages;
import io.sealift.client.site.SiteImageCatalog;
import io.sealift.client.site.SiteRequestRouter;
import io.sealift.client.transfer.DiskDownload;
import io.sealift.client.transfer.DownloadSourceSelector;
import io.sealift.client.transfer.PartialExportFile;
import io.sealift.client.transfer.SegmentTransferRunner;
import io.sealift.client.transfer.TransferProgress;
import io.sealift.client.transfer.TransferProgressPrinter;
import io.sealift.protocol.api.Empty;
import io.sealift.protocol.api.HostReportApi;
import io.sealift.protocol.api.HostReportApi.HostReport;
import io.sealift.protocol.api.ImageJson;
import io.sealift.runtime.file.SidecarPath;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Supplies one run of {@code image follow} with the catalogue and the disks of its region. Each
 * download updates the previous version's files, so only the changes are transferred. Not
 * thread-safe.
 */
final class FollowedImageDownloader implements ImageFollowUpdater.Cluster {
  static final Duration REPORT_TIMEOUT = Duration.ofSeconds(15);

  private final TemplateDiskCache cache;
  private final SiteRequestRouter sites;
  private final Supplier<ProgressDisplay> displayFactory;
  private final UserMessages messages;
  private final CachedSiteCatalog catalog;
  private final boolean isInPlace;
  private long receivedBytes;

  /**
   * Creates the source for one run of {@code image follow}.
   *
   * @param isInPlace whether to update sparse files in place, instead of writing new ones
   * @param displayFactory creates a progress display for each disk
   */
  FollowedImageDownloader(
      TemplateDiskCache cache,
      CachedSiteCatalog catalog,
      boolean isInPlace,
      Supplier<ProgressDisplay> displayFactory,
      UserMessages messages) {
    this.cache = cache;
    this.catalog = catalog;
    this.isInPlace = isInPlace;
    this.sites = catalog.sites();
    this.displayFactory = displayFactory;
    this.messages = messages;
  }

  @Override
  public void report(HostReport report) throws IOException, InterruptedException {
    var _ = sites.callHeadOffice(() -> send(sites.client(), report));
  }

  /** Gives up soon, because the next run repeats a report that the head office has not got. */
  static Empty send(ApiClient client, HostReport report) throws IOException, InterruptedException {
    return client.callWithin(REPORT_TIMEOUT, HostReportApi.REPORT_HOST, report);
  }

  long receivedBytes() {
    return receivedBytes;
  }

  @Override
  public SiteImageCatalog catalog() throws IOException, InterruptedException {
    return catalog.get();
  }

  @Override
  public List<TemplateSpec.DiskSize> sizes(ImageJson image)
      throws IOException, InterruptedException, CommandFailure {
    List<TemplateSpec.DiskSize> sizes = new ArrayList<>();
    // Take the disk sizes from the segment lists, which are verified against the image's digest.
    for (DiskDownload download : downloads(image)) {
      sizes.add(
          new TemplateSpec.DiskSize(
              download.sizeBytes(),
              download.layout(ImageFormat.QCOW2, (done, total) -> {}).sizeBytes()));
    }
    return sizes;
  }

  private List<DiskDownload> downloads(ImageJson image)
      throws IOException, InterruptedException, CommandFailure {
    DiskDownload.DownloadSettings settings =
        DownloadSourceSelector.downloadSettings(
            sites, image, SegmentTransferRunner.AUTOMATIC_CONNECTIONS, Optional.empty(), messages);
    return IntStream.range(0, image.disks().size())
        .mapToObj(number -> new DiskDownload(settings, number))
        .toList();
  }

  @Override
  public List<Path> export(ImageJson image)
      throws IOException, InterruptedException, CommandFailure {
    List<Path> files = new ArrayList<>();
    for (DiskDownload download : downloads(image)) {
      Path file = cache.disk(download.diskIndex());
      Path sparseFile = cache.sparseDisk(download.diskIndex());
      try (ProgressDisplay display = displayFactory.get()) {
        var progress =
            new TransferProgressPrinter(
                display, ImageNames.version(image), download::state, messages);
        if (isInPlace) {
          download.toSparseQcow2(sparseFile, file, progress);
        } else {
          replace(file, download, progress);
        }
      }
      // The file of the other kind is left from other settings, or from release 0.2.0.
      Files.deleteIfExists(isInPlace ? file : sparseFile);
      receivedBytes += download.receivedBytes();
      files.add(isInPlace ? sparseFile : file);
    }
    messages.accept("received " + QuantityFormat.bytes(receivedBytes));
    return files;
  }

  /** Writes a new file, so that a program that still reads the old one gets a whole version. */
  private static void replace(Path file, DiskDownload download, TransferProgress progress)
      throws IOException, InterruptedException, CommandFailure {
    ExportFileLayout layout = download.layout(ImageFormat.QCOW2, progress);
    try (PartialExportFile partialFile =
        PartialExportFile.open(
            SidecarPath.of(file, TemplateDiskCache.PART_SUFFIX),
            download.hashes(progress),
            layout)) {
      download.toFile(partialFile, partialFile.cloneFrom(file), progress);
      partialFile.publish(file, true);
    }
  }
}
