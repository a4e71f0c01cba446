package io.sealift.coordinator.decision.lifecycle;

import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.policy.CopyPlan;
import io.sealift.coordinator.policy.RequestFieldValidator;
import io.sealift.coordinator.policy.RequestFingerprint;
import io.sealift.coordinator.policy.copy.CopyRequestValidator;
import io.sealift.coordinator.policy.routing.HubRouting;
import io.sealift.coordinator.state.AcceptedRequest;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.CopyJobBuilder;
import io.sealift.coordinator.state.ExtendedImageAttributes;
import io.sealift.coordinator.state.ExtendedImageAttributes.Traits;
import io.sealift.coordinator.state.Hold;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.SnapshotAttributes;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetCopyBuilder;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.state.VersionId;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.ImageId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.model.RequestToken;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.model.digest.DiskDigest;
import io.sealift.model.digest.DiskSketch;
import io.sealift.model.digest.ImageDigest;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.JobKind;
import io.sealift.protocol.api.JobState;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.message.TransferMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Creates jobs from validated plans. Request tokens make this idempotent: each token creates
 * exactly one job.
 */
public record JobFactory(DecisionContext context) implements Decider {
  public CopyJob copy(AccountId account, CopyPlan plan, Object request) {
    return copy(account, plan, request, Optional.empty());
  }

  /** Creates a copy job that fails when the given access key is disabled or expires. */
  public CopyJob copy(
      AccountId account, CopyPlan plan, Object request, Optional<String> accessKeyId) {
    CopyJob job =
        newJob(newJobId(), account)
            .kind(plan.sourceImage().isPresent() ? JobKind.COPY : JobKind.SNAPSHOT_COPY)
            .requestToken(plan.token())
            .sourceRegion(Optional.of(plan.sourceRegion()))
            .sourceImage(plan.sourceImage().map(Image::imageId))
            .sourceSnapshots(plan.sourceSnapshots().stream().map(Snapshot::snapshotId).toList())
            .targets(plan.targets().stream().map(CopyPlan.Target::region).toList())
            .priority(plan.priority())
            .maxBytesPerSecond(plan.maxBytesPerSecond())
            .imageVersion(
                plan.targets().stream().flatMap(target -> target.version().stream()).findFirst())
            .accessKeyId(accessKeyId)
            .build();
    accept(job, request, plan.sourceImage().flatMap(image -> image.digest(state())));
    for (CopyPlan.Target target : plan.targets()) {
      if (target.isPresent()) {
        addPresentTarget(job, plan, target);
      } else {
        addTarget(job, plan, target);
      }
    }
    lifecycle().evaluateJob(job.jobId());
    if (job.maxBytesPerSecond().isPresent()) {
      // Send the job's rate limit to the agents, which would otherwise copy at full speed.
      changes().sendDirectives(job.jobId());
    }
    return job;
  }

  CopyJobBuilder newJob(CopyJobId id, AccountId account) {
    return CopyJobBuilder.builder()
        .jobId(id)
        .account(account)
        .state(JobState.RUNNING)
        .priority(CopyRequestValidator.DEFAULT_PRIORITY)
        .createdAt(now())
        .trace(changes().cause());
  }

  private TargetCopyBuilder newTarget(CopyJob job, RegionId region, TransferMode transfer) {
    return TargetCopyBuilder.builder()
        .jobId(job.jobId())
        .region(region)
        .account(job.account())
        .imported(job.kind() == JobKind.IMPORT)
        .round(1)
        .createdAt(now())
        .transfer(transfer);
  }

  /**
   * Adds a target that is available immediately, because the target region already has the image.
   */
  private void addPresentTarget(CopyJob job, CopyPlan plan, CopyPlan.Target plannedTarget) {
    Image image = plannedTarget.existing().orElseThrow();
    TargetCopy target =
        newTarget(job, image.region(), plannedTarget.transfer())
            .keyReference(image.keyReference())
            .imageId(Optional.of(image.imageId()))
            .snapshots(image.snapshots())
            .state(new TargetState.Available(now(), 0))
            .bytesTotal(plan.bytes())
            .build();
    changes().put(target);
    changes().emit(events().target(state(), target, plan.bytes()));
  }

  /**
   * Creates the job that repairs {@code damaged} by copying {@code source}. The copy belongs to no
   * image until it is complete, so a failed repair changes no image.
   *
   * @param base the snapshot whose intact blocks the copy reuses
   */
  public CopyJobId repair(Snapshot damaged, Snapshot source, Snapshot base, TransferMode transfer) {
    CopyJobId id = newJobId();
    CopyJob job =
        newJob(id, damaged.account())
            .kind(JobKind.REPAIR)
            .requestToken(new RequestToken("repair-" + id))
            .sourceRegion(Optional.of(source.region()))
            .sourceSnapshots(List.of(source.snapshotId()))
            .targets(List.of(damaged.region()))
            .imageVersion(
                state()
                    .imagesOf(damaged.snapshotId())
                    .filter(image -> !image.attributes().name().isEmpty())
                    .map(Image::version)
                    .findFirst())
            .build();
    changes().put(job);
    changes().emit(events().accepted(job, Optional.empty()));
    var unnamed = new Image.Attributes("", Optional.empty(), Optional.empty(), Map.of());
    addTarget(
        job,
        new CopyPlan.Target(
            damaged.region(),
            damaged.keyReference(),
            unnamed,
            Optional.empty(),
            transfer,
            List.of(base.snapshotId()),
            Optional.empty(),
            Optional.empty()),
        Optional.empty(),
        List.of(
            addSnapshot(
                job,
                damaged.region(),
                damaged.name(),
                SnapshotContent.of(damaged),
                damaged.keyReference(),
                Optional.of(source))),
        source.committed().orElseThrow().plainBytes());
    return id;
  }

  private void addTarget(CopyJob job, CopyPlan plan, CopyPlan.Target plannedTarget) {
    List<SnapshotId> snapshots =
        addSnapshots(
            job, plan.sourceSnapshots(), plannedTarget.region(), plannedTarget.keyReference());
    Optional<ImageId> imageId =
        plan.sourceImage().map(source -> addCopy(job, plannedTarget, snapshots, source));
    plannedTarget.existing().ifPresent(this::replace);
    if (imageId.isEmpty()) {
      snapshots.forEach(id -> storeAttributes(id, plannedTarget));
    }
    addTarget(job, plannedTarget, imageId, snapshots, plan.bytes());
  }

  void addTarget(
      CopyJob job,
      CopyPlan.Target target,
      Optional<ImageId> imageId,
      List<SnapshotId> snapshots,
      long bytes) {
    for (int disk = 0; disk < Math.min(snapshots.size(), target.bases().size()); disk++) {
      Snapshot snapshot = state().snapshot(snapshots.get(disk)).orElseThrow();
      changes().put(snapshot.withBase(Optional.of(target.bases().get(disk))));
    }
    changes()
        .put(
            newTarget(job, target.region(), target.transfer())
                .keyReference(target.keyReference())
                .imageId(imageId)
                .snapshots(snapshots)
                .state(new TargetState.Waiting(now()))
                .bytesTotal(bytes)
                .hop(HubRouting.sourceOverride(state(), job, target.region()))
                .build());
  }

  /**
   * Deletes a failed or lost image to make way for its replacement, unless a linked disk still
   * needs the old image.
   */
  void replace(Image oldImage) {
    if (Hold.on(state(), oldImage.imageId()).isEmpty()) {
      new ImageRemover(context).replace(oldImage);
    }
  }

  private ImageId addCopy(
      CopyJob job, CopyPlan.Target target, List<SnapshotId> disks, Image source) {
    Traits traits = ExtendedImageAttributes.of(state(), source.imageId()).traits().ofCopy();
    Image.Source origin = new Image.Source(source.region(), source.imageId());
    Image image = addImage(job, target, traits, disks, Optional.of(origin));
    versionLifecycle().copyAdded(image, source, job.accessKeyId());
    return image.imageId();
  }

  Image addImage(
      CopyJob job,
      CopyPlan.Target target,
      Traits traits,
      List<SnapshotId> snapshots,
      Optional<Image.Source> source) {
    ImageId id = new ImageId(ImageId.PREFIX + ids().next());
    Image image =
        new Image(
            id,
            target.region(),
            job.account(),
            target.attributes(),
            ImageStatus.WAITING,
            target.keyReference(),
            snapshots,
            job.jobId(),
            source,
            now(),
            target.version().orElse(VersionId.unnamed(job.account(), id)));
    changes().put(image);
    if (!traits.equals(Traits.NONE)) {
      changes()
          .put(new ExtendedImageAttributes(id, ExtendedImageAttributes.Status.CURRENT, traits));
    }
    return image;
  }

  /**
   * Stores the requested name, description and tags on the snapshot itself, because a snapshot copy
   * has no image.
   */
  private void storeAttributes(SnapshotId snapshotId, CopyPlan.Target plannedTarget) {
    Image.Attributes attributes = plannedTarget.attributes();
    changes().put(state().snapshot(snapshotId).orElseThrow().withName(attributes.name()));
    changes()
        .put(
            new SnapshotAttributes(
                snapshotId,
                attributes.description(),
                attributes.resourceGroup(),
                attributes.tags(),
                plannedTarget.retentionDays()));
  }

  /** Creates target snapshots for these sources. They have no data keys yet. */
  List<SnapshotId> addSnapshots(
      CopyJob job, List<Snapshot> sources, RegionId region, KeyReference keyReference) {
    List<SnapshotId> snapshotIds = new ArrayList<>();
    for (Snapshot source : sources) {
      snapshotIds.add(
          addSnapshot(
              job,
              region,
              source.name(),
              SnapshotContent.of(source),
              keyReference,
              Optional.of(source)));
    }
    return snapshotIds;
  }

  /**
   * The size, digest and format of a new snapshot's data.
   *
   * @param origin the first snapshot that had this content; empty for new content
   */
  record SnapshotContent(
      SnapshotGeometry geometry,
      DiskDigest digest,
      Optional<DiskSketch> sketch,
      boolean compressed,
      Optional<SnapshotId> origin) {
    static SnapshotContent of(Snapshot other) {
      return new SnapshotContent(
          other.geometry(),
          other.digest(),
          other.sketch(),
          other.compressed(),
          Optional.of(other.origin()));
    }
  }

  SnapshotId addSnapshot(
      CopyJob job,
      RegionId region,
      String name,
      SnapshotContent content,
      KeyReference key,
      Optional<Snapshot> source) {
    SnapshotId id = new SnapshotId(SnapshotId.PREFIX + ids().next());
    changes()
        .put(
            new Snapshot(
                id,
                region,
                job.account(),
                name,
                content.geometry(),
                key,
                Snapshot.Status.CREATING,
                job.jobId(),
                source.map(Snapshot::asSource),
                Optional.empty(),
                Optional.empty(),
                0,
                Optional.empty(),
                now(),
                content.origin().orElse(id),
                content.digest(),
                content.sketch(),
                content.compressed(),
                Optional.empty(),
                Optional.empty()));
    return id;
  }

  /**
   * Returns the job of an earlier request with this token.
   *
   * @throws RefusedException with {@code TOKEN_REUSED} if that request had other parameters
   */
  public Optional<CopyJobId> findByToken(AccountId account, String token, Object request) {
    Optional<AcceptedRequest> earlierRequest =
        state()
            .find(
                AcceptedRequest.class,
                AcceptedRequest.key(account, RequestFieldValidator.token(token)));
    if (earlierRequest.isPresent()
        && !earlierRequest.get().fingerprint().equals(RequestFingerprint.of(request))) {
      throw new RefusedException(
          RefusalReason.TOKEN_REUSED, "requestToken", earlierRequest.get().jobId());
    }
    return earlierRequest.map(AcceptedRequest::jobId);
  }

  void accept(CopyJob job, Object request, Optional<ImageDigest> digest) {
    changes().put(job);
    recordToken(job.account(), job.requestToken(), job.jobId(), request);
    changes().emit(events().accepted(job, digest));
  }

  public void recordToken(AccountId account, RequestToken token, CopyJobId jobId, Object request) {
    changes()
        .put(
            new AcceptedRequest(
                account, token, jobId, RequestFingerprint.of(request), engineTime()));
  }
}
