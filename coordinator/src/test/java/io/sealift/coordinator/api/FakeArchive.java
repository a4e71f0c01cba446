package io.sealift.coordinator.api;

import io.sealift.coordinator.query.JobArchive;
import io.sealift.coordinator.query.PageRequest;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.cluster.ArchivedJobOrOperation;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/** An archive in memory. The first record is the newest. */
public final class FakeArchive implements JobArchive {
  public final List<ArchivedJobOrOperation> records = new CopyOnWriteArrayList<>();
  public volatile Optional<String> omission = Optional.empty();

  @Override
  public Optional<ArchivedJobOrOperation> find(String kind, AccountId account, CopyJobId id) {
    return records.stream()
        .filter(archived -> archived.key().equals(ArchivedJobOrOperation.key(kind, account, id)))
        .findFirst();
  }

  @Override
  public PageRequest.Slice<ArchivedJobOrOperation> jobs(AccountId account, PageRequest page) {
    List<ArchivedJobOrOperation> jobs =
        records.stream()
            .filter(archived -> archived.key().startsWith(CopyJob.KIND + account + "/"))
            .toList();
    return new PageRequest.Slice<>(
        jobs.stream().skip(page.offset().orElse(0)).limit(page.limit().orElse(100)).toList(),
        jobs.size());
  }

  @Override
  public Optional<String> truncationNotice(AccountId account) {
    return omission;
  }
}
