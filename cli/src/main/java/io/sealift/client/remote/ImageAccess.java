package io.sealift.client.remote;

import io.sealift.api.ImageJson;
import io.sealift.api.TransferApi;
import io.sealift.api.TransferApi.ReadPlace;
import io.sealift.client.ApiClient;
import io.sealift.client.ImageNames;
import io.sealift.client.RestFailure;
import io.sealift.client.transfer.DownloadOffers;
import io.sealift.copy.FailureCode;
import io.sealift.copy.FailureException;
import io.sealift.copy.ImageId;
import io.sealift.copy.SnapshotId;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * Asks coordinators for the right to read one image, and tells the operator when something changes.
 * Safe for use by many threads.
 */
final class ImageAccess {
  private final ApiClient client;
  private final ImageId id;
  private final String name;
  private final Consumer<String> notes;
  private final ReadLease lease;
  private final DownloadOffers offers;
  private final AtomicReference<String> lastWarning = new AtomicReference<>("");
  private final AtomicBoolean waitsForAgent = new AtomicBoolean();

  // Only the lease's thread uses it.
  private String state = "";

  ImageAccess(ApiClient client, ImageJson image, Consumer<String> notes) {
    this.client = client;
    this.id = image.imageId();
    this.name = ImageNames.version(image);
    this.notes = notes;
    this.lease = new ReadLease(this::ask, System::nanoTime);
    this.offers =
        new DownloadOffers(
            client,
            id,
            () -> client.callWithin(ReadLease.VALID, TransferApi.READ_IMAGE.of(id)),
            this::warn);
  }

  ReadLease lease() {
    return lease;
  }

  DownloadOffers offers() {
    return offers;
  }

  private List<SnapshotId> ask() throws FailureException, IOException, InterruptedException {
    try {
      ReadPlace place = client.callWithin(ReadLease.VALID, TransferApi.CHECK_READ.of(id));
      String notice = place.notice().orElse("");
      if (changes(notice)) {
        note(notice.isEmpty() ? "reading from region " + place.region() : notice);
      }
      return place.snapshotIds();
    } catch (IOException e) {
      boolean isRefused = e instanceof RestFailure failure && failure.isDecision();
      String line = (isRefused ? "reads fail: " : "reads wait: ") + reason(e);
      if (changes(line)) {
        notes.accept("warning: " + name + ": " + line);
      }
      if (isRefused) {
        throw new FailureException(FailureCode.TICKET_REFUSED, reason(e), e);
      }
      throw e;
    }
  }

  private static String reason(IOException problem) {
    return problem instanceof RestFailure refusal
        ? refusal.reason()
        : String.valueOf(problem.getMessage());
  }

  private boolean changes(String now) {
    boolean isNew = !now.equals(state);
    state = now;
    return isNew;
  }

  void agentFails(IOException problem) {
    if (!waitsForAgent.getAndSet(true)) {
      warn("reads wait: " + reason(problem));
    }
  }

  void agentAnswers() {
    if (waitsForAgent.getAndSet(false)) {
      lastWarning.set("");
      note("reads continue");
    }
  }

  /** Prints a warning, unless it repeats the last one. */
  void warn(String line) {
    if (!lastWarning.getAndSet(line).equals(line)) {
      notes.accept("warning: " + name + ": " + line);
    }
  }

  private void note(String line) {
    notes.accept(name + ": " + line);
  }
}
