package io.sealift.coordinator.policy.account;

import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.JoinTokenCommand;
import io.sealift.coordinator.command.RegionCommand;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.decision.TestName;
import io.sealift.coordinator.decision.TestStores;
import io.sealift.coordinator.state.Account;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When a join token works. */
class JoinTest {
  private final TestName web = new TestName();
  private final FakeRegions cluster = web.cluster;

  @BeforeEach
  void token() {
    assertThat(
            web.administer(
                new JoinTokenCommand.CreateJoinToken(
                    SOUTH.value(), "token", "ak-root", Optional.empty(), Optional.empty())))
        .isEmpty();
  }

  private String join(String key) {
    return web.administer(new JoinTokenCommand.UseJoinToken("token", key, Optional.empty()));
  }

  @Test
  void theFirstKeyTakesTheTokenAndMayRepeat() {
    web.pass(Duration.ofMinutes(59));
    assertThat(join("first")).isEmpty();
    assertThat(join("second")).contains("another machine");
    web.pass(Duration.ofHours(2));
    assertThat(join("first")).isEmpty();
    assertThat(cluster.events)
        .filteredOn(event -> event.type().endsWith("region.joined"))
        .hasSize(1);
    web.pass(Duration.ofDays(1));
    assertThat(join("first")).contains("expired on");
  }

  @Test
  void anUnusedTokenLastsAnHour() {
    web.pass(Duration.ofHours(1));
    assertThat(join("first")).contains("expired on");
  }

  @Test
  void aRestoreRevivesNoToken() {
    web.stores.backUp();
    web.stores.restore();
    web.administer(TestStores.enablingAll());
    assertThat(join("first")).contains("unknown");
  }

  @Test
  void aTokenEndsWithItsRegion() {
    web.administer(new RegionCommand.RemoveRegion(SOUTH.value(), false));
    web.administer(new RegionCommand.AddRegion(SOUTH, 1));
    assertThat(join("first")).contains("unknown");
  }

  @Test
  void aTokenEndsWithItsAccessKey() {
    Account root = cluster.state.account(Account.FIRST_ADMINISTRATOR).orElseThrow();
    cluster.state.apply(
        root.key(), root.withAccessKeys(List.of(root.accessKeys().get(0).withEnabled(false))));
    assertThat(join("first")).contains("access key");
  }

  @Test
  void aTokenEndsWhenItsAccessKeyExpires() {
    Account root = cluster.state.account(Account.FIRST_ADMINISTRATOR).orElseThrow();
    var key =
        new Account.StoredAccessKey(
            "ak-root",
            "sealed",
            true,
            Optional.empty(),
            Optional.of(cluster.now.plusSeconds(60)),
            Optional.empty());
    cluster.state.apply(root.key(), root.withAccessKeys(List.of(key)));
    web.pass(Duration.ofMinutes(2));

    assertThat(join("first")).contains("access key");
  }
}
