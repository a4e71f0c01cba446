package io.sealift.coordinator.gauge;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.sealift.api.AccountApi.StorageUsage;
import io.sealift.api.ImageStatus;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.ClusterState;
import io.sealift.coordinator.state.ImageIndex;
import io.sealift.coordinator.view.ClusterView;
import io.sealift.copy.RegionId;
import io.sealift.telemetry.MetricNames;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * Gauges for each account and region with data, a quota or received shares. Used by one thread at a
 * time.
 */
final class UsageGauges {
  private final MultiGauge stored;
  private final MultiGauge quota;
  private final MultiGauge shared;

  UsageGauges(MeterRegistry registry) {
    stored = MultiGauge.builder(MetricNames.ACCOUNT_STORED).baseUnit("bytes").register(registry);
    shared = MultiGauge.builder(MetricNames.SHARED_IMAGES).register(registry);
    quota = MultiGauge.builder(MetricNames.ACCOUNT_QUOTA).baseUnit("bytes").register(registry);
  }

  void refresh(ClusterView view) {
    List<MultiGauge.Row<?>> storedRows = new ArrayList<>();
    List<MultiGauge.Row<?>> quotaRows = new ArrayList<>();
    for (StorageUsage usage : view.read(state -> state.usage().all())) {
      Tags tags = Tags.of("account", usage.accountId().value(), "region", usage.region().value());
      storedRows.add(MultiGauge.Row.of(tags, usage.storedBytes()));
      usage.quotaBytes().ifPresent(bytes -> quotaRows.add(MultiGauge.Row.of(tags, bytes)));
    }
    stored.register(storedRows, true);
    quota.register(quotaRows, true);
    shared.register(view.read(UsageGauges::sharedRows), true);
  }

  private static List<MultiGauge.Row<?>> sharedRows(ClusterState state) {
    List<MultiGauge.Row<?>> rows = new ArrayList<>();
    for (Account account : state.all(Account.class, Account.KIND)) {
      for (RegionId region : state.images().regions()) {
        int count =
            state
                .images()
                .seenBy(
                    account.accountId(),
                    region,
                    Set.of(ImageIndex.Relation.SHARED),
                    EnumSet.allOf(ImageStatus.class))
                .size();
        if (count > 0) {
          rows.add(
              MultiGauge.Row.of(
                  Tags.of("account", account.accountId().value(), "region", region.value()),
                  count));
        }
      }
    }
    return rows;
  }
}
