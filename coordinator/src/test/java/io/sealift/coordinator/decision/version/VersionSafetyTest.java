package io.sealift.coordinator.decision.version;

import static io.sealift.coordinator.TestCommands.complete;
import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.BOLD;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static io.sealift.coordinator.decision.FakeRegions.WEST;
import static java.util.Optional.empty;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.CopyOption;
import io.sealift.coordinator.command.ImageVersionCommand.VersionAction;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.decision.TestImages;
import io.sealift.coordinator.decision.TestName;
import io.sealift.coordinator.decision.TestRule;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.RegionStore;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.Version;
import io.sealift.model.ClusterId;
import io.sealift.model.KeyId;
import io.sealift.model.KeyReference;
import io.sealift.model.StoreId;
import io.sealift.protocol.message.TaskMessage;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** No request changes the latest version, a key or a rule unless it asks for that. */
class VersionSafetyTest {
  private final TestName web = new TestName();
  private final FakeRegions cluster = web.cluster;

  @Test
  void theOwnerOfASharedImageDoesNotChooseTheReceiversName() {
    Image shared = web.imported();
    web.share(shared, true);
    web.imported(BOLD, web.request("web", empty(), empty(), empty()));
    String id = shared.imageId().value();

    assertThat(cluster.refusal(BOLD, new Command.SubmitCopy(web.copy(id, FakeRegions.to(NORTH)))))
        .contains("you have an image web, too");
    cluster.accepted(
        BOLD, new Command.SubmitCopy(web.copy(id, TestImages.named(NORTH, "web", empty()))));
  }

  @Test
  void copyImageDoesNotGiveAnOldVersionANewNumber() {
    Image old = web.imported();
    web.copied("web", FakeRegions.to(SOUTH));
    web.imported();

    web.refusal(
        new Command.SubmitCopy(
            web.copy(old.imageId().value(), TestImages.named(SOUTH, "web", empty())),
            Set.of(CopyOption.ALWAYS_NEW_IMAGE)));

    assertThat(web.latest()).isEqualTo(2);
  }

  @Test
  void aPinKeepsTheLastImageOfItsVersion() {
    web.imports(2);
    web.copied("web:1", FakeRegions.to(SOUTH));
    web.run(VersionAction.PIN, "web:1");

    web.run(TestName.delete("web:1", Optional.of(SOUTH), false));

    assertThat(web.refusal(TestName.delete("web:1", Optional.of(NORTH), false)))
        .endsWith("web:1 is pinned; unpin it first");
  }

  @Test
  void aRuleDoesNotEndWithItsOnlyVersion() {
    web.imported();
    web.set(TestRule.to(SOUTH));

    assertThat(web.refusal(TestName.delete("web:1", empty(), false))).endsWith("--all-versions");
  }

  @Test
  void aSecondClientDoesNotCompleteAnImportWithOtherData() {
    TargetCopy upload = web.uploaded(ACME, web.request("web", empty(), empty(), empty()));
    web.completed(upload);

    cluster.done(ACME, complete(upload, 0));
    assertThat(web.refusal(complete(upload, 0, 2))).startsWith("CONFLICT");
  }

  @Test
  void aRollbackKeepsAnUnreleasedVersionFromBecomingTheLatest() {
    web.imported();
    web.set(TestRule.to(SOUTH));
    web.slow.add(SOUTH);
    web.imported();

    web.run(VersionAction.ROLLBACK, "web:2");
    web.recover(SOUTH);

    assertThat(web.latest()).isEqualTo(1);
    assertThat(web.events()).contains("withdrawn 2");
  }

  @Test
  void aRollbackDoesNotWaitForAMissingStore() {
    web.imports(2);
    web.set(TestRule.to(NORTH, SOUTH));
    RegionStore store =
        new RegionStore(
                SOUTH, new StoreId("st-1"), new ClusterId("cl-1"), empty(), Optional.empty())
            .missing(empty(), cluster.now);
    cluster.state.apply(store.key(), store);

    cluster.done(ACME, TestName.change(VersionAction.ROLLBACK, "web:2"));

    assertThat(web.latest()).isEqualTo(1);
  }

  @Test
  void aCandidateThatCannotBeReachedGivesWayToOneThatCan() {
    web.imported();
    web.set(TestRule.to(SOUTH));
    web.stop(SOUTH);
    web.imports(2);
    web.copied("web:3", FakeRegions.to(WEST));
    assertThat(web.version(2).status()).isEqualTo(Version.Status.CANDIDATE);

    web.stop(NORTH);
    web.recover(SOUTH);

    assertThat(web.latest()).isEqualTo(3);
  }

  @Test
  void aSkippedVersionGetsItsTurnBackWhenTheNewerOneIsDeleted() {
    web.imported();
    web.set(TestRule.to(SOUTH));
    web.stop(SOUTH);
    web.imports(3);
    web.run(TestName.delete("web:2", empty(), false));
    assertThat(web.version(3).status()).isEqualTo(Version.Status.SKIPPED);

    web.run(TestName.delete("web:4", empty(), false));
    web.recover(SOUTH);

    assertThat(web.latest()).isEqualTo(3);
  }

  @Test
  void aRegionKeepsItsKeyUntilARequestNamesAnother() {
    web.imported();
    KeyReference prod = KeyReference.of(web.key(SOUTH, "prod"));
    web.set(TestRule.to().key(SOUTH, "prod"));

    for (TestRule change :
        List.of(TestRule.to(SOUTH, WEST), TestRule.to(WEST).optional(SOUTH), TestRule.to().all())) {
      web.set(change);
      assertThat(web.versions.rule().orElseThrow().keyIn(SOUTH)).isEqualTo(prod);
    }
    web.set(TestRule.to().key(SOUTH, "default"));
    assertThat(web.versions.rule().orElseThrow().keyIn(SOUTH)).isEqualTo(KeyReference.DEFAULT);
  }

  @Test
  void anImportWithoutAKeyGetsTheKeyOfTheRule() {
    web.imported();
    KeyReference prod = KeyReference.of(web.key(NORTH, "prod"));
    web.set(TestRule.to(SOUTH).key(NORTH, "prod"));

    assertThat(web.imported().keyReference()).isEqualTo(prod);
    assertThat(web.image(2, SOUTH).keyReference()).isEqualTo(KeyReference.DEFAULT);
  }

  @Test
  void aCopyWithoutAKeyGetsTheKeyOfTheRuleAndCanBeRepeated() {
    web.imports(2);
    KeyReference prod = KeyReference.of(web.key(SOUTH, "prod"));
    web.set(TestRule.to().key(SOUTH, "prod").keep(1));

    assertThat(web.copied("web:1", FakeRegions.to(SOUTH)).keyReference()).isEqualTo(prod);
    assertThat(web.copied("web", FakeRegions.to(SOUTH)).imageId())
        .contains(web.image(2, SOUTH).imageId());
  }

  @Test
  void aVersionUnderADisabledKeyDoesNotPushOutAUsableOne() {
    web.imported();
    KeyId key = web.key(NORTH, "prod");
    web.set(TestRule.to().key(NORTH, "prod"));
    web.imported();
    web.run(new Command.ChangeKey(key.value(), TaskMessage.KeyAction.DISABLE, empty()));

    web.set(TestRule.to().key(NORTH, "prod").keep(1).noGrace());
    web.pass(Duration.ofDays(1));

    assertThat(web.availableIn(NORTH)).containsExactly(1, 2);
  }
}
