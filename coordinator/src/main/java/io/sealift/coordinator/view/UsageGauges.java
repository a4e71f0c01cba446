package io.sealift.coordinator.view;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.sealift.coordinator.state.UsageIndex;
import io.sealift.telemetry.MetricNames;
import java.util.ArrayList;
import java.util.List;

/** Gauges for each account and region with data or a quota. Used by one thread at a time. */
final class UsageGauges {
  private final MultiGauge stored;
  private final MultiGauge quota;

  UsageGauges(MeterRegistry registry) {
    stored = MultiGauge.builder(MetricNames.ACCOUNT_STORED).baseUnit("bytes").register(registry);
    quota = MultiGauge.builder(MetricNames.ACCOUNT_QUOTA).baseUnit("bytes").register(registry);
  }

  void refresh(ClusterView view) {
    List<MultiGauge.Row<?>> storedRows = new ArrayList<>();
    List<MultiGauge.Row<?>> quotaRows = new ArrayList<>();
    for (UsageIndex.StorageUsage usage : view.read(state -> state.usage().all())) {
      Tags tags = Tags.of("account", usage.accountId().value(), "region", usage.region().value());
      storedRows.add(MultiGauge.Row.of(tags, usage.storedBytes()));
      usage.quotaBytes().ifPresent(bytes -> quotaRows.add(MultiGauge.Row.of(tags, bytes)));
    }
    stored.register(storedRows, true);
    quota.register(quotaRows, true);
  }
}
