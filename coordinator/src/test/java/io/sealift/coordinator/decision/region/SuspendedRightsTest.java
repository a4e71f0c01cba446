package io.sealift.coordinator.decision.region;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.BOLD;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static io.sealift.coordinator.decision.FakeRegions.WEST;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.AccountCommand;
import io.sealift.coordinator.command.CatalogCommand;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.decision.TestStores;
import io.sealift.coordinator.query.RestoreStatusReader;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.EngineClaim;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.RegionKey;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.SuspendedRight;
import io.sealift.coordinator.state.Webhook;
import io.sealift.model.AccountId;
import io.sealift.model.EngineGeneration;
import io.sealift.model.KeyId;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.OperationJson;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.protocol.message.KeyState;
import io.sealift.protocol.message.TaskMessage.KeyAction;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The access keys and shares of a restored backup work only after a confirmation. */
class SuspendedRightsTest {
  private static final AccountId ADMIN = Account.FIRST_ADMINISTRATOR;

  private final FakeRegions cluster = new FakeRegions();
  private final TestStores stores = new TestStores(cluster);

  @BeforeEach
  void start() {
    for (AccountId id : List.of(ACME, BOLD)) {
      Account account =
          new Account(
              id,
              AccountRole.OPERATOR,
              List.of(new Account.StoredAccessKey("ak-" + id, "sealed", true)),
              cluster.now);
      cluster.state.apply(account.key(), account);
    }
    cluster.agents(NORTH, 4, 4);
  }

  private void share(Image image, List<String> add, List<String> remove) {
    cluster.done(
        ACME,
        new CatalogCommand.ShareImage(
            image.region().value(), image.imageId().value(), add, remove));
  }

  private List<String> enabledKeys() {
    return cluster.state.all(Account.class, Account.KIND).stream()
        .flatMap(account -> account.accessKeys().stream())
        .filter(Account.StoredAccessKey::enabled)
        .map(Account.StoredAccessKey::id)
        .toList();
  }

  @Test
  void accessKeysAndSharesWorkOnlyAfterTheConfirmation() {
    Image image = stores.imported(ACME);
    share(image, List.of("bold"), List.of());
    stores.backUp();
    stores.restore();
    List.of(NORTH, SOUTH, WEST).forEach(region -> cluster.agents(region, 4, 4));
    stores.work();
    assertThat(enabledKeys()).containsExactly("ak-new");
    assertThat(cluster.state.images().relation(BOLD, image)).isEmpty();

    cluster.done(ADMIN, TestStores.enablingAll());

    assertThat(enabledKeys()).containsExactly("ak-acme", "ak-new", "ak-bold");
    assertThat(cluster.state.images().relation(BOLD, image)).isPresent();
    assertThat(Restore.of(cluster.state)).isEmpty();
    assertThat(new RestoreStatusReader(cluster.state).read().regions())
        .as("the reports stay")
        .hasSize(3);
  }

  @Test
  void aWebhookOfTheBackupGetsMessagesOnlyOnceItIsNamed() {
    for (String id : List.of("wh-kept", "wh-excepted", "wh-removed")) {
      cluster.state.apply(
          Webhook.KIND + id,
          new Webhook(
              id,
              "https://chat.example",
              "sealed",
              List.of(),
              List.of(),
              Optional.empty(),
              Optional.empty()));
    }
    stores.backUp();
    stores.restore();
    cluster.state.apply(
        EngineClaim.KEY, new EngineClaim(EngineGeneration.NONE, "one", cluster.now));

    cluster.done(ADMIN, new Command.ConfirmRestore(List.of(), false, Optional.empty()));

    assertThat(Webhook.servedBy(cluster.state, "one")).isEmpty();
    assertThat(new RestoreStatusReader(cluster.state).read().doubtful())
        .contains("wh-kept", "wh-excepted", "wh-removed");

    cluster.done(ADMIN, new AccountCommand.RemoveWebhook("wh-removed"));
    for (int repetition = 0; repetition < 2; repetition++) {
      cluster.done(
          ADMIN,
          new Command.ConfirmRestore(
              List.of("wh-excepted"), false, Optional.of(List.of("wh-kept"))));
    }

    assertThat(Webhook.servedBy(cluster.state, "one"))
        .isEqualTo(Webhook.all(cluster.state))
        .extracting(Webhook::webhookId)
        .containsExactly("wh-kept");
    assertThat(SuspendedRight.all(cluster.state))
        .noneMatch(right -> right.name().startsWith("wh-"));
    assertThat(cluster.refusal(ADMIN, TestStores.enablingAll("wh-kept")))
        .contains("is not withdrawn");
  }

  @Test
  void anUnfinishedKeyChangeIsListedUntilTheConfirmation() {
    String key = cluster.key(ACME, SOUTH).value();
    cluster.accepted(ACME, new Command.ChangeKey(key, KeyAction.DISABLE, Optional.empty()));
    stores.backUp();

    stores.restore();

    assertThat(new RestoreStatusReader(cluster.state).read().keyChanges())
        .extracting(OperationJson::kind)
        .containsExactly(OperationJson.Kind.KEY_DISABLE);
    cluster.done(ADMIN, TestStores.enablingAll());
    assertThat(new RestoreStatusReader(cluster.state).read().keyChanges()).isEmpty();
  }

  @Test
  void theOwnerOfAKeyGetsTimeToCancelADeletionOfTheBackup() {
    KeyId id = cluster.key(ACME, NORTH);
    RegionKey doomed =
        new RegionKey(
            new KeyDescription(
                id,
                NORTH,
                Optional.of(ACME),
                KeyState.PENDING_DELETION,
                1,
                "",
                cluster.now,
                Optional.of(cluster.now),
                Optional.empty(),
                1));
    cluster.state.apply(doomed.key(), doomed);
    stores.backUp();
    stores.restore();
    cluster.agents(NORTH, 4, 4);
    stores.work();
    cluster.pass(Duration.ofDays(20));

    cluster.done(ADMIN, TestStores.enablingAll());

    KeyDescription key = cluster.key(id).orElseThrow().description();
    assertThat(key.deletionAt()).contains(cluster.now.plus(Duration.ofDays(7)));
    assertThat(key.revision()).as("the key ring follows a higher revision").isEqualTo(2);
  }

  @Test
  void exceptedRightsStayWithdrawn() {
    Image image = stores.imported(ACME);
    share(image, List.of("bold"), List.of());
    stores.backUp();
    stores.restore();

    for (int repetition = 0; repetition < 2; repetition++) {
      cluster.done(ADMIN, TestStores.enablingAll("ak-bold", image.imageId() + ":bold"));
    }
    for (String other : List.of("ak-acme", "ak-typo", "m-typo:bold", "acme/:bold", ":")) {
      assertThat(cluster.refusal(ADMIN, TestStores.enablingAll(other)))
          .contains("is not withdrawn");
    }

    assertThat(enabledKeys()).containsExactly("ak-acme", "ak-new");
    assertThat(cluster.state.images().relation(BOLD, image)).isEmpty();
    assertThat(SuspendedRight.all(cluster.state)).isEmpty();
    assertThat(Restore.awaitsComparison(cluster.state, NORTH)).isTrue();
  }

  @Test
  void rightsThatAreWithdrawnBeforeTheConfirmationStayWithdrawn() {
    Image image = stores.imported(ACME);
    share(image, List.of("bold"), List.of());
    stores.backUp();
    stores.restore();
    share(image, List.of(), List.of("bold"));
    cluster.done(
        ADMIN,
        new AccountCommand.ChangeAccessKey("bold", "ak-bold", AccountCommand.KeyChange.DISABLE));

    cluster.done(ADMIN, TestStores.enablingAll());

    assertThat(enabledKeys()).containsExactly("ak-acme", "ak-new");
    assertThat(cluster.state.images().relation(BOLD, image)).isEmpty();
  }

  @Test
  void aWrongConfirmationChangesNothing() {
    stores.backUp();
    stores.restore();

    assertThat(cluster.refusal(ACME, TestStores.enablingAll())).startsWith("FORBIDDEN");
    assertThat(cluster.refusal(ADMIN, TestStores.enablingAll("ak-typo")))
        .isEqualTo("NOT_FOUND except: no access key, share or region \"ak-typo\" is suspended");
    assertThat(enabledKeys()).containsExactly("ak-new");
  }
}
