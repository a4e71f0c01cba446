package io.sealift.coordinator.query;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.index.JobIndex;
import io.sealift.coordinator.state.index.MergedList;
import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.JobState;
import io.sealift.runtime.json.JsonFlag;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The filters and paging for a list of jobs.
 *
 * @param state {@code PAUSED} selects the running jobs that are paused. {@code ARCHIVED} selects
 *     the jobs that ended long ago. Archived jobs are not listed otherwise
 * @param region selects jobs that copy from or to this region
 * @param search a part of the id
 * @param name selects the jobs of this image name
 * @param version selects the jobs of this version; needs {@code name}
 * @param byVersion merges the selected imports of each version, and the copies that its rule has
 *     started, into one entry. Paging and {@code total} then count entries
 * @param account selects the jobs of another account; only for administrators
 * @param allAccounts selects the jobs of all accounts; only for administrators
 */
public record JobQuery(
    Optional<State> state,
    Optional<RegionId> region,
    Optional<TextSearch> search,
    Optional<String> name,
    Optional<Integer> version,
    @JsonFlag boolean byVersion,
    Optional<AccountId> account,
    @JsonFlag boolean allAccounts,
    @JsonUnwrapped PageRequest page) {
  /** The state to filter jobs by. {@code ARCHIVED} selects archived jobs. */
  public enum State {
    RUNNING,
    PAUSED,
    SUCCEEDED,
    PARTIALLY_SUCCEEDED,
    FAILED,
    CANCELLED,
    ARCHIVED
  }

  public JobQuery {
    if (allAccounts && (account.isPresent() || isArchive(state))) {
      throw new IllegalArgumentException(
          "allAccounts: cannot be used with an account, or for archived jobs");
    }
    if (isArchive(state) && (region.isPresent() || search.isPresent())) {
      throw new IllegalArgumentException(
          "state: ARCHIVED cannot be used with a region or a search");
    }
    if (isArchive(state) && (name.isPresent() || byVersion)) {
      throw new IllegalArgumentException("state: ARCHIVED cannot be used with a name or byVersion");
    }
    if (version.isPresent() && name.isEmpty()) {
      throw new IllegalArgumentException("version: needs a name");
    }
  }

  private static boolean isArchive(Optional<State> state) {
    return state.equals(Optional.of(State.ARCHIVED));
  }

  /**
   * Returns the account to list jobs for, or empty to list those of all accounts. Does not check
   * that the caller may see them.
   */
  public Optional<AccountId> owner(AccountId caller) {
    return allAccounts ? Optional.empty() : Optional.of(account.orElse(caller));
  }

  boolean wantsPaused() {
    return state.equals(Optional.of(State.PAUSED));
  }

  /**
   * Whether an entry includes the finished jobs of its version, although only running jobs are
   * selected. A running version then has the same progress in every list.
   */
  boolean wantsWholeVersions() {
    return byVersion && state.equals(Optional.of(State.RUNNING));
  }

  boolean wantsArchive() {
    return isArchive(state);
  }

  /** Whether the index alone cannot select the page. */
  boolean needsScan() {
    return region.isPresent()
        || search.isPresent()
        || name.isPresent()
        || byVersion
        || wantsPaused();
  }

  /**
   * Returns the jobs of the wanted account and state, newest first. The index counts paused jobs as
   * running, so for {@code PAUSED} this returns all running jobs.
   */
  MergedList<CopyJob> select(JobIndex index, AccountId caller) {
    List<JobState> states =
        Stream.of(JobState.values())
            .filter(jobState -> wantsWholeVersions() || wantsState(jobState))
            .toList();
    return owner(caller).map(id -> index.newest(id, states)).orElseGet(() -> index.newest(states));
  }

  boolean wantsState(JobState jobState) {
    return wantsPaused()
        ? jobState == JobState.RUNNING
        : state.isEmpty() || state.get().name().equals(jobState.name());
  }

  boolean wantsVersion(VersionId id) {
    return name.equals(Optional.of(id.nameId().name()))
        && version.orElse(id.number()) == id.number();
  }

  boolean matches(CopyJob job) {
    return (region.isEmpty()
            || region.equals(job.sourceRegion())
            || job.targets().contains(region.get()))
        && (search.isEmpty() || search.get().matches(job.jobId().value()));
  }
}
