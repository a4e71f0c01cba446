package io.sealift.coordinator.decision.version;

import static io.sealift.coordinator.TestCommands.submitImport;
import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.BOLD;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static io.sealift.coordinator.decision.FakeRegions.WEST;
import static java.util.Optional.empty;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.CatalogCommand;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.CopyOption;
import io.sealift.coordinator.command.ImageVersionCommand.VersionAction;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.decision.TestImages;
import io.sealift.coordinator.decision.TestName;
import io.sealift.coordinator.decision.TestRule;
import io.sealift.coordinator.policy.ImageReference;
import io.sealift.coordinator.policy.KeyDisplayNames;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageStatusResolver;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.index.ImageIndex.Relation;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.KeyId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.JobState;
import io.sealift.protocol.message.CopyTargetRequest;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Numbers, names and repeated commands, without a replication rule. */
public class VersionsTest {
  private final TestName web = new TestName();
  private final FakeRegions cluster = web.cluster;

  private ImageReference reference(AccountId caller, String text) {
    return ImageReference.require(cluster.state, caller, text);
  }

  @Test
  void anImportUnderAnExistingNameIsItsNextVersion() {
    assertThat(web.imported().version()).hasToString("web:1");
    assertThat(web.imported().version()).hasToString("web:2");
    assertThat(web.imported(BOLD, web.request("web", empty(), empty(), empty())).version())
        .hasToString("web:1");
    assertThat(web.latest()).isEqualTo(2);
  }

  @Test
  void anUnfinishedImportIsNotTheLatest() {
    web.imported();
    TargetCopy upload = web.uploaded(ACME, web.request("web", empty(), empty(), empty()));
    assertThat(web.latest()).isEqualTo(1);

    web.completed(upload);
    assertThat(web.latest()).isEqualTo(2);
  }

  @Test
  void aCopyByNameTakesTheLatestAndKeepsNumberAndLabel() {
    web.imported();
    web.imported(ACME, web.request("web", empty(), Optional.of("build 1041"), empty()));

    assertThat(cluster.image(web.copied("web", FakeRegions.to(SOUTH))).version())
        .hasToString("web:2");
    assertThat(cluster.image(web.copied("web:1", FakeRegions.to(SOUTH))).version())
        .hasToString("web:1");
    assertThat(web.version(2).label()).contains("build 1041");
  }

  @Test
  void aKafkaRequestMayNameAVersion() {
    web.imports(2);

    cluster.request(ACME, web.copy("web:1", FakeRegions.to(SOUTH)));
    cluster.request(ACME, web.copy("web", FakeRegions.to(WEST)));
    web.work();

    assertThat(web.availableIn(SOUTH)).containsExactly(1);
    assertThat(web.availableIn(WEST)).containsExactly(2);
  }

  @Test
  void aNumberIsNotGivenAgainAfterItsVersionOrTheWholeNameIsDeleted() {
    web.imports(2);
    web.run(TestName.delete("web:2", empty(), false));
    assertThat(web.imported().version()).hasToString("web:3");

    web.run(TestName.delete("web", empty(), true));
    assertThat(web.imported().version()).hasToString("web:4");
  }

  @Test
  void aNameMustNotLookLikeAVersion() {
    assertThat(web.refusal(submitImport(web.request("web:7", empty(), empty(), empty()))))
        .contains("must not end in \":7\"");
  }

  @Test
  void aRepeatedCopySucceedsAndMovesNothing() {
    web.imported();
    TargetCopy first = web.copied("web", FakeRegions.to(SOUTH));

    CopyJobId again =
        cluster.accepted(ACME, new Command.SubmitCopy(web.copy("web", FakeRegions.to(SOUTH))));

    assertThat(cluster.job(again).state()).isEqualTo(JobState.SUCCEEDED);
    assertThat(cluster.target(again, SOUTH).imageId()).isEqualTo(first.imageId());
    assertThat(cluster.tasks).isEmpty();
  }

  @Test
  void aCopyUnderAnotherKeyNeedsAnotherName() {
    web.imported();
    web.copied("web", FakeRegions.to(SOUTH));

    assertThat(
            web.refusal(
                new Command.SubmitCopy(
                    web.copy("web", FakeRegions.to(SOUTH, Optional.of(true), empty())))))
        .contains("web:1", "name");
    assertThat(
            cluster
                .image(web.copied("web", TestImages.named(SOUTH, "secret", Optional.of(true))))
                .version())
        .hasToString("secret:1");
  }

  @Test
  void aRepeatedCopyUnderAnotherNameMakesNoFurtherVersion() {
    web.imported();
    CopyTargetRequest other = TestImages.named(SOUTH, "shop", empty());

    assertThat(web.copied("web", other).imageId()).isEqualTo(web.copied("web", other).imageId());
    web.imported();
    assertThat(cluster.image(web.copied("web", other)).version()).hasToString("shop:2");
  }

  private VersionId copiedAsShop(String image, RegionId region) {
    return cluster.image(web.copied(image, TestImages.named(region, "shop", empty()))).version();
  }

  @Test
  void imagesThatAreCopiedUnderOneNameRegionByRegionHaveTheSameNumbersEverywhere() {
    web.imports(2);

    for (RegionId region : List.of(SOUTH, FakeRegions.WEST)) {
      assertThat(copiedAsShop("web:1", region)).hasToString("shop:1");
      assertThat(copiedAsShop("web:2", region)).hasToString("shop:2");
    }
  }

  @Test
  void olderContentIsTheNextVersionInARegionThatHasANewerOne() {
    web.imports(2);
    copiedAsShop("web:1", SOUTH);
    copiedAsShop("web:2", FakeRegions.WEST);

    assertThat(copiedAsShop("web:1", FakeRegions.WEST)).hasToString("shop:3");
  }

  @Test
  void anUnknownVersionNamesTheExistingOnes() {
    web.imports(2);

    assertThat(web.refusal(new Command.SubmitCopy(web.copy("web:9", FakeRegions.to(SOUTH)))))
        .isEqualTo("NOT_FOUND imageId: web has no such version; there are: web:2, web:1");
  }

  @Test
  void aRegionWithoutTheLatestAnswersWithItsNewestAndSaysSo() {
    web.imported();
    web.copied("web", FakeRegions.to(SOUTH));
    web.imported();

    ImageReference bare = reference(ACME, "web");
    assertThat(bare.notice(bare.in(SOUTH)))
        .contains("region south-1 is behind: it has web:1, and the latest is web:2");
    assertThat(bare.notice(bare.in(NORTH))).isEmpty();
  }

  @Test
  void aBareNameNeverMeansASharedImage() {
    Image shared = web.imported();
    web.imported();
    web.share(shared, true);

    assertThat(ImageReference.find(cluster.state, BOLD, "web")).isEmpty();
    assertThat(
            cluster.refusal(BOLD, new Command.SubmitCopy(web.copy("web", FakeRegions.to(SOUTH)))))
        .startsWith("NOT_FOUND");
    assertThat(reference(BOLD, "acme/web").in(NORTH)).isEqualTo(shared);
    assertThat(reference(BOLD, "acme/web").describeVersions()).isEqualTo("web:1");
  }

  @Test
  void onlyTheOwnerChangesOrReplicatesASharedVersion() {
    web.share(web.imported(), true);

    for (Command command :
        List.of(
            TestName.change(VersionAction.PIN, "acme/web:1"),
            TestName.delete("acme/web", empty(), true),
            new TestRule("acme/web").all().command())) {
      assertThat(cluster.refusal(BOLD, command)).contains("only the owner");
    }
  }

  @Test
  void deletingOneOfSeveralVersionsNeedsItsNumber() {
    web.imports(2);
    web.copied("web", FakeRegions.to(SOUTH));

    assertThat(web.refusal(TestName.delete("web", empty(), false)))
        .endsWith("name one (web:2, web:1), or add --all-versions");
    web.run(TestName.delete("web:2", empty(), false));
    assertThat(web.refusal(TestName.delete("web:2", empty(), false))).startsWith("NOT_FOUND");

    assertThat(web.stores.manifests.keySet())
        .containsExactlyElementsOf(web.image(1, NORTH).snapshots());
  }

  @Test
  void aPinnedVersionIsNotDeleted() {
    web.imports(2);
    web.run(VersionAction.PIN, "web:1");

    assertThat(web.refusal(TestName.delete("web", empty(), true)))
        .endsWith("web:1 is pinned; unpin it first");
  }

  @Test
  void aRollbackWithANumberCanBeRepeated() {
    web.imports(3);

    web.run(VersionAction.ROLLBACK, "web:3");
    web.run(VersionAction.ROLLBACK, "web:3");

    assertThat(web.latest()).isEqualTo(2);
    assertThat(web.events())
        .containsExactly("released 1", "released 2", "released 3", "withdrawn 3");
  }

  @Test
  void aRollbackWithoutAnEarlierVersionSaysSo() {
    web.imported();

    assertThat(web.refusal(TestName.change(VersionAction.ROLLBACK, "web")))
        .contains("web:1 has no earlier version that is complete");
  }

  @Test
  void aWithdrawnVersionWorksByItsNumberAndCanBeReleasedAgain() {
    web.imports(2);
    web.run(VersionAction.WITHDRAW, "web:2");

    ImageReference fixed = reference(ACME, "web:2");
    assertThat(fixed.notice(fixed.in(NORTH))).contains("web:2 is withdrawn");
    web.run(VersionAction.RELEASE, "web:2");
    assertThat(web.latest()).isEqualTo(2);
  }

  public static Command modify(
      Image image, Optional<String> name, Optional<String> status, Optional<String> family) {
    return new CatalogCommand.ModifyImage(
        new CatalogCommand.ImageChange(
            image.region().value(),
            image.imageId().value(),
            name,
            empty(),
            status,
            family,
            empty(),
            empty(),
            empty(),
            empty()));
  }

  @Test
  void deprecatingAnImageWithdrawsItsVersion() {
    web.imported();
    Image second = web.imported();

    web.run(modify(second, empty(), Optional.of("Deprecated"), empty()));
    assertThat(web.latest()).isEqualTo(1);
    web.run(modify(second, empty(), Optional.of("Available"), empty()));
    assertThat(web.latest()).isEqualTo(2);
  }

  @Test
  void anImageThatJoinsAFamilyIsItsNextVersion() {
    web.imported();
    Image other = web.imported(ACME, web.request("nightly", empty(), empty(), empty()));

    web.run(modify(other, empty(), empty(), Optional.of("web")));

    assertThat(web.image(2, NORTH).imageId()).isEqualTo(other.imageId());
    assertThat(ImageReference.find(cluster.state, ACME, "nightly")).isEmpty();
  }

  @Test
  void copiesThatJoinAFamilyOneByOneShareTheirVersion() {
    for (String name : List.of("old", "new")) {
      Image image = web.imported(ACME, web.request(name, empty(), empty(), empty()));
      web.copied(name, FakeRegions.to(SOUTH));
      web.run(modify(image, empty(), empty(), Optional.of("web")));
    }

    for (String name : List.of("new", "old")) {
      web.run(modify(reference(ACME, name).in(SOUTH), empty(), empty(), Optional.of("web")));
    }

    assertThat(web.availableIn(SOUTH)).containsExactly(1, 2);
  }

  @Test
  void aWithdrawnVersionIsListedAsDeprecatedUntilItIsMadeAvailable() {
    web.imported();
    Image second = web.imported();

    web.run(VersionAction.ROLLBACK, "web:2");
    assertThat(ImageStatusResolver.ecsStatus(cluster.state, second))
        .isEqualTo(ImageStatus.DEPRECATED);
    assertThat(deprecated()).containsExactly(second);

    web.run(modify(second, empty(), Optional.of("Available"), empty()));
    assertThat(deprecated()).isEmpty();
    assertThat(web.latest()).isEqualTo(2);
  }

  private List<Image> deprecated() {
    return cluster
        .state
        .images()
        .seenBy(ACME, NORTH, List.of(Relation.OWN), List.of(ImageStatus.DEPRECATED));
  }

  @Test
  void eachCopyImageMakesAnImageAndANamelessOneJoinsNoFamily() {
    Image source = web.imported();
    for (int i = 0; i < 2; i++) {
      web.run(
          new Command.SubmitCopy(
              web.copy(source.imageId().value(), FakeRegions.to(SOUTH)), CopyOption.ECS));
    }

    assertThat(cluster.state.all(Image.class, Image.KIND))
        .filteredOn(image -> image.region().equals(SOUTH))
        .hasSize(2)
        .allMatch(image -> image.version().equals(VersionId.unnamed(ACME, image.imageId())));
  }

  @Test
  void aKeysNameWorksInItsRegionAndAccountAndIsGivenOnce() {
    web.imported();
    KeyId key = web.key(SOUTH, "prod");
    Optional<String> prod = Optional.of("prod");

    assertThat(web.copied("web", FakeRegions.to(SOUTH, Optional.of(true), prod)).keyReference())
        .isEqualTo(KeyReference.of(key));
    assertThat(KeyDisplayNames.nameOf(cluster.state, KeyReference.of(key))).isEqualTo("prod");
    assertThat(
            web.refusal(
                new Command.SubmitCopy(
                    web.copy("web", FakeRegions.to(WEST, Optional.of(true), prod)))))
        .contains("prod");
    assertThat(web.refusal(new Command.CreateKey(SOUTH.value(), empty(), empty(), prod)))
        .contains("key prod in region south-1");
    cluster.done(BOLD, new Command.CreateKey(SOUTH.value(), empty(), empty(), prod));
  }
}
