package io.sealift.coordinator.gauge;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.progress.ProgressAggregator;
import io.sealift.coordinator.query.ClusterStateReplica;
import io.sealift.coordinator.query.IncrementalRuleScanner;
import io.sealift.coordinator.state.FollowingHost;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.ImageNameRecord;
import io.sealift.coordinator.state.RegionAbsence;
import io.sealift.coordinator.state.ReplicationRule;
import io.sealift.coordinator.state.TestRegions;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.VersionId;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.ImageId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.HostReportApi;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.runtime.json.StrictJson;
import io.sealift.runtime.telemetry.SiteMetricNames;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReplicationLagGaugesTest {
  private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");
  private static final RegionId EAST = new RegionId("east");
  private static final RegionId WEST = new RegionId("west");
  private static final ReplicationRule KEEP_TWO =
      new ReplicationRule(
          true,
          List.of(),
          List.of(),
          Optional.of(2),
          Map.of(),
          Optional.empty(),
          0,
          false,
          Optional.empty(),
          List.of(),
          List.of(),
          Optional.empty());

  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
  private final ClusterStateReplica replica = TestRegions.view(EAST, WEST);
  private final ClusterGauges gauges =
      new ClusterGauges(replica, new LiveAgents(), new ProgressAggregator(), registry);

  private ImageNameId rule(String name, Optional<ReplicationRule> rule) {
    ImageNameRecord named =
        new ImageNameRecord(
            new ImageNameId(new AccountId("alice"), name), 0, rule, List.of(), Optional.empty());
    replica.apply(named.key(), named);
    return named.id();
  }

  private void image(VersionId version, RegionId region, long ageSeconds) {
    Image image =
        new Image(
            new ImageId("m-" + version.nameId().name() + region + version.number()),
            region,
            version.nameId().account(),
            new Image.Attributes(
                version.nameId().name(), Optional.empty(), Optional.empty(), Map.of()),
            ImageStatus.AVAILABLE,
            KeyReference.DEFAULT,
            List.of(),
            new CopyJobId("j-1"),
            Optional.empty(),
            NOW.minusSeconds(ageSeconds),
            version);
    replica.apply(image.key(), image);
  }

  private List<Double> behindAndLag(RegionId region) {
    return Stream.of(SiteMetricNames.REPLICATION_BEHIND, SiteMetricNames.REPLICATION_LAG)
        .map(name -> registry.get(name).tags("region", region.value()).gauge().value())
        .toList();
  }

  @Test
  void aRegionLagsByTheOldestKeptVersionThatItLacks() {
    ImageNameId web = rule("web", Optional.of(KEEP_TWO));
    image(web.version(1), EAST, 900);
    image(web.version(2), EAST, 600);
    image(web.version(3), EAST, 300);

    gauges.refresh(NOW, List.of(), List.of());
    assertThat(behindAndLag(EAST)).containsExactly(0.0, 0.0);
    assertThat(behindAndLag(WEST)).containsExactly(1.0, 600.0);

    image(web.version(2), WEST, 0);
    gauges.refresh(NOW, List.of(), List.of());
    assertThat(behindAndLag(WEST)).containsExactly(1.0, 300.0);

    image(web.version(3), WEST, 0);
    gauges.refresh(NOW, List.of(), List.of());
    assertThat(behindAndLag(WEST)).containsExactly(0.0, 0.0);
  }

  @Test
  void aStoppedRuleDoesNotLag() {
    image(rule("web", Optional.of(KEEP_TWO)).version(1), EAST, 900);
    gauges.refresh(NOW, List.of(), List.of());

    rule("web", Optional.empty());
    gauges.refresh(NOW, List.of(), List.of());

    assertThat(behindAndLag(WEST)).containsExactly(0.0, 0.0);
  }

  @Test
  void manyRulesAreCountedOverSeveralRefreshes() {
    for (int i = 0; i < IncrementalRuleScanner.MAX_BATCH_VERSIONS; i++) {
      image(rule("web" + i, Optional.of(KEEP_TWO)).version(1), EAST, 60);
    }

    gauges.refresh(NOW, List.of(), List.of());
    assertThat(behindAndLag(WEST).get(0)).isLessThan(IncrementalRuleScanner.MAX_BATCH_VERSIONS);

    gauges.refresh(NOW, List.of(), List.of());
    assertThat(behindAndLag(WEST).get(0)).isEqualTo(IncrementalRuleScanner.MAX_BATCH_VERSIONS);
    assertThat(missing()).as("the named cases").hasSize(200);
  }

  private List<String> missing() {
    gauges.refresh(NOW, List.of(), List.of());
    return registry.find(SiteMetricNames.VERSION_MISSING).gauges().stream()
        .map(gauge ->
            Stream.of("region", "host", "image")
                .map(gauge.getId()::getTag)
                .collect(Collectors.joining("/", "", " " + (long) gauge.value())))
        .toList();
  }

  @Test
  void aRegionIsNamedSinceTheFirstVersionThatItMissedAndUntilItHasTheLatest() {
    ImageNameId web = rule("web", Optional.of(KEEP_TWO));
    image(web.version(1), EAST, 900);
    image(web.version(2), EAST, 600);
    assertThat(missing()).containsExactly("west//web 900");

    image(web.version(2), WEST, 0);
    assertThat(missing()).isEmpty();
  }

  @Test
  void aHostIsNamedOnceAlsoWithoutARuleAndAfterARollback() {
    ImageNameId web = rule("web", Optional.empty());
    image(web.version(1), EAST, 900);
    image(web.version(2), EAST, 600);
    ImageNameRecord rolledBack =
        replica
            .read(state -> ImageNameRecord.of(state, web))
            .afterDecision(NOW.minusSeconds(60), 3);
    replica.apply(rolledBack.key(), rolledBack);
    host(web, "old", "one", 1);
    host(web, "old", "two", 1);
    host(web, "current", "one", 2);
    host(web, "ahead", "one", 3);

    assertThat(missing()).containsExactlyInAnyOrder("east/old/web 600", "east/ahead/web 60");
    assertThat(registry.get(SiteMetricNames.HOSTS_BEHIND).tags("region", "east").gauge().value())
        .isEqualTo(2);
  }

  private void host(ImageNameId image, String name, String entry, int version) {
    Map<String, Object> report =
        Map.of(
            "image",
            image.name(),
            "region",
            "east",
            "host",
            name,
            "entry",
            entry,
            "version",
            version,
            "hasTimer",
            true);
    FollowingHost host =
        new FollowingHost(
            image,
            image.account(),
            StrictJson.mapper().convertValue(report, HostReportApi.HostReport.class),
            NOW);
    replica.apply(host.key(), host);
  }

  @Test
  void anAbsentRegionIsNamedIfItHasMissedARollback() {
    ImageNameId web = rule("web", Optional.of(KEEP_TWO));
    for (RegionId region : List.of(EAST, WEST)) {
      image(web.version(1), region, 900);
      image(web.version(2), region, 600);
      Instant contact = NOW.minusSeconds(region.equals(WEST) ? 100 : 30);
      RegionAbsence absence =
          new RegionAbsence(region, contact, Optional.of(contact), 0, Optional.empty());
      replica.apply(absence.key(), absence);
    }
    assertThat(missing()).isEmpty();

    Version withdrawn =
        replica
            .read(state -> Version.of(state, web.version(2)))
            .withStatus(Version.Status.WITHDRAWN);
    ImageNameRecord rolledBack =
        replica
            .read(state -> ImageNameRecord.of(state, web))
            .afterDecision(NOW.minusSeconds(60), 2);
    replica.apply(withdrawn.key(), withdrawn);
    replica.apply(rolledBack.key(), rolledBack);

    assertThat(missing()).containsExactly("west//web 60");
  }

  @Test
  void anUnapprovedVersionHasAnAgeAndItsPilotHostIsNotBehind() {
    ImageNameId web =
        rule(
            "web",
            Optional.of(
                KEEP_TWO
                    .withManual(true)
                    .withPilots(
                        Optional.of(new ReplicationRule.Pilots(List.of(EAST), Optional.empty())))));
    for (RegionId region : List.of(EAST, WEST)) {
      image(web.version(1), region, 900);
      image(web.version(2), region, 600);
    }
    Version ready =
        replica
            .read(state -> Version.of(state, web.version(2)))
            .withStatus(Version.Status.READY)
            .withReadyAt(Optional.of(NOW.minusSeconds(60)));
    replica.apply(ready.key(), ready);
    host(web, "pilot", "one", 2);

    assertThat(missing()).isEmpty();
    assertThat(registry.get(SiteMetricNames.VERSION_UNAPPROVED).gauge().value()).isEqualTo(60);
  }
}
