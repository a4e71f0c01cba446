package io.sealift.system.simulation.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.model.ImageId;
import io.sealift.protocol.api.ImageHoldApi;
import io.sealift.protocol.api.KeyPermission;
import io.sealift.protocol.api.VersionApi;
import io.sealift.runtime.json.StrictJson;
import io.sealift.security.signature.AccessKey;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A stolen access key or a wrong clock destroys nothing. */
class LastingHarmTest extends CopyScenario {
  private static final Duration GRACE = Duration.ofDays(1);

  private ImageId first;

  @BeforeEach
  void keepOneVersion() throws Exception {
    cluster.start();
    first = importImage(north, "web", randomDisk(4096));
    Map<String, Object> rule =
        Map.of(
            "name",
            "web",
            "targets",
            List.of(Map.of("region", "north")),
            "keep",
            1,
            "graceSeconds",
            GRACE.toSeconds());
    office.call(
        VersionApi.REPLICATE_NAME,
        StrictJson.mapper().convertValue(rule, VersionApi.RuleChange.class));
  }

  @Test
  void goodVersionsOutliveTheJunkOfADisabledKey() throws Exception {
    AccessKey thief = newKey(KeyPermission.PUSH, Optional.empty());
    awaitImage(images.importDisk(thief, "web", north.region(), randomDisk(4096)).jobId());

    disable(thief);
    cluster.skipIdle(GRACE.multipliedBy(2));

    assertThat(office.state().image(first)).isPresent();
    importImage(north, "web", randomDisk(4096));
    cluster.run(Duration.ofSeconds(5));
    cluster.skipIdle(GRACE.multipliedBy(2));
    assertThat(office.state().image(first)).as("after a trusted version").isEmpty();
  }

  @Test
  void aPullKeyCannotRemoveTheHoldOfAnother() throws Exception {
    AccessKey host = newKey(KeyPermission.PULL, Optional.empty());
    AccessKey thief = newKey(KeyPermission.PULL, Optional.empty());
    var hold =
        new ImageHoldApi.NewHold(new UUID(1, 1).toString(), "pve1", "/vm1", Optional.empty());
    String id = office.call(host, ImageHoldApi.ADD_HOLD.of(first.value()), hold).holdId();
    var removal = ImageHoldApi.REMOVE_HOLD.of(first.value(), id);

    assertThatThrownBy(() -> office.call(thief, removal))
        .hasMessageContaining("another access key has added the hold");
    office.call(host, removal);
  }

  @Test
  void aClockThatJumpsOverTheGracePeriodDeletesNoVersion() throws Exception {
    importImage(north, "web", randomDisk(4096));
    cluster.run(Duration.ofSeconds(5));

    north.machine().setClockError(GRACE.multipliedBy(2));
    cluster.run(Duration.ofSeconds(20));
    // A rule looks at its grace periods again when its name changes.
    office.call(VersionApi.PIN_VERSION, new VersionApi.VersionChange("web:2", false));
    cluster.run(Duration.ofMinutes(2));

    assertThat(office.state().image(first)).isPresent();
  }
}
