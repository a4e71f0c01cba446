package io.sealift.coordinator.query;

import io.sealift.coordinator.policy.account.AccessKeyRecords;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.CopyJobId;
import io.sealift.protocol.api.AccountApi.DisabledAccessKey;
import io.sealift.protocol.api.AccountApi.ImportedVersion;
import io.sealift.protocol.api.AccountApi.UndoneRecords;
import io.sealift.protocol.api.JobKind;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Describes what disabling an access key undoes, and what the key's owner must still check.
 * Confined to the thread that may read the state.
 */
public record DisabledAccessKeyReader(ClusterState state, AccessKeyRecords records) {
  /** Empty if there is no such account. */
  public static Optional<DisabledAccessKeyReader> of(
      ClusterState state, String account, String accessKeyId) {
    return state
        .account(account)
        .map(owner ->
            new DisabledAccessKeyReader(
                state, new AccessKeyRecords(state, owner.accountId(), accessKeyId)));
  }

  /** Returns the records that will no longer count. Call it before the key is disabled. */
  public UndoneRecords undone() {
    return new UndoneRecords(
        (int) records.hosts().count(),
        (int) records.mismatchReports().count(),
        state.accessKeys().runningJobsOf(records.accessKeyId()).stream()
            .map(CopyJob::jobId)
            .toList());
  }

  /** Returns the answer to the request. Call it after the key was disabled. */
  public DisabledAccessKey describe(Optional<UndoneRecords> undone) {
    return new DisabledAccessKey(
        records.accessKeyId(), importedVersions(), undone, heldVersions(), finishedCopies());
  }

  private List<ImportedVersion> importedVersions() {
    Map<ImageNameId, Map<VersionId, VersionId>> duplicates = new HashMap<>();
    return records
        .versions()
        .filter(version -> !version.has(Version.Status.WITHDRAWN))
        .map(Version::id)
        .map(id -> {
          ImageVersions versions = new ImageVersions(state, id.nameId());
          VersionId original =
              duplicates.computeIfAbsent(id.nameId(), name -> versions.duplicates()).get(id);
          return new ImportedVersion(
              id.toString(),
              versions.createdAt(id),
              Optional.ofNullable(original).map(VersionId::toString));
        })
        .toList();
  }

  private List<String> heldVersions() {
    return records
        .holds()
        .flatMap(hold -> state.image(hold.imageId()).stream())
        .map(Image::version)
        .distinct()
        .sorted()
        .map(VersionId::toString)
        .toList();
  }

  private List<CopyJobId> finishedCopies() {
    return records
        .jobs()
        .filter(job -> job.kind() != JobKind.IMPORT)
        .filter(job ->
            state.targets(job).stream()
                .anyMatch(target -> target.state() instanceof TargetState.Available))
        .map(CopyJob::jobId)
        .toList();
  }
}
