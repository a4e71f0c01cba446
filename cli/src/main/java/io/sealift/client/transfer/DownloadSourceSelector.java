package io.sealift.client.transfer;

import io.sealift.client.ApiClient;
import io.sealift.client.NoCoordinatorException;
import io.sealift.client.RestFailure;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.UserMessages;
import io.sealift.client.site.SiteRequestRouter;
import io.sealift.client.trust.DigestCheck;
import io.sealift.model.ImageId;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.ImageJson;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.Refusal;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.Remedy;
import io.sealift.protocol.api.TransferApi;
import io.sealift.protocol.api.TransferApi.DownloadDiskJson;
import io.sealift.protocol.api.TransferApi.DownloadJson;
import io.sealift.protocol.api.TransferApi.MismatchReport;
import io.sealift.protocol.message.TransferMode;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Chooses the agent to download an image from, asking the local site first and then the head
 * office. If the site serves corrupt data, asks the head office for another copy. Thread-safe.
 */
public final class DownloadSourceSelector implements AgentTransferPermit.Source {
  private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(4);

  /**
   * The minimum interval between two reports of the same corrupt snapshot to the coordinator,
   * because a VM may reread a bad block endlessly. A single report is not enough, because verifying
   * the image clears the reports.
   */
  private static final long MIN_REPORT_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final SiteRequestRouter sites;
  private final ImageJson imageJson;
  private final ImageId imageId;
  private final RegionId region;
  private final SiteRequestRouter.HeadOfficeCall<DownloadJson, IOException> headOfficeCall;
  private final Consumer<String> warnings;

  /** For each snapshot, the last response that said where to download it. */
  private final Map<SnapshotId, DownloadJson> offersBySnapshot = new ConcurrentHashMap<>();

  private final Set<SnapshotId> corruptSnapshots = ConcurrentHashMap.newKeySet();
  private final Map<SnapshotId, Long> reportedAtNanos = new HashMap<>();

  private volatile boolean prefersHeadOffice;
  private volatile boolean isFromSite;

  /**
   * Prepares to look up where an image can be downloaded, without sending a request.
   *
   * @param headOfficeCall asks the head office for an agent's address and download tickets
   */
  public DownloadSourceSelector(
      SiteRequestRouter sites,
      ImageJson image,
      SiteRequestRouter.HeadOfficeCall<DownloadJson, IOException> headOfficeCall,
      Consumer<String> warnings) {
    this.sites = sites;
    this.imageJson = image;
    this.imageId = image.imageId();
    this.region = image.region();
    this.headOfficeCall = headOfficeCall;
    this.warnings = warnings;
  }

  /**
   * Asks where an image can be downloaded, and returns the settings for the downloads of its disks.
   *
   * @param transfer the mode that the user has chosen
   * @throws CommandFailure with {@code REFUSED} if the cluster's setting forbids that mode, which
   *     for a download only the client can enforce
   */
  public static DiskDownload.DownloadSettings downloadSettings(
      SiteRequestRouter sites,
      ImageJson resolvedImage,
      int connectionCount,
      Optional<TransferMode> transfer,
      UserMessages messages)
      throws IOException, InterruptedException, CommandFailure {
    DownloadSourceSelector sourceSelector =
        new DownloadSourceSelector(
            sites,
            resolvedImage,
            () -> sites.client().call(TransferApi.DOWNLOAD_IMAGE.of(resolvedImage.imageId())),
            messages::warn);
    if (resolvedImage.status() != ImageStatus.AVAILABLE) {
      sourceSelector.preferHeadOffice();
    }
    DownloadJson response = sourceSelector.fetchOffer();
    if (!response.region().equals(resolvedImage.region())) {
      messages.accept(
          "reading from region %s, because region %s had wrong data"
              .formatted(response.region(), resolvedImage.region()));
    }
    TransferMode setting = AgentTransferPermit.parseTransferMode(response.transfer());
    TransferMode mode = transfer.orElse(setting);
    Optional<String> refusal = mode.refusalUnder(setting);
    if (refusal.isPresent()) {
      throw CommandFailure.refused("--transfer: " + refusal.get());
    }
    return new DiskDownload.DownloadSettings(
        sourceSelector.toPermit(response),
        sourceSelector,
        connectionCount,
        ApiClient.JOB_TIMEOUT,
        mode);
  }

  /**
   * Makes {@link #fetchOffer} try the head office before the site. The site comes first again once
   * the head office is unreachable, or offers the copy in that same site.
   */
  public void preferHeadOffice() {
    prefersHeadOffice = true;
  }

  /**
   * Fetches an agent's address and fresh tickets for downloading the image.
   *
   * @throws RestFailure if access is refused, or the offered disks do not match the image's digest
   */
  public DownloadJson fetchOffer() throws IOException, InterruptedException {
    if (prefersHeadOffice) {
      try {
        return sites.callHeadOffice(this::askHeadOffice);
      } catch (IOException e) {
        if (RestFailure.isFinalRefusal(e)) {
          throw e;
        }
        prefersHeadOffice = false;
      }
    }
    return sites.ask(
        region.value(),
        isFromSite,
        site -> verifyAndRecord(site.offer(imageId), true),
        this::askHeadOffice);
  }

  private DownloadJson askHeadOffice() throws IOException, InterruptedException {
    DownloadJson offer = headOfficeCall.ask();
    if (offer.region().equals(region)) {
      prefersHeadOffice = false;
    }
    return verifyAndRecord(offer, false);
  }

  /**
   * Checks that the disk digests in a download offer yield the image's digest, and saves the offer
   * under the id of each of its snapshots. Every offer, from a site or a coordinator, must pass
   * this check.
   */
  private DownloadJson verifyAndRecord(DownloadJson offer, boolean fromSite) throws RestFailure {
    Optional<String> mismatch =
        DigestCheck.findMismatch(
            imageJson, offer.disks().stream().map(DownloadDiskJson::digest).toList());
    if (mismatch.isPresent()) {
      throw RestFailure.of(Refusal.of(RefusalReason.CONFLICT, "", mismatch.get()));
    }
    isFromSite = fromSite;
    offer.disks().forEach(disk -> offersBySnapshot.put(disk.snapshotId(), offer));
    return offer;
  }

  public AgentTransferPermit toPermit(DownloadJson offer) throws IOException {
    return AgentTransferPermit.of(offer, sites.client().tunnels());
  }

  @Override
  public AgentTransferPermit fetch() throws IOException, InterruptedException {
    try {
      return toPermit(fetchOffer());
    } catch (RestFailure e) {
      // Wrap a temporary refusal in a plain IOException, because the caller never retries a
      // RestFailure.
      throw isFinal(e) ? e : new IOException(e.reason(), e);
    }
  }

  /**
   * Whether this error is a permanent refusal, which is not retried. A site's "not found" does not
   * count if the head office was unreachable and the site was not serving the image before: the
   * site may just not know a new image yet.
   */
  public boolean isFinal(IOException exception) {
    return exception instanceof RestFailure failure
        && failure.isFinalRefusal()
        && (isFromSite
            || !failure.isNotFound()
            || !(failure.getCause() instanceof NoCoordinatorException));
  }

  @Override
  public TransferMode allowedMode(SnapshotId snapshot, TransferMode requestedMode) {
    TransferMode regionMode = AgentTransferPermit.parseTransferMode(offerFor(snapshot).transfer());
    return requestedMode.refusalUnder(regionMode).isPresent() ? regionMode : requestedMode;
  }

  /**
   * Reports a corrupt snapshot, and fails over to another copy. It never returns to a failed copy,
   * so it cannot loop.
   */
  @Override
  public void reject(SnapshotId snapshot, CorruptDataException exception)
      throws IOException, InterruptedException {
    boolean isFirstReport = corruptSnapshots.add(snapshot);
    String message =
        "region %s has wrong data: %s"
            .formatted(offerFor(snapshot).region(), exception.getMessage());
    DownloadJson nextOffer;
    try {
      nextOffer = sites.callHeadOffice(() -> reportAndAsk(snapshot));
    } catch (NoCoordinatorException e) {
      throw new CorruptDataException(message + "; another copy needs the head office", e);
    } catch (RestFailure e) {
      throw e.isFinalRefusal() ? failure(message + "; " + e.reason(), e) : e;
    }
    if (nextOffer.disks().stream().anyMatch(disk -> corruptSnapshots.contains(disk.snapshotId()))) {
      throw failure(message + "; there is no other copy within reach", exception);
    }
    if (isFirstReport) {
      warnings.accept("%s; continuing from region %s".formatted(message, nextOffer.region()));
    }
  }

  private DownloadJson reportAndAsk(SnapshotId snapshot) throws IOException, InterruptedException {
    report(snapshot);
    prefersHeadOffice = true;
    return askHeadOffice();
  }

  private static CorruptDataException failure(String message, Exception cause) {
    Remedy remedy = Remedy.of("to see what to do, the image's owner can run", "status");
    return new CorruptDataException(remedy.appendTo(message), cause);
  }

  /**
   * Reports a digest mismatch to the coordinator. Synchronized, so that other threads ask for
   * another copy only after the report.
   */
  private synchronized void report(SnapshotId snapshot) throws IOException, InterruptedException {
    Long lastReportNanos = reportedAtNanos.get(snapshot);
    if (lastReportNanos != null
        && System.nanoTime() - lastReportNanos < MIN_REPORT_INTERVAL_NANOS) {
      return;
    }
    try {
      sites
          .client()
          .callWithin(
              REPORT_TIMEOUT,
              TransferApi.REPORT_MISMATCH.of(imageId),
              new MismatchReport(snapshot));
    } catch (RestFailure e) {
      // Ignore "not found": a repair may have replaced the snapshot meanwhile.
      if (!e.isNotFound()) {
        throw e;
      }
    }
    reportedAtNanos.put(snapshot, System.nanoTime());
  }

  private DownloadJson offerFor(SnapshotId snapshot) {
    return Objects.requireNonNull(offersBySnapshot.get(snapshot));
  }
}
