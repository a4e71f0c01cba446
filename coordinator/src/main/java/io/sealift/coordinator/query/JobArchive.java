package io.sealift.coordinator.query;

import io.sealift.coordinator.state.cluster.ArchivedJobOrOperation;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import java.util.Optional;

/** The jobs and operations that ended long ago. Safe for use by many threads. */
public interface JobArchive {
  /**
   * Returns a job or an operation of the account.
   *
   * @param kind {@code CopyJob.KIND} or {@code Operation.KIND}
   */
  Optional<ArchivedJobOrOperation> find(String kind, AccountId account, CopyJobId id);

  /** Returns jobs of the account. The one that was archived last is first. */
  PageRequest.Slice<ArchivedJobOrOperation> jobs(AccountId account, PageRequest page);

  /** Tells the user which jobs of the account can no longer be found. Empty if all can. */
  Optional<String> truncationNotice(AccountId account);
}
