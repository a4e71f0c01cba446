package io.sealift.coordinator.policy.account;

import static io.sealift.coordinator.TestCommands.addAccessKey;
import static io.sealift.coordinator.TestCommands.submitImport;
import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.BOLD;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static io.sealift.coordinator.decision.FakeRegions.WEST;
import static io.sealift.coordinator.decision.FakeRegions.copy;
import static io.sealift.coordinator.decision.FakeRegions.to;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.AccountCommand;
import io.sealift.coordinator.command.AccountCommand.AddAccessKey;
import io.sealift.coordinator.command.AccountCommand.ChangeAccessKey;
import io.sealift.coordinator.command.AccountCommand.CreateGroup;
import io.sealift.coordinator.command.AccountCommand.DeleteGroup;
import io.sealift.coordinator.command.AccountCommand.KeyChange;
import io.sealift.coordinator.command.AccountCommand.NewKey;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.decision.TestImages;
import io.sealift.coordinator.decision.TestPolicies;
import io.sealift.coordinator.policy.CatalogPolicy;
import io.sealift.coordinator.policy.CatalogPolicy.TagInheritance;
import io.sealift.coordinator.state.AccessKeyUse;
import io.sealift.coordinator.state.AccessScope;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Account.StoredAccessKey;
import io.sealift.coordinator.state.Image;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.KeyPermission;
import io.sealift.protocol.api.Refusal;
import io.sealift.protocol.api.Refusal.Code;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the engine refuses of access keys and resource groups. */
class AccountRulesTest {
  private final FakeRegions cluster = new FakeRegions();

  @BeforeEach
  void administrator() {
    Account account =
        new Account(
            ACME,
            AccountRole.ADMINISTRATOR,
            List.of(new StoredAccessKey("ak-acme", "sealed", true)),
            cluster.now);
    cluster.state.apply(account.key(), account);
  }

  private void refused(Command command, Code code, String message) {
    Refusal refusal = cluster.command(ACME, command).refusal().orElseThrow();
    assertThat(refusal.code()).isEqualTo(code);
    assertThat(refusal.message()).isEqualTo(message);
  }

  @Test
  @Tag("gate")
  void anAccountHasAtMost250Keys() {
    for (int i = 2; i <= 250; i++) {
      cluster.done(ACME, addAccessKey(ACME, new NewKey("ak-" + i, "sealed")));
    }
    refused(
        addAccessKey(ACME, new NewKey("ak-251", "sealed")),
        Code.CONFLICT,
        "accountId: has 250 access keys already; delete one first");
  }

  private static AddAccessKey pulling(String image) {
    return new AddAccessKey(
        ACME.value(),
        new NewKey("ak-host", "sealed"),
        Optional.of(new AccessScope(KeyPermission.PULL, List.of(), List.of(image))),
        Optional.empty(),
        Optional.empty(),
        false);
  }

  @Test
  void aScopeNamesNoVersion() {
    refused(
        pulling("web:7"),
        Code.INVALID,
        "image: must be a name, because a scope covers all its versions");
  }

  @Test
  void aKeyWithAScopeDoesNotReplaceTheLastKeyOfAnAdministrator() {
    String own = cluster.state.account(ACME).orElseThrow().accessKeys().get(0).id();
    cluster.done(ACME, pulling("web"));

    refused(
        new ChangeAccessKey(ACME.value(), own, KeyChange.DISABLE),
        Code.CONFLICT,
        "accessKeyId: is the last enabled key of an administrator without a scope or an expiry");
  }

  @Test
  void aUseIsForgottenWithItsKey() {
    cluster.done(ACME, pulling("web"));
    Command use = new AccountCommand.RecordKeyUses(Map.of("ak-host", Instant.EPOCH));
    cluster.done(ACME, use);
    assertThat(AccessKeyUse.last(cluster.state, "ak-host")).contains(Instant.EPOCH);

    cluster.done(ACME, new ChangeAccessKey(ACME.value(), "ak-host", KeyChange.DELETE));
    cluster.done(ACME, use);

    assertThat(AccessKeyUse.last(cluster.state, "ak-host")).isEmpty();
  }

  @Test
  void whatIsNotThereIsNotChanged() {
    refused(
        addAccessKey(BOLD, new NewKey("ak-bold", "sealed")),
        Code.NOT_FOUND,
        "accountId: there is no such account; to see all: sealift account list");
    refused(
        new ChangeAccessKey(BOLD.value(), "ak-bold", KeyChange.DISABLE),
        Code.NOT_FOUND,
        "accountId: there is no such account; to see all: sealift account list");
    refused(new DeleteGroup("rg-none"), Code.NOT_FOUND, "resourceGroupId: there is no such group");
  }

  @Test
  void aGroupHasAFormAndIsMadeOnce() {
    refused(
        new CreateGroup("group", "web"),
        Code.INVALID,
        "resourceGroupId: must be 'rg-' and 1 to 32 lower-case letters or digits");
    refused(
        new CreateGroup("rg-web", "1"), Code.INVALID, "name: must have 2 to 128 characters, has 1");
    cluster.done(ACME, new CreateGroup("rg-web", "web"));
    refused(new CreateGroup("rg-web", "web"), Code.CONFLICT, "resourceGroupId: already exists");
  }

  @Test
  void aGroupThatHoldsAnImageStays() {
    cluster.done(ACME, new CreateGroup("rg-web", "web"));
    Image image = cluster.image(0);
    Image grouped =
        image.withAttributes(
            new Image.Attributes("web", Optional.empty(), Optional.of("rg-web"), Map.of()));
    cluster.state.apply(image.key(), grouped);

    refused(new DeleteGroup("rg-web"), Code.CONFLICT, "resourceGroupId: the group is not empty");

    cluster.state.apply(image.key(), image);
    cluster.done(ACME, new DeleteGroup("rg-web"));
  }

  @Test
  void anAccountThatHasAsManyImagesAsItMayGetsNoMoreAndOthersDo() {
    Set<RegionId> regions = Set.of(NORTH, SOUTH, WEST);
    FakeRegions small =
        new FakeRegions(
            TestPolicies.withCatalog(
                TestPolicies.defaults(regions),
                new CatalogPolicy(TagInheritance.INHERITED, 1L << 40, 1, 50, Set.of(), List.of())));
    Image image = small.image(0);
    Image theirs = small.image(BOLD, "theirs", Optional.empty(), 0);
    small.accepted(ACME, new Command.SubmitCopy(copy("t1", image, to(SOUTH))));

    assertThat(
            small.refusal(
                ACME,
                new Command.SubmitCopy(
                    copy("t2", TestImages.twin(small, image), to(WEST), to(SOUTH)))))
        .isEqualTo(
            "FORBIDDEN targets[1].region: the account has 1 images in south-1, which is its limit");
    assertThat(
            small.refusal(
                ACME, submitImport(small.importRequest("t", Optional.empty(), Optional.empty()))))
        .isEqualTo("FORBIDDEN region: the account has 1 images in north-1, which is its limit");
    small.accepted(BOLD, new Command.SubmitCopy(copy("t1", theirs, to(SOUTH))));
  }
}
