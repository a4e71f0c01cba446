package io.sealift.coordinator.api;

import io.sealift.coordinator.query.JobArchive;
import io.sealift.coordinator.query.ListPage;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.cluster.ArchivedWork;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/** An archive in memory. The first record is the newest. */
final class FakeArchive implements JobArchive {
  final List<ArchivedWork> records = new CopyOnWriteArrayList<>();

  @Override
  public Optional<ArchivedWork> find(String kind, AccountId account, CopyJobId id) {
    return records.stream()
        .filter(work -> work.key().equals(ArchivedWork.key(kind, account, id)))
        .findFirst();
  }

  @Override
  public ListPage.Slice<ArchivedWork> jobs(AccountId account, ListPage page) {
    List<ArchivedWork> jobs =
        records.stream()
            .filter(work -> work.key().startsWith(CopyJob.KIND + account + "/"))
            .toList();
    return new ListPage.Slice<>(
        jobs.stream().skip(page.offset().orElse(0)).limit(page.limit().orElse(100)).toList(),
        jobs.size());
  }
}
