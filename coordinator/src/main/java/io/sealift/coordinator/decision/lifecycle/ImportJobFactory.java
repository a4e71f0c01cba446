package io.sealift.coordinator.decision.lifecycle;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.policy.copy.DeltaBaseSelector;
import io.sealift.coordinator.policy.imports.ImportPlan;
import io.sealift.coordinator.policy.imports.SeedImport;
import io.sealift.coordinator.policy.retention.DeletionValidator;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetId;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.ImportRequest;
import io.sealift.protocol.api.JobKind;
import io.sealift.protocol.api.RefusedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Creates the job of an import, with its image and snapshots. */
record ImportJobFactory(DecisionContext context) implements Decider {
  /**
   * Returns the new job.
   *
   * @param isInScope whether the scope of the importing access key covers an image
   */
  CopyJobId create(
      AccountId account,
      Command.SubmitImport command,
      ImportPlan plan,
      Predicate<Image> isInScope) {
    CopyJob job =
        newJob(account, plan, command.accessKeyId().filter(state().accessKeys()::isScoped));
    jobs().accept(job, command.request(), Optional.of(command.request().build().digest()));
    plan.seed().flatMap(SeedImport::replacedAtStart).ifPresent(this::replace);

    List<SnapshotId> snapshots = new ArrayList<>();
    for (int disk = 0; disk < plan.disks().size(); disk++) {
      snapshots.add(
          jobs()
              .addSnapshot(
                  job,
                  plan.region(),
                  plan.attributes().name(),
                  content(plan, disk),
                  plan.keyReference(),
                  Optional.empty()));
    }
    Image image = jobs().addImage(job, plan.target(), plan.traits(), snapshots, Optional.empty());
    versionLifecycle()
        .imageAdded(
            image,
            plan.label(),
            plan.importedFrom(),
            command.accessKeyId().map(key -> new Version.Importer(key, true)));
    long bytes = plan.disks().stream().mapToLong(ImportRequest.Disk::sizeBytes).sum();
    jobs().addTarget(job, plan.target(), Optional.of(image.imageId()), snapshots, bytes);

    TargetCopy target = state().target(new TargetId(job.jobId(), plan.region())).orElseThrow();
    for (int disk = 0; disk < snapshots.size(); disk++) {
      Snapshot snapshot = state().snapshot(snapshots.get(disk)).orElseThrow();
      changes()
          .putIfChanged(
              snapshot.withBase(
                  new DeltaBaseSelector(state())
                      .selectForImport(target, disk, snapshot, isInScope)));
    }
    return job.jobId();
  }

  /**
   * After an import has completed, deletes the region's lost images of the same version, unless
   * they are still in use.
   */
  void onImportFinished(Image imported) {
    new ImageVersions(state(), imported.version().nameId())
        .images(imported.version())
        .filter(oldImage ->
            oldImage.region().equals(imported.region()) && oldImage.status() == ImageStatus.LOST)
        .filter(this::isUnused)
        .toList()
        .forEach(jobs()::replace);
  }

  private boolean isUnused(Image image) {
    try {
      DeletionValidator.requireUnused(state(), image);
      return true;
    } catch (RefusedException e) {
      return false;
    }
  }

  private CopyJob newJob(AccountId account, ImportPlan plan, Optional<String> scopedKey) {
    return new JobFactory(context)
        .newJob(newJobId(), account)
        .kind(JobKind.IMPORT)
        .requestToken(plan.token())
        .sourceSnapshots(List.of())
        .targets(List.of(plan.region()))
        .imageVersion(plan.version())
        .accessKeyId(scopedKey)
        .build();
  }

  /**
   * Describes the content of an imported disk. A seeded disk counts as a copy of the original, so
   * each of the two can repair the other.
   */
  private JobFactory.SnapshotContent content(ImportPlan plan, int position) {
    ImportRequest.Disk disk = plan.disks().get(position);
    Optional<Snapshot> original =
        plan.seed().flatMap(seed -> state().snapshot(seed.original().snapshots().get(position)));
    return new JobFactory.SnapshotContent(
        original.map(Snapshot::geometry).orElse(SnapshotGeometry.ofSize(disk.sizeBytes())),
        disk.digest(),
        original.map(Snapshot::sketch).orElse(disk.sketch()),
        plan.transfer().allowsCompression() && original.map(Snapshot::compressed).orElse(true),
        original.map(Snapshot::origin));
  }

  /**
   * Cancels or deletes the image that a seed replaces. Also clears the version's reference to the
   * old copy job, so that the replication rule starts a new copy if the import fails.
   */
  private void replace(Image oldImage) {
    Version version = Version.of(state(), oldImage.version());
    if (version.copyTo(oldImage.region()).isPresent()) {
      changes().put(version.withCopy(oldImage.region(), Optional.empty()));
    }
    if (oldImage.isBeingCreated()) {
      lifecycle()
          .cancel(state().target(new TargetId(oldImage.jobId(), oldImage.region())).orElseThrow());
    } else {
      jobs().replace(oldImage);
    }
  }
}
