package io.sealift.coordinator.decision;

import static java.util.Optional.empty;

import io.sealift.coordinator.command.ImageVersionCommand.Replicate;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.VersionApi.RuleChange;
import io.sealift.protocol.api.VersionApi.RuleTarget;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Builds the command that sets or changes a replication rule. */
public final class TestRule {
  private final String name;
  private final List<RuleTarget> targets = new ArrayList<>();
  private Optional<Boolean> all = empty();
  private Optional<List<String>> optional = empty();
  private Optional<Integer> keep = empty();
  private Optional<Map<String, Integer>> keepIn = empty();
  private Optional<Long> maxWait = empty();
  private Optional<Long> graceSeconds = empty();
  private Optional<Boolean> manual = empty();
  private Optional<String> transfer = empty();
  private Optional<List<String>> trust = empty();
  private Optional<List<RuleTarget>> add = empty();
  private Optional<List<String>> remove = empty();
  private Optional<List<String>> pilots = empty();
  private Optional<Long> releaseAfter = empty();

  public TestRule(String name) {
    this.name = name;
  }

  /** Starts a rule for {@code web}. Without regions, it keeps those of the old rule. */
  public static TestRule to(RegionId... regions) {
    TestRule rule = new TestRule("web");
    Stream.of(regions).forEach(region -> rule.targets.add(new RuleTarget(region.value(), empty())));
    return rule;
  }

  public TestRule key(RegionId region, String key) {
    targets.add(new RuleTarget(region.value(), Optional.of(key)));
    return this;
  }

  public TestRule add(RegionId region) {
    add = Optional.of(List.of(new RuleTarget(region.value(), empty())));
    return this;
  }

  public TestRule remove(RegionId... regions) {
    remove = Optional.of(Stream.of(regions).map(RegionId::value).toList());
    return this;
  }

  public TestRule all() {
    all = Optional.of(true);
    return this;
  }

  public TestRule optional(RegionId... regions) {
    optional = Optional.of(Stream.of(regions).map(RegionId::value).toList());
    return this;
  }

  public TestRule keep(int versions) {
    keep = Optional.of(versions);
    return this;
  }

  public TestRule keepIn(RegionId region, int versions) {
    Map<String, Integer> numbers = new HashMap<>(keepIn.orElse(Map.of()));
    numbers.put(region.value(), versions);
    keepIn = Optional.of(numbers);
    return this;
  }

  public TestRule maxWait(Duration time) {
    maxWait = Optional.of(time.toSeconds());
    return this;
  }

  public TestRule waitForever() {
    return maxWait(Duration.ofSeconds(-1));
  }

  public TestRule noGrace() {
    graceSeconds = Optional.of(0L);
    return this;
  }

  public TestRule pilots(RegionId... regions) {
    pilots = Optional.of(Stream.of(regions).map(RegionId::value).toList());
    return this;
  }

  public TestRule releaseAfter(Duration time) {
    releaseAfter = Optional.of(time.toSeconds());
    return this;
  }

  public TestRule manual() {
    manual = Optional.of(true);
    return this;
  }

  public TestRule automatic() {
    manual = Optional.of(false);
    return this;
  }

  TestRule transfer(String mode) {
    transfer = Optional.of(mode);
    return this;
  }

  public TestRule trust(TestPublisher... publishers) {
    trust = Optional.of(Stream.of(publishers).map(TestPublisher::line).toList());
    return this;
  }

  public Replicate command() {
    return new Replicate(
        new RuleChange(
            name,
            all,
            Optional.of(List.copyOf(targets)).filter(named -> !named.isEmpty()),
            optional,
            keep,
            false,
            keepIn,
            maxWait.filter(seconds -> seconds >= 0),
            maxWait.orElse(0L) < 0,
            graceSeconds,
            manual,
            transfer,
            false,
            trust,
            add,
            remove,
            pilots,
            releaseAfter,
            false));
  }
}
