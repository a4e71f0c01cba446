package io.sealift.client.transfer;

import io.sealift.api.Remedy;
import io.sealift.api.TransferApi;
import io.sealift.api.TransferApi.DownloadJson;
import io.sealift.api.TransferApi.MismatchReport;
import io.sealift.client.ApiClient;
import io.sealift.client.RestFailure;
import io.sealift.copy.ImageId;
import io.sealift.copy.SnapshotId;
import io.sealift.protocol.Transfer;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Asks coordinators where to read one image, and for another copy after a region has sent wrong
 * data. Thread-safe.
 */
public final class DownloadOffers implements TransferOffer.Source {
  private static final int NOT_FOUND = 404;

  /** A VM may read a bad block without end. Reports are repeated, because a verify ends them. */
  private static final long REPORT_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final ApiClient client;
  private final ImageId image;
  private final Question question;
  private final Consumer<String> warnings;

  /** For each snapshot that was offered, the answer that named it. */
  private final Map<SnapshotId, DownloadJson> answers = new ConcurrentHashMap<>();

  private final Set<SnapshotId> faulty = ConcurrentHashMap.newKeySet();
  private final Map<SnapshotId, Long> reportedAtNanos = new HashMap<>();

  /** Sends the request for an offer. */
  @FunctionalInterface
  public interface Question {
    DownloadJson send() throws IOException, InterruptedException;
  }

  public DownloadOffers(
      ApiClient client, ImageId image, Question question, Consumer<String> warnings) {
    this.client = client;
    this.image = image;
    this.question = question;
    this.warnings = warnings;
  }

  public DownloadJson ask() throws IOException, InterruptedException {
    DownloadJson answer = question.send();
    answer.disks().forEach(disk -> answers.put(disk.snapshotId(), answer));
    return answer;
  }

  @Override
  public TransferOffer fetch() throws IOException, InterruptedException {
    return TransferOffer.of(ask());
  }

  @Override
  public Transfer limit(SnapshotId snapshot, Transfer wanted) {
    Transfer setting = TransferOffer.transferOf(answer(snapshot).transfer());
    return wanted.refusalUnder(setting).isPresent() ? setting : wanted;
  }

  /**
   * Never goes back to a copy that has failed before, so two faulty copies cause no endless loop.
   */
  @Override
  public void reject(SnapshotId snapshot, WrongDataException problem)
      throws IOException, InterruptedException {
    boolean isFirst = faulty.add(snapshot);
    String line =
        "region %s has wrong data: %s".formatted(answer(snapshot).region(), problem.getMessage());
    DownloadJson next;
    try {
      report(snapshot);
      next = ask();
    } catch (RestFailure e) {
      throw e.isDecision() ? failure(line + "; " + e.reason(), e) : e;
    }
    if (next.disks().stream().anyMatch(disk -> faulty.contains(disk.snapshotId()))) {
      throw failure(line + "; there is no other copy within reach", problem);
    }
    if (isFirst) {
      warnings.accept("%s; continuing from region %s".formatted(line, next.region()));
    }
  }

  private static WrongDataException failure(String line, Exception cause) {
    Remedy remedy = Remedy.of("to see what to do, the image's owner can run", "status");
    return new WrongDataException(remedy.after(line), cause);
  }

  /** Other threads wait, so that their next offer follows the report. */
  private synchronized void report(SnapshotId snapshot) throws IOException, InterruptedException {
    Long last = reportedAtNanos.get(snapshot);
    if (last != null && System.nanoTime() - last < REPORT_PAUSE_NANOS) {
      return;
    }
    try {
      client.call(TransferApi.REPORT_MISMATCH.of(image), new MismatchReport(snapshot));
    } catch (RestFailure e) {
      // A repair may have replaced the snapshot meanwhile.
      if (e.status() != NOT_FOUND) {
        throw e;
      }
    }
    reportedAtNanos.put(snapshot, System.nanoTime());
  }

  private DownloadJson answer(SnapshotId snapshot) {
    return Objects.requireNonNull(answers.get(snapshot));
  }
}
