package io.sealift.coordinator.gauge;

import io.micrometer.core.instrument.Tags;
import io.sealift.api.AccountApi.StorageUsage;
import io.sealift.api.ImageStatus;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.ClusterState;
import io.sealift.coordinator.state.ImageIndex;
import io.sealift.coordinator.view.ClusterView;
import io.sealift.copy.AccountId;
import io.sealift.copy.RegionId;
import io.sealift.telemetry.MetricNames;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Gauges of the accounts: stored data, quotas, received shares, and access keys that expire. */
record AccountGauges(ClusterView view, GaugeRows rows) {
  void add(Instant now) {
    for (StorageUsage usage : view.read(state -> state.usage().all())) {
      Tags tags = Tags.of("account", usage.accountId().value(), "region", usage.region().value());
      rows.bytes(MetricNames.ACCOUNT_STORED, tags, usage.storedBytes());
      usage.quotaBytes().ifPresent(bytes -> rows.bytes(MetricNames.ACCOUNT_QUOTA, tags, bytes));
    }
    for (Account account :
        view.read(state -> List.copyOf(state.all(Account.class, Account.KIND)))) {
      Tags tags = Tags.of("account", account.accountId().value());
      view.visit(state -> addShares(state, account.accountId(), tags));
      account.accessKeys().stream()
          .filter(Account.StoredAccessKey::enabled)
          .flatMap(key -> key.expiresAt().stream())
          .min(Comparator.naturalOrder())
          .map(first -> Duration.between(now, first).toSeconds())
          .ifPresent(seconds -> rows.seconds(MetricNames.ACCESS_KEY_REMAINING, tags, seconds));
    }
  }

  private void addShares(ClusterState state, AccountId account, Tags tags) {
    Set<ImageIndex.Relation> shared = Set.of(ImageIndex.Relation.SHARED);
    for (RegionId region : state.images().regions()) {
      int count =
          state.images().seenBy(account, region, shared, EnumSet.allOf(ImageStatus.class)).size();
      if (count > 0) {
        rows.count(MetricNames.SHARED_IMAGES, tags.and("region", region.value()), count);
      }
    }
  }
}
