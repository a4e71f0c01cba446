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
    ClusterStateReplica replica, JobArchive archive, JobReader jobs, InstantSource clock) {
  public Optional<JobJson> job(AccountId account, CopyJobId id) {
    Instant now = clock.instant();
    return replica
        .read(state -> jobs.job(state, account, id, now))
        .or(() ->
            archive
                .find(CopyJob.KIND, account, id)
                .flatMap(archived -> json(archived, account, now)));
  }

  public Optional<TimelineJson> timeline(AccountId account, CopyJobId id) {
    return replica
        .read(state -> jobs.timeline(state, account, id))
        .or(() ->
            archive
                .find(CopyJob.KIND, account, id)
                .flatMap(archived -> jobs.timeline(archived.asState(), account, id)));
  }

  /**
   * Returns the jobs that the query selects, the newest first. Archived jobs keep the order in
   * which the archive returns them, because sorting each page separately would break the order
   * across pages.
   */
  public PageRequest.Slice<JobJson> jobs(AccountId account, JobQuery query) {
    Instant now = clock.instant();
    if (!query.wantsArchive()) {
      return jobs.jobs(replica, account, query, now);
    }
    PageRequest.Slice<ArchivedJobOrOperation> slice = archive.jobs(account, query.page());
    return new PageRequest.Slice<>(
        slice.items().stream().flatMap(archived -> json(archived, account, now).stream()).toList(),
        slice.total());
  }

  /** Says which jobs are missing in the answer to this query, although a user may expect them. */
  public Optional<String> notice(AccountId account, JobQuery query) {
    return query.wantsArchive()
        ? archive.truncationNotice(account)
        : query
            .name()
            .map(name ->
                "archived jobs are left out; a rule's successful copies are archived after a"
                    + " day");
  }

  private Optional<JobJson> json(ArchivedJobOrOperation archived, AccountId account, Instant now) {
    ClusterState state = archived.asState();
    return state.all(CopyJob.class, CopyJob.KIND).stream()
        .findFirst()
        .flatMap(job -> jobs.job(state, account, job.jobId(), now))
        .map(job -> job.withArchived(true).withDigest(archived.digest()));
  }
}
