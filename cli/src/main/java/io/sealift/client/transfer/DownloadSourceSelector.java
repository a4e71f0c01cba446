package io.sealift.client.transfer;

import io.sealift.client.NoCoordinatorException;
import io.sealift.client.RestFailure;
import io.sealift.client.site.SiteRequestRouter;
import io.sealift.client.trust.DigestCheck;
import io.sealift.model.ImageId;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.ImageJson;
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
  private static final Duration REPORT_LIMIT = Duration.ofSeconds(4);

  /**
   * The minimum interval between two reports of the same corrupt snapshot to the coordinator,
   * because a VM may reread a bad block endlessly. A single report is not enough, because verifying
   * the image clears the reports.
   */
  private static final long REPORT_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final SiteRequestRouter sites;
  private final ImageJson description;
  private final ImageId image;
  private final RegionId region;
  private final SiteRequestRouter.HeadOfficeCall<DownloadJson, IOException> question;
  private final Consumer<String> warnings;

  /** For each snapshot, the last response that said where to download it. */
  private final Map<SnapshotId, DownloadJson> answers = new ConcurrentHashMap<>();

  private final Set<SnapshotId> faulty = ConcurrentHashMap.newKeySet();
  private final Map<SnapshotId, Long> reportedAtNanos = new HashMap<>();

  private volatile boolean prefersOffice;
  private volatile boolean isFromSite;

  /**
   * Prepares to look up where an image can be downloaded, without sending a request.
   *
   * @param question asks the head office for an agent's address and download tickets
   */
  public DownloadSourceSelector(
      SiteRequestRouter sites,
      ImageJson image,
      SiteRequestRouter.HeadOfficeCall<DownloadJson, IOException> question,
      Consumer<String> warnings) {
    this.sites = sites;
    this.description = image;
    this.image = image.imageId();
    this.region = image.region();
    this.question = question;
    this.warnings = warnings;
  }

  /**
   * Makes {@link #ask} try the head office before the site. The site comes first again once the
   * head office is unreachable, or offers the copy in that same site.
   */
  public void preferOffice() {
    prefersOffice = true;
  }

  /**
   * Fetches an agent's address and fresh tickets for downloading the image.
   *
   * @throws RestFailure if access is refused, or the offered disks do not match the image's digest
   */
  public DownloadJson ask() throws IOException, InterruptedException {
    if (prefersOffice) {
      try {
        return sites.atOffice(this::askOffice);
      } catch (IOException e) {
        if (RestFailure.isFinalRefusal(e)) {
          throw e;
        }
        prefersOffice = false;
      }
    }
    return sites.ask(
        region.value(), isFromSite, site -> remember(site.offer(image), true), this::askOffice);
  }

  private DownloadJson askOffice() throws IOException, InterruptedException {
    DownloadJson answer = question.ask();
    if (answer.region().equals(region)) {
      prefersOffice = false;
    }
    return remember(answer, false);
  }

  /**
   * Checks that the disk digests in a download offer yield the image's digest, and saves the offer
   * under the id of each of its snapshots. Every offer, from a site or a coordinator, must pass
   * this check.
   */
  private DownloadJson remember(DownloadJson answer, boolean fromSite) throws RestFailure {
    Optional<String> flaw =
        DigestCheck.findMismatch(
            description, answer.disks().stream().map(DownloadDiskJson::digest).toList());
    if (flaw.isPresent()) {
      throw RestFailure.of(Refusal.of(RefusalReason.CONFLICT, "", flaw.get()));
    }
    isFromSite = fromSite;
    answer.disks().forEach(disk -> answers.put(disk.snapshotId(), answer));
    return answer;
  }

  public AgentTransferPermit offer(DownloadJson answer) throws IOException {
    return AgentTransferPermit.of(answer, sites.client().tunnels());
  }

  @Override
  public AgentTransferPermit fetch() throws IOException, InterruptedException {
    try {
      return offer(ask());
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
  public boolean isFinal(IOException problem) {
    return problem instanceof RestFailure failure
        && failure.isFinalRefusal()
        && (isFromSite
            || !failure.isNotFound()
            || !(failure.getCause() instanceof NoCoordinatorException));
  }

  @Override
  public TransferMode limit(SnapshotId snapshot, TransferMode wanted) {
    TransferMode setting = AgentTransferPermit.transferOf(answer(snapshot).transfer());
    return wanted.refusalUnder(setting).isPresent() ? setting : wanted;
  }

  /**
   * Reports a corrupt snapshot, and fails over to another copy. It never returns to a failed copy,
   * so it cannot loop.
   */
  @Override
  public void reject(SnapshotId snapshot, CorruptDataException problem)
      throws IOException, InterruptedException {
    boolean isFirst = faulty.add(snapshot);
    String line =
        "region %s has wrong data: %s".formatted(answer(snapshot).region(), problem.getMessage());
    DownloadJson next;
    try {
      next = sites.atOffice(() -> reportAndAsk(snapshot));
    } catch (NoCoordinatorException e) {
      throw new CorruptDataException(line + "; another copy needs the head office", e);
    } catch (RestFailure e) {
      throw e.isFinalRefusal() ? failure(line + "; " + e.reason(), e) : e;
    }
    if (next.disks().stream().anyMatch(disk -> faulty.contains(disk.snapshotId()))) {
      throw failure(line + "; there is no other copy within reach", problem);
    }
    if (isFirst) {
      warnings.accept("%s; continuing from region %s".formatted(line, next.region()));
    }
  }

  private DownloadJson reportAndAsk(SnapshotId snapshot) throws IOException, InterruptedException {
    report(snapshot);
    prefersOffice = true;
    return askOffice();
  }

  private static CorruptDataException failure(String line, Exception cause) {
    Remedy remedy = Remedy.of("to see what to do, the image's owner can run", "status");
    return new CorruptDataException(remedy.after(line), cause);
  }

  /**
   * Reports a digest mismatch to the coordinator. Synchronized, so that other threads ask for
   * another copy only after the report.
   */
  private synchronized void report(SnapshotId snapshot) throws IOException, InterruptedException {
    Long last = reportedAtNanos.get(snapshot);
    if (last != null && System.nanoTime() - last < REPORT_PAUSE_NANOS) {
      return;
    }
    try {
      sites
          .client()
          .callWithin(
              REPORT_LIMIT, TransferApi.REPORT_MISMATCH.of(image), new MismatchReport(snapshot));
    } catch (RestFailure e) {
      // Ignore "not found": a repair may have replaced the snapshot meanwhile.
      if (!e.isNotFound()) {
        throw e;
      }
    }
    reportedAtNanos.put(snapshot, System.nanoTime());
  }

  private DownloadJson answer(SnapshotId snapshot) {
    return Objects.requireNonNull(answers.get(snapshot));
  }
}
