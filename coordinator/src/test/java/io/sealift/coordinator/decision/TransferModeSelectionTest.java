package io.sealift.coordinator.decision;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.BOLD;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.decision.batch.EnginePolicy;
import io.sealift.coordinator.policy.CatalogPolicy;
import io.sealift.coordinator.policy.ImageReference;
import io.sealift.coordinator.policy.TransferModeSetting;
import io.sealift.coordinator.state.Image;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.protocol.message.TransferMode;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** How the settings send the blocks of copies and imports. */
class TransferModeSelectionTest {
  private static FakeRegions cluster(String... rules) {
    EnginePolicy policy = TestPolicies.defaults(Set.of(NORTH, SOUTH));
    CatalogPolicy old = policy.catalog();
    List<TransferModeSetting> transfers =
        Stream.of(rules).map(TransferModeSetting.TYPE.parser()).toList();
    return new FakeRegions(
        TestPolicies.withCatalog(
            policy,
            new CatalogPolicy(
                old.inheritance(),
                old.maxImageBytes(),
                old.maxImages(),
                old.maxShares(),
                old.encryptedRegions(),
                transfers)));
  }

  private static TransferMode ofImport(FakeRegions cluster, AccountId account) {
    return cluster.creatingImport(account, "t-" + cluster.next(), Optional.empty()).transfer();
  }

  private static TransferMode ofCopy(FakeRegions cluster, AccountId account) {
    Image image = cluster.image(account, "t-" + cluster.next(), Optional.empty(), 0);
    CopyJobId job =
        cluster.accepted(
            account,
            new Command.SubmitCopy(
                FakeRegions.copy("t-" + cluster.next(), image, FakeRegions.to(SOUTH))));
    cluster.work();
    return cluster.target(job, SOUTH).transfer();
  }

  @Test
  void anAccountsRuleIsForItsCopiesAndItsImports() {
    FakeRegions cluster = cluster("acme=compact", "plain");

    assertThat(ofImport(cluster, ACME)).isEqualTo(TransferMode.COMPACT);
    assertThat(ofCopy(cluster, ACME)).isEqualTo(TransferMode.COMPACT);
    assertThat(ofImport(cluster, BOLD)).isEqualTo(TransferMode.PLAIN);
    assertThat(ofCopy(cluster, BOLD)).isEqualTo(TransferMode.PLAIN);
  }

  @Test
  void anImportStaysInItsRegion() {
    FakeRegions cluster = cluster(NORTH + ">" + SOUTH + "=compact", NORTH + ">" + NORTH + "=plain");

    assertThat(ofImport(cluster, ACME)).isEqualTo(TransferMode.PLAIN);
    assertThat(ofCopy(cluster, ACME)).isEqualTo(TransferMode.COMPACT);
  }

  @Test
  void aReplicationRuleCannotChooseAModeThatTheSettingForbids() {
    FakeRegions cluster = cluster("plain");
    Image image = cluster.image(ACME, "t-1", Optional.empty(), 0);
    TestRule rule = new TestRule(image.imageId().value()).all().transfer("compact");

    assertThat(cluster.refusal(ACME, rule.command())).contains("only plain or full");
  }

  @Test
  void copiesAndImportsTakeTheTransferOfTheRuleUntilItIsAutoAgain() {
    TestName web = new TestName();
    FakeRegions cluster = web.cluster;
    web.imported();
    web.set(TestRule.to(SOUTH).transfer("compact"));
    web.set(TestRule.to().keep(5));
    web.imported();
    web.set(TestRule.to().transfer("auto"));
    web.imported();

    assertThat(Stream.of("web:1", "web:2", "web:3"))
        .map(name -> ImageReference.require(cluster.state, ACME, name).in(SOUTH))
        .map(image -> cluster.target(image.jobId(), SOUTH).transfer())
        .containsExactly(TransferMode.COMPACT, TransferMode.COMPACT, TransferMode.AUTO);
    assertThat(Stream.of("web:1", "web:2", "web:3"))
        .map(name -> ImageReference.require(cluster.state, ACME, name).in(NORTH))
        .map(image -> cluster.target(image.jobId(), NORTH).transfer())
        .containsExactly(TransferMode.AUTO, TransferMode.COMPACT, TransferMode.AUTO);
  }
}
