package io.sealift.coordinator.view;

import io.sealift.api.JobJson;
import io.sealift.api.TimelineJson;
import io.sealift.coordinator.state.ArchivedWork;
import io.sealift.coordinator.state.ClusterState;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.copy.AccountId;
import io.sealift.copy.CopyJobId;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;

/**
 * Finds the jobs of a user, in the current state or in the archive. Safe for use by many threads.
 */
public record JobLookup(ClusterView view, Archive archive, JobReader jobs, InstantSource clock) {
  public Optional<JobJson> job(AccountId account, CopyJobId id) {
    Instant now = clock.instant();
    return view.read(state -> jobs.job(state, account, id, now))
        .or(
            () ->
                archived(account, id)
                    .flatMap(state -> jobs.job(state, account, id, now))
                    .map(JobLookup::archived));
  }

  public Optional<TimelineJson> timeline(AccountId account, CopyJobId id) {
    return view.read(state -> jobs.timeline(state, account, id))
        .or(() -> archived(account, id).flatMap(state -> jobs.timeline(state, account, id)));
  }

  private Optional<ClusterState> archived(AccountId account, CopyJobId id) {
    return archive.find(CopyJob.KIND, account, id).map(ArchivedWork::shown);
  }

  /**
   * Returns the jobs that the query selects, the newest first. Archived jobs are in the order of
   * the archive, so that all pages together have one order.
   */
  public ListPage.Part<JobJson> jobs(AccountId account, JobQuery query) {
    Instant now = clock.instant();
    if (!query.wantsArchive()) {
      return view.read(state -> jobs.jobs(state, account, query, now));
    }
    ListPage.Part<ArchivedWork> found = archive.jobs(account, query.page());
    return new ListPage.Part<>(
        found.shown().stream()
            .map(ArchivedWork::shown)
            .flatMap(state -> jobs.jobs(state, account, JobQuery.ALL, now).shown().stream())
            .map(JobLookup::archived)
            .toList(),
        found.total());
  }

  private static JobJson archived(JobJson job) {
    return job.withArchived(Optional.of(true));
  }
}
