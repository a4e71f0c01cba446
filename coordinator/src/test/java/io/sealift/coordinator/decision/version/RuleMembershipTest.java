package io.sealift.coordinator.decision.version;

import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static io.sealift.coordinator.decision.FakeRegions.WEST;
import static java.util.Optional.empty;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.ImageVersionCommand;
import io.sealift.coordinator.command.ImageVersionCommand.VersionAction;
import io.sealift.coordinator.command.RegionCommand;
import io.sealift.coordinator.decision.TestName;
import io.sealift.coordinator.decision.TestPublisher;
import io.sealift.coordinator.decision.TestRule;
import io.sealift.coordinator.policy.CatalogPolicy;
import io.sealift.coordinator.policy.replication.ReplicationPlanner;
import io.sealift.coordinator.policy.routing.Reachability;
import io.sealift.coordinator.state.ReplicationRule;
import io.sealift.model.RegionId;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** One site joins a rule, leaves it, or is passed by one release. */
class RuleMembershipTest {
  private static final Command FORCE =
      new ImageVersionCommand.ChangeVersion("web:2", VersionAction.RELEASE, true);
  private static final RegionId SHOP = new RegionId("shop");
  private final TestName web = new TestName();

  @BeforeEach
  void firstVersion() {
    web.imported();
    web.set(TestRule.to(SOUTH, WEST));
  }

  private ReplicationRule rule() {
    return web.versions.rule().orElseThrow();
  }

  @Test
  void aForcedReleaseLeavesTheRuleAndTheOnlyVersionOfAnAbsentSite() {
    web.set(TestRule.to().keep(1).noGrace());
    ReplicationRule before = rule();
    web.stop(WEST);
    web.imported();

    web.run(FORCE);
    web.pass(Duration.ofHours(1));

    assertThat(rule()).isEqualTo(before);
    assertThat(web.availableIn(SOUTH)).containsExactly(2);
    assertThat(web.availableIn(WEST)).containsExactly(1);
    web.imported();
    assertThat(web.latest()).as("the next one waits again").isEqualTo(2);
    web.recover(WEST);
    assertThat(web.latest()).isEqualTo(3);
  }

  @Test
  void aForcedVersionIsNotSaidToWait() {
    web.stop(WEST);
    web.imported();
    web.pass(Duration.ofHours(1));
    assertThat(whyWestLacks(2)).contains("offline; releases wait for it");

    web.run(FORCE);

    assertThat(whyWestLacks(2)).contains("offline; only later releases wait for it");
  }

  private String whyWestLacks(int number) {
    return new ReplicationPlanner(
            web.versions,
            rule(),
            CatalogPolicy.DEFAULTS,
            any -> true,
            (from, to) -> Reachability.UNKNOWN,
            Instant.EPOCH)
        .absenceBlocker(TestName.WEB.version(number), WEST)
        .orElseThrow()
        .reason();
  }

  @Test
  void forceDoesNotReleaseAnUnfinishedImport() {
    web.uploaded(TestName.WEB.account(), web.request("web", empty(), empty(), empty()));

    assertThat(web.refusal(FORCE)).contains("is not finished");
  }

  @Test
  void forceDoesNotReplaceASignature() {
    web.set(TestRule.to().trust(new TestPublisher()));
    web.imported();

    assertThat(web.refusal(FORCE)).contains("has signed it");
  }

  @Test
  void forceDoesNotConfirmARestore() {
    web.stop(WEST);
    web.imported();
    web.stores.backUp();
    web.stores.restore();

    assertThat(web.refusal(FORCE)).contains("restore");
  }

  @Test
  void aSiteThatHasNotJoinedHoldsUpNothingAndIsFilledLater() {
    web.set(TestRule.to().all().remove(WEST));
    web.down.add(SHOP);
    web.administer(new RegionCommand.AddRegion(SHOP, 1));
    web.imported();
    assertThat(web.latest()).isEqualTo(2);

    web.recover(SHOP);

    assertThat(web.copiesTo(SHOP)).containsExactly(2, 1);
    web.stop(SHOP);
    web.imported();
    assertThat(web.latest()).isEqualTo(2);
  }

  @Test
  void aSiteStaysOutOfAllUntilItIsAdded() {
    web.set(TestRule.to().all().optional(WEST));
    web.set(TestRule.to().remove(WEST));
    web.set(TestRule.to().keep(1).noGrace());
    web.imported();
    assertThat(web.availableIn(WEST)).containsExactly(1);

    web.set(TestRule.to().add(WEST));

    assertThat(web.availableIn(WEST)).contains(2);
    assertThat(rule().optional()).isEmpty();
    assertThat(rule().allRegions()).isTrue();
  }

  @Test
  void aBackupKeepsTheExceptions() {
    web.set(TestRule.to().all().remove(WEST));
    web.stores.backUp();
    web.stores.restore();

    assertThat(rule().excluded()).containsExactly(WEST);
  }

  @Test
  void aContradictionAndAnEmptyRuleAreRefused() {
    assertThat(web.refusal(TestRule.to().add(WEST).remove(WEST).command())).contains("also named");
    assertThat(web.refusal(TestRule.to().remove(SOUTH, WEST).command())).contains("no region left");
  }
}
