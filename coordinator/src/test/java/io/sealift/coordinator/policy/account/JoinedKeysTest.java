package io.sealift.coordinator.policy.account;

import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.AccountCommand;
import io.sealift.coordinator.command.JoinTokenCommand;
import io.sealift.coordinator.command.RegionCommand;
import io.sealift.coordinator.decision.TestName;
import io.sealift.coordinator.decision.TestStores;
import io.sealift.coordinator.state.AccessScope;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.JoinTokens;
import io.sealift.coordinator.state.Region;
import io.sealift.model.AccountId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The access key that a join token brings. */
class JoinedKeysTest {
  private static final String OWNER = Account.FIRST_ADMINISTRATOR.value();
  private final TestName web = new TestName();

  private String token(String id, Optional<String> account) {
    return web.administer(
        new JoinTokenCommand.CreateJoinToken(
            SOUTH.value(), id, "ak-root", Optional.empty(), account));
  }

  private String use(String token, String key, String earlier) {
    return web.administer(
        new JoinTokenCommand.UseJoinToken(
            token,
            "machine",
            Optional.of(
                new JoinTokenCommand.RequestedLogin(
                    new AccountCommand.NewKey(key, "sealed"), Optional.of(earlier)))));
  }

  private void join(String key, String earlier) {
    assertThat(token(key, Optional.of(OWNER)) + use(key, key, earlier)).isEmpty();
  }

  private Account owner() {
    return web.cluster.state.account(OWNER).orElseThrow();
  }

  private void put(Account account) {
    web.cluster.state.apply(account.key(), account);
  }

  private List<String> enabled() {
    return owner().accessKeys().stream()
        .filter(key -> key.enabled() && key.scope().isPresent())
        .map(Account.StoredAccessKey::id)
        .toList();
  }

  @Test
  void eachMachineGetsOneKeyThatPullsInItsRegion() {
    join("first", "");
    assertThat(use("first", "repeated", "")).isEmpty();
    join("again", "first");
    join("second", "ak-root");

    assertThat(enabled()).containsExactly("first", "second");
    assertThat(owner().accessKey("first").orElseThrow().scope().map(AccessScope::describe))
        .contains("pull in " + SOUTH);
  }

  @Test
  void onlyTheFirstUseOfATokenWithAnAccountGivesAKey() {
    assertThat(token("none", Optional.empty()) + use("none", "first", "")).isEmpty();
    assertThat(token("container", Optional.of(OWNER))).isEmpty();
    web.administer(new JoinTokenCommand.UseJoinToken("container", "machine", Optional.empty()));
    assertThat(use("container", "second", "")).isEmpty();

    assertThat(enabled()).isEmpty();
  }

  @Test
  void aRemovalEndsARotatedKeyForGoodAndLeavesOtherKeys() {
    join("first", "");
    for (String id : List.of("rotated", "host")) {
      web.administer(
          new AccountCommand.AddAccessKey(
              OWNER,
              new AccountCommand.NewKey(id, "sealed"),
              owner().accessKey("first").orElseThrow().scope(),
              Optional.empty(),
              Optional.empty(),
              false));
    }
    web.administer(
        new AccountCommand.ChangeAccessKey(
            OWNER, "first", AccountCommand.KeyChange.DISABLE, Optional.of("rotated")));
    web.administer(new RegionCommand.RemoveRegion(SOUTH.value(), false));
    web.administer(new RegionCommand.AddRegion(SOUTH, 1));
    join("later", "rotated");

    assertThat(enabled()).containsExactly("host", "later");
  }

  private void replace() {
    web.cluster.pass(Duration.ofMinutes(5));
    assertThat(web.administer(new RegionCommand.ReplaceMachine(SOUTH, 1, true, Optional.empty())))
        .isEmpty();
  }

  @Test
  void eachReplacementEndsTheKeysAndCertificatesEvenIfNoAgentHasStarted() {
    for (String key : List.of("first", "thief")) {
      join(key, "");
      String certified = Region.of(web.cluster.state, SOUTH).orElseThrow().principal();
      replace();
      assertThat(Region.of(web.cluster.state, SOUTH).orElseThrow().principal())
          .isNotEqualTo(certified);
      assertThat(enabled()).isEmpty();
    }
  }

  @Test
  void afterARestoreTheDefaultGivesNoMoreThanTheSiteHas() {
    JoinedMachineAccessKeys keys = new JoinedMachineAccessKeys(web.cluster.state, SOUTH);
    AccountId caller = new AccountId("another");
    replace();
    assertThat(keys.defaultAccount(caller)).isEmpty();

    join("first", "");
    web.cluster.state.apply(JoinTokens.KIND + SOUTH, null);

    assertThat(keys.defaultAccount(caller)).contains(Account.FIRST_ADMINISTRATOR);
  }

  @Test
  void theLastChoiceIsTheDefaultAlsoAfterAReplacement() {
    JoinedMachineAccessKeys keys = new JoinedMachineAccessKeys(web.cluster.state, SOUTH);
    AccountId caller = new AccountId("another");
    assertThat(keys.defaultAccount(caller)).contains(caller);
    token("first", Optional.of(OWNER));
    assertThat(keys.defaultAccount(caller)).contains(Account.FIRST_ADMINISTRATOR);
    token("second", Optional.empty());
    replace();
    assertThat(keys.defaultAccount(caller)).isEmpty();
  }

  @Test
  void aRemovalEndsAKeyThatARestoreHasSuspended() {
    join("first", "");
    web.stores.backUp();
    web.stores.restore();
    assertThat(web.administer(new RegionCommand.RemoveRegion(SOUTH.value(), true))).isEmpty();
    assertThat(web.administer(TestStores.enablingAll())).isEmpty();

    assertThat(enabled()).isEmpty();
  }

  @Test
  void theKeyExpiresWithThatOfTheAdministrator() {
    token("first", Optional.of(OWNER));
    Optional<Instant> end = Optional.of(web.cluster.now.plus(Duration.ofDays(1)));
    put(owner().withAccessKeys(List.of(owner().accessKeys().get(0).withExpiresAt(end))));
    use("first", "first", "");

    assertThat(owner().accessKey("first").orElseThrow().expiresAt()).isEqualTo(end);
  }

  @Test
  void aDisabledOrFullAccountIsRefusedAndTheTokenStays() {
    assertThat(token("first", Optional.of("shops"))).contains("no such account");
    List<Account.StoredAccessKey> keys =
        IntStream.range(0, 1000)
            .mapToObj(i -> new Account.StoredAccessKey("ak-" + i, "sealed", true))
            .toList();
    Account shops = owner().withAccountId(new AccountId("shops")).withAccessKeys(keys);
    put(shops);
    token("first", Optional.of("shops"));
    assertThat(use("first", "first", "")).contains("1000 access keys");
    put(shops.withAccessKeys(List.of()));
    assertThat(use("first", "first", "")).contains("is disabled");
    put(shops.withAccessKeys(keys.subList(0, 999)));
    assertThat(use("first", "first", "")).isEmpty();
    assertThat(web.cluster.state.accessKeys().ownerOf("first")).contains(shops.accountId());
  }

  @ParameterizedTest
  @ValueSource(strings = {"restore replace", "replace restore", "restore replace restore replace"})
  void theChoiceSurvivesRecoveriesInAnyOrderButNoTokenDoes(String steps) {
    replace();
    join("first", "");
    for (String step : steps.split(" ", -1)) {
      if (step.equals("replace")) {
        replace();
      } else {
        web.stores.backUp();
        web.stores.restore();
        assertThat(web.administer(TestStores.enablingAll())).isEmpty();
      }
    }

    assertThat(
            new JoinedMachineAccessKeys(web.cluster.state, SOUTH)
                .defaultAccount(new AccountId("another")))
        .contains(Account.FIRST_ADMINISTRATOR);
    assertThat(use("first", "again", "")).contains("unknown");
  }
}
