package io.sealift.coordinator.query;

import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.cluster.ArchivedJobOrOperation;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.protocol.api.JobJson;
import io.sealift.protocol.api.TimelineJson;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;

/**
 * Finds the jobs of a user, in the current state or in the archive. Safe for use by many threads.
 */
public record JobLookup(
    ClusterStateReplica view, JobArchive archive, JobReader jobs, InstantSource clock) {
  public Optional<JobJson> job(AccountId account, CopyJobId id) {
    Instant now = clock.instant();
    return view.read(state -> jobs.job(state, account, id, now))
        .or(
            () ->
                archive.find(CopyJob.KIND, account, id).flatMap(work -> json(work, account, now)));
  }

  public Optional<TimelineJson> timeline(AccountId account, CopyJobId id) {
    return view.read(state -> jobs.timeline(state, account, id))
        .or(
            () ->
                archive
                    .find(CopyJob.KIND, account, id)
                    .flatMap(work -> jobs.timeline(work.asState(), account, id)));
  }

  /**
   * Returns the jobs that the query selects, the newest first. Archived jobs keep the order in
   * which the archive returns them, because sorting each page separately would break the order
   * across pages.
   */
  public PageRequest.Slice<JobJson> jobs(AccountId account, JobQuery query) {
    Instant now = clock.instant();
    if (!query.wantsArchive()) {
      return jobs.jobs(view, account, query, now);
    }
    PageRequest.Slice<ArchivedJobOrOperation> found = archive.jobs(account, query.page());
    return new PageRequest.Slice<>(
        found.shown().stream().flatMap(work -> json(work, account, now).stream()).toList(),
        found.total());
  }

  /** Says which jobs are missing in the answer to this query, although a user may expect them. */
  public Optional<String> notice(AccountId account, JobQuery query) {
    return query.wantsArchive()
        ? archive.omission(account)
        : query
            .name()
            .map(
                name ->
                    "archived jobs are left out; a rule's successful copies are archived after a"
                        + " day");
  }

  private Optional<JobJson> json(ArchivedJobOrOperation work, AccountId account, Instant now) {
    ClusterState state = work.asState();
    return state.all(CopyJob.class, CopyJob.KIND).stream()
        .findFirst()
        .flatMap(job -> jobs.job(state, account, job.jobId(), now))
        .map(job -> job.withArchived(Optional.of(true)).withDigest(work.digest()));
  }
}
