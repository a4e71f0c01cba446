package io.sealift.coordinator.gauge;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.view.ClusterView;
import io.sealift.telemetry.MetricNames;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** A gauge for each account with an access key that expires. Used by one thread at a time. */
final class AccessKeyGauges {
  private final MultiGauge remaining;

  AccessKeyGauges(MeterRegistry registry) {
    remaining =
        MultiGauge.builder(MetricNames.ACCESS_KEY_REMAINING).baseUnit("seconds").register(registry);
  }

  void refresh(ClusterView view, Instant now) {
    List<MultiGauge.Row<?>> rows = new ArrayList<>();
    for (Account account :
        view.read(state -> List.copyOf(state.all(Account.class, Account.KIND)))) {
      account.accessKeys().stream()
          .filter(Account.StoredAccessKey::enabled)
          .flatMap(key -> key.expiresAt().stream())
          .min(Comparator.naturalOrder())
          .ifPresent(
              first ->
                  rows.add(
                      MultiGauge.Row.of(
                          Tags.of("account", account.accountId().value()),
                          Duration.between(now, first).toSeconds())));
    }
    remaining.register(rows, true);
  }
}
