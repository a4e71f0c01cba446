package io.sealift.coordinator.decision.consequence;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.BOLD;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static io.sealift.coordinator.decision.FakeRegions.WEST;
import static java.util.Optional.empty;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.CatalogCommand;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.CommandMessage;
import io.sealift.coordinator.command.Conditions;
import io.sealift.coordinator.command.ImageVersionCommand;
import io.sealift.coordinator.command.ImageVersionCommand.VersionAction;
import io.sealift.coordinator.command.RegionCommand;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.decision.TestAccounts;
import io.sealift.coordinator.decision.TestName;
import io.sealift.coordinator.decision.TestRule;
import io.sealift.coordinator.policy.Revisions;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.CommandOutcome;
import io.sealift.coordinator.state.Image;
import io.sealift.model.KeyId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.Consequence;
import io.sealift.protocol.api.ConsequenceList;
import io.sealift.protocol.api.ImportRequest;
import io.sealift.protocol.api.Refusal;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.message.TaskMessage.KeyAction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The engine lists what a request does, and checks the conditions that the request states. */
class RequestConsequencesTest {
  private final TestName web = new TestName().checked();

  private CommandOutcome send(Command command, Conditions conditions) {
    CommandOutcome outcome =
        web.cluster.command(
            new CommandMessage(
                "c-" + web.cluster.next(), ACME, command, empty(), Optional.of(conditions)));
    web.work();
    return outcome;
  }

  private ConsequenceList dryRun(Command command) {
    int journaled = web.cluster.journal.size();
    int events = web.cluster.events.size();
    var before = web.cluster.state.entities();
    CommandOutcome outcome =
        web.cluster.command(
            new CommandMessage(
                "c-" + web.cluster.next(),
                ACME,
                command,
                empty(),
                Optional.of(Conditions.NONE.asDryRun())));
    assertThat(outcome.refusal()).isEmpty();
    before.put(outcome.key(), outcome);
    assertThat(web.cluster.state.entities()).isEqualTo(before);
    assertThat(web.cluster.journal).hasSize(journaled + 1);
    assertThat(web.cluster.events).hasSize(events);
    return outcome.consequences().orElseThrow();
  }

  /** Carries out the command with the list of its dry run, and returns that list's texts. */
  private List<String> consequences(Command command) {
    ConsequenceList shown = dryRun(command);
    CommandOutcome outcome = send(command, seen(shown));
    assertThat(outcome.refusal()).isEmpty();
    assertThat(outcome.consequences()).contains(shown);
    return shown.consequences().stream().map(Consequence::text).toList();
  }

  private static Conditions seen(ConsequenceList list) {
    return new Conditions(false, List.of(), Optional.of(list.consequencesDigest()));
  }

  private static Conditions seen(String revision) {
    return new Conditions(false, List.of(revision), empty());
  }

  private Command copyAs(String source, String name) {
    return new Command.SubmitCopy(
        web.copy(source, FakeRegions.to(SOUTH).withName(Optional.of(name))));
  }

  private void importStaging() {
    web.imported(ACME, web.request("staging", empty(), empty(), empty()));
  }

  @Test
  void aCopyUnderAnotherImagesNameSaysThatItBecomesTheLatestAndWhereTheRuleSendsIt() {
    web.imported();
    web.set(TestRule.to(NORTH, SOUTH, WEST));
    importStaging();

    assertThat(consequences(copyAs("staging", "web")))
        .containsExactly(
            "web:2 becomes the latest version in place of web:1 once the regions of its rule have"
                + " it",
            "the rule of web copies web:2 to north-1, west-1");
    assertThat(web.latest()).isEqualTo(2);
  }

  @Test
  void theAnswerToAKafkaRequestHasTheSameList() {
    web.imported();
    importStaging();
    var copy = (Command.SubmitCopy) copyAs("staging", "web");
    List<Consequence> expected = dryRun(copy).consequences();
    web.cluster.events.clear();

    web.cluster.request(ACME, copy.request());

    assertThat(expected).hasSize(1);
    assertThat(web.cluster.events.getFirst().data()).containsEntry("consequences", expected);
  }

  @Test
  void aCopyOfAVersionToAnotherRegionHasNone() {
    web.imported();

    assertThat(consequences(new Command.SubmitCopy(web.copy("web", FakeRegions.to(SOUTH)))))
        .isEmpty();
  }

  @Test
  void deletingTheOnlyCopyOfTheLatestVersionByItsRegionIsRefusedUntilTheRequestNamesThat() {
    web.imports(2);
    Command deletion = TestName.delete("web:2", Optional.of(NORTH), false);

    assertThat(web.refusal(deletion))
        .contains("only copy of the latest version web:2", "image delete web:2");
    assertThat(consequences(deletion))
        .containsExactly(
            "web:1 becomes the latest version in place of web:2",
            "web:2 loses its last copy, in north-1");
  }

  @Test
  void deletingOneCopyOfTheLatestVersionSaysWhereItStaysAndWhatHostsThereGet() {
    web.imported();
    web.copied("web", FakeRegions.to(SOUTH));
    web.imported();
    web.copied("web", FakeRegions.to(SOUTH));

    assertThat(consequences(TestName.delete("web:2", Optional.of(SOUTH), false)))
        .containsExactly(
            "south-1 loses its copy of web:2, which stays in north-1; hosts there keep it, but new"
                + " ones get web:1");
  }

  @Test
  void aDeletionThatWasShownBeforeARollbackIsRefusedWithTheCurrentList() {
    web.imports(3);
    Command deletion = TestName.delete("web:2", empty(), false);
    ConsequenceList shown = dryRun(deletion);
    web.run(VersionAction.ROLLBACK, "web:3");

    CommandOutcome outcome = send(deletion, seen(shown));

    assertThat(outcome.refusal().map(Refusal::reason)).contains(RefusalReason.CONSEQUENCES_CHANGED);
    assertThat(outcome.consequences().orElseThrow().subjects(Consequence.Kind.LATEST_CHANGES))
        .containsExactly("web");
    assertThat(web.latest()).isEqualTo(2);
  }

  @Test
  void deletingAllVersionsSaysThatTheNameAndItsRuleGo() {
    web.imported();
    web.set(TestRule.to(SOUTH));

    assertThat(consequences(TestName.delete("web", empty(), true)))
        .containsExactly(
            "web has no latest version, so hosts stop offering it",
            "web:1 loses its last copies, in north-1, south-1",
            "the replication rule of web ends");
  }

  @Test
  void aLowerRetentionAndAnUnpinNameTheVersionsThatTheRuleDeletes() {
    web.imports(3);
    web.run(VersionAction.PIN, "web:1");

    assertThat(consequences(TestRule.to(NORTH).keep(1).command()))
        .containsExactly("the rule deletes web:2 in north-1 after its grace period");
    assertThat(consequences(TestName.change(VersionAction.UNPIN, "web:1")))
        .containsExactly("the rule deletes web:1 in north-1 after its grace period");
  }

  private void southHasTwoOfThreeVersions() {
    for (int i = 0; i < 2; i++) {
      web.imported();
      web.copied("web", FakeRegions.to(SOUTH));
    }
    web.imported();
  }

  @Test
  void theWithdrawalAndTheReleaseOfAnOlderVersionNameTheRegionsThatUseIt() {
    southHasTwoOfThreeVersions();

    assertThat(consequences(TestName.change(VersionAction.WITHDRAW, "web:2")))
        .containsExactly("hosts in south-1 go back to web:1");
    assertThat(consequences(TestName.change(VersionAction.RELEASE, "web:2")))
        .containsExactly("hosts in south-1 change to web:2");
  }

  private List<String> consequencesForAdministrator(Command command) {
    Account root = TestAccounts.account(Account.FIRST_ADMINISTRATOR, AccountRole.ADMINISTRATOR);
    web.cluster.state.apply(root.key(), root);
    return web.cluster.command(root.accountId(), command).consequences().stream()
        .flatMap(list -> list.consequences().stream())
        .map(Consequence::text)
        .toList();
  }

  @Test
  void givingUpARegionsDataNamesTheOlderVersionThatItsHostsUse() {
    southHasTwoOfThreeVersions();
    web.stop(SOUTH);

    assertThat(
            consequencesForAdministrator(
                new RegionCommand.ReplaceMachine(SOUTH, 1, false, empty())))
        .contains(
            "south-1 loses its copy of acme/web:2, which stays in north-1; hosts there keep it, but"
                + " new ones get no version");
  }

  @Test
  void aConfirmationListsTheSuspendedAccessKeysAndRegionsThatItEnables() {
    web.administer(new RegionCommand.AddRegion(new RegionId("east-1"), 1));
    web.stores.backUp();
    web.stores.restore();

    assertThat(
            consequencesForAdministrator(
                new Command.ConfirmRestore(
                    List.of(), false, Optional.of(List.of("ak-acme", "region:east-1")))))
        .containsExactly(
            "access key ak-acme of account acme works again, with all rights of the account",
            "a machine can work as region east-1");
  }

  @Test
  void aRequestThatWasInFlightWhenItsAccessKeyExpiredIsRefused() {
    var key =
        new Account.StoredAccessKey("ak-ci", "sealed", true)
            .withExpiresAt(Optional.of(web.cluster.now.plusSeconds(60)));
    Account account = web.cluster.state.account(ACME).orElseThrow().withAccessKeys(List.of(key));
    web.cluster.state.apply(account.key(), account);
    Command upload =
        new Command.SubmitImport(
            web.request("web", empty(), empty(), empty()), Optional.of(key.id()));
    web.pass(Duration.ofHours(1));

    CommandOutcome outcome =
        web.cluster.command(new CommandMessage("c-1", ACME, upload, Optional.of(key.id())));

    assertThat(outcome.refusal().orElseThrow().message()).contains("has expired");
  }

  @Test
  void aDryRunInAnEmptyRegionDoesNotChangeTheNextVersionNumberAfterARestore() {
    web.imported();
    web.stop(WEST);
    web.stores.backUp();
    web.stores.restore();
    web.pass(Duration.ofMinutes(1));
    ImportRequest request = web.request("web", empty(), empty(), empty()).withRegion(WEST.value());

    assertThat(consequences(new Command.SubmitImport(request, empty())))
        .singleElement()
        .asString()
        .startsWith("web:2 becomes");
  }

  @Test
  void aNewPilotIsToldToChangeItsVersion() {
    web.imported();
    web.set(TestRule.to(SOUTH, WEST).manual());
    web.imported();

    assertThat(consequences(new TestRule("web").pilots(WEST).command()))
        .containsExactly("hosts in west-1 change to web:2");
  }

  @Test
  void unsharingANameListsTheSharesOfItsVersionsToo() {
    web.imported();
    List<String> bold = List.of(BOLD.value());
    assertThat(consequences(new ImageVersionCommand.ChangeShares("web:1", bold, List.of())))
        .containsExactly("account bold can read acme/web:1");
    web.run(new ImageVersionCommand.ChangeShares("web", bold, List.of()));

    assertThat(consequences(new ImageVersionCommand.ChangeShares("web", List.of(), bold)))
        .containsExactly(
            "account bold loses its share of acme/web:1",
            "account bold loses its share of each version of acme/web");
  }

  @Test
  void aChangeOfAKeyNamesItsImagesAndTheKnownVmDisks() {
    KeyId key = web.key(NORTH, "prod");
    Image image =
        web.imported(
            ACME,
            web.request("web", Optional.of(true), empty(), empty())
                .withKeyId(Optional.of(key.value())));
    Function<KeyAction, Command> change =
        action ->
            new Command.ChangeKey(
                key.value(),
                action,
                Optional.of(7).filter(_ -> action == KeyAction.SCHEDULE_DELETION));
    assertThat(dryRun(change.apply(KeyAction.DISABLE)).consequences().getFirst().text())
        .endsWith("Sealift knows of none, but there may be some");
    web.run(
        new CatalogCommand.AddHold(image.imageId(), new UUID(1, 1), "pve", "/vm1.qcow2", "key"));
    web.set(new TestRule("web").key(NORTH, "prod"));

    assertThat(consequences(change.apply(KeyAction.DISABLE)))
        .singleElement()
        .asString()
        .contains(
            "key prod in north-1 stops working, so nobody can read web:1",
            "the rules of web cannot copy",
            "pve:/vm1.qcow2",
            "there may be others");
    assertThat(consequences(change.apply(KeyAction.SCHEDULE_DELETION)))
        .singleElement()
        .asString()
        .contains(
            "is deleted on 2026-01-08, which destroys the only copy of web:1", "pve:/vm1.qcow2");
  }

  @Test
  void aForcedDeletionNamesTheLinkedDisksThatStop() {
    Image image = web.imported();
    web.run(
        new CatalogCommand.AddHold(image.imageId(), new UUID(1, 1), "pve", "/vm1.qcow2", "key"));

    ConsequenceList list =
        dryRun(
            new CatalogCommand.DeleteImage(
                empty(), image.imageId().value(), CatalogCommand.SnapshotRetention.DELETE, true));

    assertThat(list.subjects(Consequence.Kind.VM_DISK_STOPS))
        .singleElement()
        .asString()
        .contains("pve:/vm1.qcow2");
  }

  @Test
  void aLongListIsCutButItsDigestCoversAllOfIt() {
    List<Consequence> many =
        IntStream.range(0, 150)
            .mapToObj(i -> Consequence.of(Consequence.Kind.LAST_COPY_GOES, i, "text"))
            .toList();
    List<Consequence> other = new ArrayList<>(many);
    other.set(149, Consequence.of(Consequence.Kind.LAST_COPY_GOES, "other", "text"));

    ConsequenceList list = ConsequenceDecider.summarize(many);

    assertThat(list.consequences())
        .hasSize(101)
        .isEqualTo(ConsequenceDecider.summarize(other).consequences());
    assertThat(list.consequences().getLast().text()).isEqualTo("and 50 more");
    assertThat(list.consequencesDigest())
        .isNotEqualTo(ConsequenceDecider.summarize(other).consequencesDigest());
  }

  private void assertRefusedOnlyAfterAChange(
      Function<Revisions, String> revision, Command colleagues, Command mine) {
    Revisions revisions = new Revisions(web.cluster.state);
    String seen = revision.apply(revisions);
    assertThat(send(colleagues, seen(seen)).refusal()).isEmpty();
    String current = revision.apply(revisions);

    assertThat(send(mine, seen(seen)).refusal().map(Refusal::reason))
        .contains(RefusalReason.REVISION_CHANGED);
    assertThat(revision.apply(revisions)).isEqualTo(current);
    assertThat(send(mine, seen(current)).refusal()).isEmpty();
  }

  @Test
  void aRuleIsNotSavedOverAnUnseenOneEvenIfThereWasNoneBefore() {
    web.imported();

    assertRefusedOnlyAfterAChange(
        revisions -> revisions.ofRule(TestName.WEB),
        TestRule.to(SOUTH).manual().command(),
        TestRule.to(WEST).command());
    assertRefusedOnlyAfterAChange(
        revisions -> revisions.ofRule(TestName.WEB),
        TestRule.to(SOUTH).command(),
        new ImageVersionCommand.StopReplication("web"));
  }

  @Test
  void aNewVersionDoesNotChangeTheRevisionOfItsRule() {
    web.imported();
    web.set(TestRule.to(SOUTH));
    String seen = new Revisions(web.cluster.state).ofRule(TestName.WEB);

    web.imported();

    assertThat(send(TestRule.to(WEST).command(), seen(seen)).refusal()).isEmpty();
  }

  @Test
  void tagsAndSharesAreNotSavedOverUnseenOnes() {
    Image image = web.imported();
    Function<String, Command> tag =
        value ->
            new CatalogCommand.ChangeTags(
                CatalogCommand.ResourceType.IMAGE,
                empty(),
                List.of(image.imageId().value()),
                Map.of("team", value),
                CatalogCommand.TagRemoval.ALL,
                List.of());
    List<String> bold = List.of(BOLD.value());

    assertRefusedOnlyAfterAChange(
        _ -> Revisions.ofTags(web.image(1, NORTH)), tag.apply("pay"), tag.apply("web"));
    assertRefusedOnlyAfterAChange(
        revisions -> revisions.ofShares(TestName.WEB),
        new ImageVersionCommand.ChangeShares(image.imageId().value(), bold, List.of()),
        new ImageVersionCommand.ChangeShares("web", List.of(), bold));
  }

  @Test
  void aRevisionForARequestThatEditsNothingIsRefusedAndNotIgnored() {
    web.imported();

    CommandOutcome outcome =
        send(TestName.change(VersionAction.PIN, "web:1"), seen("0123456789abcdef"));

    assertThat(outcome.refusal().map(Refusal::field)).contains("If-Match");
    assertThat(web.version(1).pinned()).isFalse();
  }

  @Test
  void aCopyWhoseKeyWillBeDeletedDoesNotCountAsOneThatStays() {
    KeyId north = web.key(NORTH, "kn");
    KeyId south = web.key(SOUTH, "ks");
    web.imported(
        ACME,
        web.request("web", Optional.of(true), empty(), empty())
            .withKeyId(Optional.of(north.value())));
    web.copied("web", FakeRegions.to(SOUTH, Optional.of(true), Optional.of(south.value())));
    web.run(new Command.ChangeKey(south.value(), KeyAction.SCHEDULE_DELETION, Optional.of(7)));
    web.run(new Command.ChangeKey(north.value(), KeyAction.DISABLE, empty()));

    assertThat(
            dryRun(TestName.delete("web:1", Optional.of(NORTH), false))
                .subjects(Consequence.Kind.LAST_COPY_GOES))
        .containsExactly("web:1");
  }
}
