package io.sealift.coordinator.decision.version;

import static io.sealift.coordinator.TestCommands.submitImport;
import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static java.util.Optional.empty;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.RegionCommand;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.decision.TestAccounts;
import io.sealift.coordinator.decision.TestName;
import io.sealift.coordinator.decision.TestRule;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.TestDigests;
import io.sealift.model.CopyJobId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.ImportRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A lost version comes back as the same version, by its rule or from its file. */
final class LostVersionTest {
  private final TestName web = new TestName().checked();
  private final FakeRegions cluster = web.cluster;

  private ImportRequest file(String build, Optional<Integer> version) {
    return web.request("web", empty(), empty(), version)
        .withDisks(List.of(TestDigests.disk(200L << 20, build)));
  }

  private void lose(RegionId region) {
    Image image = web.image(1, region);
    image
        .disks(cluster.state)
        .toList()
        .forEach(disk -> cluster.state.apply(disk.key(), disk.lost()));
    cluster.state.apply(image.key(), image.withStatus(ImageStatus.LOST));
  }

  private String replace(RegionId region) {
    cluster.pass(Duration.ofMinutes(5));
    var command = new RegionCommand.ReplaceMachine(region, 1, true, empty());
    return cluster
        .operation(cluster.accepted(Account.FIRST_ADMINISTRATOR, command))
        .result()
        .orElseThrow();
  }

  @Test
  void aReplacementCallsAnImageLostOnlyIfNoRuleBringsItBack() {
    Account root = TestAccounts.account(Account.FIRST_ADMINISTRATOR, AccountRole.ADMINISTRATOR);
    cluster.state.apply(root.key(), root);
    web.imported();
    web.key(FakeRegions.WEST, "prod");
    web.set(TestRule.to(SOUTH).key(FakeRegions.WEST, "prod"));

    assertThat(replace(SOUTH)).endsWith("key ring; rules will try to bring back 1 image");
    assertThat(replace(FakeRegions.WEST)).endsWith("1 image and 1 snapshot are lost");
    assertThat(replace(NORTH)).endsWith("1 image and 1 snapshot are lost");
  }

  @Test
  void itsFileFillsItAndTheRuleRefillsTheOthers() {
    Image first = web.imported(ACME, file("a", empty()));
    web.set(TestRule.to(SOUTH));
    web.imported(ACME, file("b", empty()));
    web.pass(Duration.ofMinutes(1));
    lose(NORTH);
    lose(SOUTH);
    assertThat(web.refusal(submitImport(file("c", Optional.of(1))))).contains("equals no version");

    Image filled = web.imported(ACME, file("a", Optional.of(1)));
    web.pass(ReplicationReconciler.POLL_INTERVAL);

    assertThat(web.versions.images(first.version())).hasSize(2).allMatch(web.versions::isUsable);
    assertThat(web.latest()).isEqualTo(2);
    assertThat(web.versions.createdAt(first.version()))
        .isEqualTo(first.createdAt())
        .isBefore(filled.createdAt());
  }

  @Test
  void anImportCanContinueOrEndWithoutHarmToTheOnlyRecord() {
    Image first = web.imported(ACME, file("a", empty()));
    web.set(TestRule.to(NORTH));
    lose(NORTH);

    CopyJobId job = cluster.accepted(ACME, submitImport(file("a", Optional.of(1))));
    assertThat(cluster.accepted(ACME, submitImport(file("a", Optional.of(1))))).isEqualTo(job);
    cluster.control(job, Command.Action.CANCEL);

    assertThat(web.imported(ACME, file("a", Optional.of(1))).version()).isEqualTo(first.version());
    assertThat(web.versions.rule()).isPresent();
  }
}
