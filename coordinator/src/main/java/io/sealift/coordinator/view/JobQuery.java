package io.sealift.coordinator.view;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.JobIndex;
import io.sealift.copy.AccountId;
import io.sealift.copy.RegionId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Selects jobs and a page.
 *
 * @param state {@code ARCHIVED} selects the jobs that ended long ago. Without it, they are not
 *     listed
 * @param region selects jobs that copy from or to this region
 * @param search a part of the id
 */
public record JobQuery(
    Optional<State> state,
    Optional<RegionId> region,
    Optional<TextSearch> search,
    @JsonUnwrapped ListPage page) {
  /** All jobs that are not archived. */
  static final JobQuery ALL =
      new JobQuery(
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          new ListPage(Optional.empty(), Optional.empty()));

  /** A job's state, or the archive. */
  public enum State {
    RUNNING,
    SUCCEEDED,
    PARTIALLY_SUCCEEDED,
    FAILED,
    CANCELLED,
    ARCHIVED
  }

  public JobQuery {
    if (isArchive(state) && (region.isPresent() || search.isPresent())) {
      throw new IllegalArgumentException(
          "state: ARCHIVED cannot be used with a region or a search");
    }
  }

  private static boolean isArchive(Optional<State> state) {
    return state.equals(Optional.of(State.ARCHIVED));
  }

  boolean wantsArchive() {
    return isArchive(state);
  }

  /**
   * Returns the matching jobs, newest first. Only a region or a search visits all of the account's.
   */
  List<CopyJob> select(JobIndex index, AccountId account) {
    List<CopyJob> jobs =
        index.newest(
            account,
            Stream.of(CopyJob.State.values())
                .filter(each -> state.isEmpty() || state.get().name().equals(each.name()))
                .toList());
    return region.isEmpty() && search.isEmpty() ? jobs : jobs.stream().filter(this::wants).toList();
  }

  private boolean wants(CopyJob job) {
    return (region.isEmpty()
            || region.equals(job.sourceRegion())
            || job.targets().contains(region.get()))
        && (search.isEmpty() || search.get().finds(job.jobId().value()));
  }
}
