package io.sealift.coordinator.decision.batch;

import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.Hold;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.KeyRingRecord;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.RebuildProgress;
import io.sealift.coordinator.state.Share;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.AccountId;
import io.sealift.model.IdSource;
import io.sealift.model.RegionId;
import io.sealift.model.RequestToken;
import io.sealift.model.digest.ImageDigest;
import io.sealift.protocol.api.AccountApi.StorageUsage;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.ImportedFrom;
import io.sealift.protocol.api.KeyRingCondition;
import io.sealift.protocol.message.CancelRequest;
import io.sealift.protocol.message.JobEventMessage;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Builds the events that users can follow on Kafka. */
public record JobEventFactory(IdSource ids, Instant now) {
  private static final String TYPE_PREFIX = "io.sealift.";

  public JobEventMessage accepted(CopyJob job, Optional<ImageDigest> digest) {
    return event("job.accepted", job.jobId().value(), jobData(job, digest));
  }

  public JobEventMessage refused(RefusedRequest request) {
    RefusedRequest.RecordPosition position = request.position();
    Map<String, Object> data = new LinkedHashMap<>(position.data());
    request.token().ifPresent(token -> data.put("requestToken", token.value()));
    request.account().ifPresent(account -> data.put("account", account.value()));
    data.put("code", request.refusal().code().name());
    data.put("reason", request.refusal().message());
    String subject =
        request
            .token()
            .map(RequestToken::value)
            .orElseGet(() -> "%d@%d".formatted(position.partition(), position.offset()));
    return event("job.refused", subject, data);
  }

  /**
   * Builds the event that answers a cancel request. The event goes to the sender's account, which
   * differs from the job's if an administrator cancels another account's job.
   */
  public JobEventMessage cancelAccepted(AccountId sender, CancelRequest request, CopyJob job) {
    Map<String, Object> data = new LinkedHashMap<>();
    data.put("jobId", job.jobId().value());
    data.put("account", sender.value());
    data.put("state", kebabCase(job.state()));
    request.region().ifPresent(region -> data.put("region", region.value()));
    request.requestToken().ifPresent(token -> data.put("requestToken", token.value()));
    return event("cancel.accepted", job.jobId().value(), data);
  }

  public JobEventMessage ended(CopyJob job, Optional<ImageDigest> digest) {
    return event("job." + kebabCase(job.state()), job.jobId().value(), jobData(job, digest));
  }

  public JobEventMessage target(ClusterState state, TargetCopy target, long plainBytes) {
    Map<String, Object> data = new LinkedHashMap<>();
    data.put("jobId", target.jobId().value());
    data.put("account", target.account().value());
    data.put("region", target.region().value());
    target.imageId().ifPresent(id -> data.put("imageId", id.value()));
    target.digest(state).ifPresent(digest -> data.put("digest", digest.value()));
    data.put("snapshotIds", target.snapshots().stream().map(Object::toString).toList());
    if (target.state() instanceof TargetState.Available available) {
      data.put("percent", 100);
      data.put("bytesDone", plainBytes);
      data.put("bytesTotal", plainBytes);
      data.put("bytesTransferred", available.transferredBytes());
    } else if (target.state() instanceof TargetState.CreateFailed failed) {
      data.put("code", failed.code().name());
      data.put("reason", failed.reason());
    }
    return event("target." + target.state().word(), target.jobId().value(), data);
  }

  /**
   * Builds the event about a snapshot's health.
   *
   * @param change {@code damaged}, {@code intact} or {@code repaired}
   */
  public JobEventMessage snapshot(
      String change, ClusterState state, Snapshot snapshot, Map<String, Object> details) {
    Map<String, Object> data = new LinkedHashMap<>(details);
    data.put("snapshotId", snapshot.snapshotId().value());
    data.put("digest", snapshot.digest().value());
    data.put("account", snapshot.account().value());
    data.put("region", snapshot.region().value());
    data.put(
        "imageIds",
        state.images().usingSnapshot(snapshot.snapshotId()).stream()
            .map(Object::toString)
            .toList());
    return event("snapshot." + change, snapshot.snapshotId().value(), data);
  }

  public JobEventMessage compared(Operation comparison) {
    RebuildProgress progress = ((Operation.Rebuild) comparison.kind()).tally();
    String region = comparison.region().value();
    return event(
        "region.compared",
        region,
        Map.of(
            "region",
            region,
            "added",
            progress.added(),
            "lost",
            progress.lost().count(),
            "skipped",
            progress.leftAlone()));
  }

  /**
   * Builds the event for a version change. The event also states which version is now the latest.
   *
   * @param change {@code ready}, {@code released}, {@code withdrawn} or {@code deleted}
   * @param lastImage for a deleted version, the last image that it had
   */
  public JobEventMessage version(
      String change, ImageVersions versions, Version version, Optional<Image> lastImage) {
    Map<String, Object> data = new LinkedHashMap<>();
    data.put("account", versions.id().account().value());
    data.put("name", versions.id().name());
    data.put("version", version.number());
    versions
        .digest(version.id())
        .or(() -> lastImage.flatMap(image -> image.digest(versions.state())))
        .ifPresent(digest -> data.put("digest", digest.value()));
    version.label().ifPresent(label -> data.put("label", label));
    version
        .importedFrom()
        .flatMap(ImportedFrom::checksum)
        .ifPresent(checksum -> data.put("checksum", checksum));
    version
        .importedFrom()
        .flatMap(ImportedFrom::address)
        .ifPresent(url -> data.put("address", url));
    versions.latest().ifPresent(latest -> data.put("latest", latest.number()));
    data.put(
        "images",
        versions
            .images(version.id())
            .filter(image -> image.status() == ImageStatus.AVAILABLE)
            .collect(
                Collectors.toMap(
                    image -> image.region().value(),
                    image -> image.imageId().value(),
                    (first, second) -> first,
                    TreeMap::new)));
    lastImage.ifPresent(image -> data.put("lastImage", image.imageId().value()));
    return event("version." + change, versions.id().toString(), data);
  }

  /**
   * Builds the event for a changed share. If the share refers to a single image, that image must
   * still exist in {@code state}.
   */
  public JobEventMessage share(String change, ClusterState state, Share share) {
    Share.Subject subject = share.subject();
    Optional<VersionId> imageVersion = subject.imageId().flatMap(state::image).map(Image::version);
    ImageNameId nameId =
        subject.nameId().or(() -> imageVersion.map(VersionId::nameId)).orElseThrow();
    Map<String, Object> data = shareData(nameId, share.account());
    subject
        .number()
        .or(() -> imageVersion.map(VersionId::number))
        .ifPresent(number -> data.put("version", number));
    subject.imageId().ifPresent(id -> data.put("imageId", id.value()));
    return event("share." + change, nameId.toString(), data);
  }

  public JobEventMessage hold(String change, Hold hold) {
    Map<String, Object> data = new TreeMap<>();
    data.put("account", hold.account().value());
    data.put("region", hold.region().value());
    data.put("holdId", hold.holdId());
    data.put("diskId", hold.diskId().toString());
    return event("hold." + change, hold.imageId().value(), data);
  }

  private static Map<String, Object> shareData(ImageNameId nameId, AccountId receiver) {
    return new TreeMap<>(
        Map.of(
            "account",
            nameId.account().value(),
            "name",
            nameId.name(),
            "sharedWith",
            receiver.value()));
  }

  /**
   * Emits an event for each key ring that has become missing, outdated or healthy since the
   * savepoint.
   */
  public void emitKeyRingEvents(BatchChanges changes, BatchChanges.Savepoint since) {
    changes
        .before(since, KeyRingRecord.class)
        .forEach((key, before) -> {
          KeyRingRecord ring = changes.state().find(KeyRingRecord.class, key).orElseThrow();
          if (ring.condition()
              != before.map(KeyRingRecord::condition).orElse(KeyRingCondition.IN_ORDER)) {
            String region = ring.region().value();
            changes.emit(
                event("key-ring." + kebabCase(ring.condition()), region, Map.of("region", region)));
          }
        });
  }

  private static String kebabCase(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  public JobEventMessage quota(StorageUsage usage) {
    Map<String, Object> data = new LinkedHashMap<>();
    data.put("account", usage.accountId().value());
    data.put("region", usage.region().value());
    data.put("storedBytes", usage.storedBytes());
    usage.quotaBytes().ifPresent(bytes -> data.put("quotaBytes", bytes));
    return event(
        usage.quotaBytes().isPresent() ? "quota.set" : "quota.removed",
        usage.accountId().value(),
        data);
  }

  public JobEventMessage region(String change, RegionId region) {
    return event("region." + change, region.value(), Map.of("region", region.value()));
  }

  public JobEventMessage confirmed(AccountId administrator) {
    return event("restore.confirmed", "restore", Map.of("account", administrator.value()));
  }

  private static Map<String, Object> jobData(CopyJob job, Optional<ImageDigest> digest) {
    Map<String, Object> data = new LinkedHashMap<>();
    data.put("jobId", job.jobId().value());
    data.put("account", job.account().value());
    data.put("requestToken", job.requestToken().value());
    data.put("kind", job.kind().name());
    data.put("state", kebabCase(job.state()));
    digest.ifPresent(value -> data.put("digest", value.value()));
    data.put("regions", job.targets().stream().map(Object::toString).toList());
    return data;
  }

  private JobEventMessage event(String type, String subject, Map<String, Object> data) {
    return JobEventMessage.of("e-" + ids.next(), TYPE_PREFIX + type, subject, now, data);
  }
}
