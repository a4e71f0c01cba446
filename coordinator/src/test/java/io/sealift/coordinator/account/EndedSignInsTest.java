package io.sealift.coordinator.account;

import static io.sealift.coordinator.api.ApiFixture.ALICE_KEY;
import static io.sealift.coordinator.api.FakeJournal.ALICE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.api.ApiFixture;
import io.sealift.coordinator.api.ApiFixture.Reply;
import io.sealift.coordinator.api.DecidingEngine;
import io.sealift.coordinator.api.WithApi;
import io.sealift.coordinator.command.AccountCommand;
import io.sealift.coordinator.command.AccountCommand.KeyChange;
import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.state.Account;
import io.sealift.model.AccountId;
import io.sealift.security.signature.BearerToken;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Enabling an access key again revives nothing that its disabling has ended. */
final class EndedSignInsTest extends WithApi {
  private static final String PAGE_SECRET = "x-sealift-console";

  private DecidingEngine engine;

  @BeforeEach
  void anEngine() {
    engine = new DecidingEngine(api.replica);
  }

  private void disableAndEnable() {
    AccountId administrator =
        api.replica.read(
            state -> state.accessKeys().ownerOf(ApiFixture.ADMIN_KEY.id()).orElseThrow());
    for (KeyChange change : List.of(KeyChange.DISABLE, KeyChange.ENABLE)) {
      var command = new AccountCommand.ChangeAccessKey(ALICE.value(), ALICE_KEY.id(), change);
      assertThat(engine.decide(administrator, command).refusal()).isEmpty();
    }
  }

  private Reply signIn(String body) throws Exception {
    return api.sendRaw(
        "POST",
        "/v1/sessions",
        body.getBytes(UTF_8),
        Map.of(
            PAGE_SECRET, "1", "sec-fetch-site", "same-origin", "content-type", "application/json"));
  }

  private Map<String, String> session() throws Exception {
    Reply reply =
        signIn(
            "{\"accessKeyId\":\"%s\",\"accessKeySecret\":\"%s\"}"
                .formatted(ALICE_KEY.id(), ALICE_KEY.secret()));
    String cookie = Objects.requireNonNull(reply.headers().get("set-cookie")).getFirst();
    return Map.of(
        "cookie",
        cookie.substring(0, cookie.indexOf(';')),
        PAGE_SECRET,
        reply.json().path("pageSecret").asText());
  }

  private String link() throws Exception {
    return "{\"linkToken\":%s}"
        .formatted(api.post("/v1/sign-in-links", "").json().path("linkToken"));
  }

  private Map<String, String> issuedToken() throws Exception {
    return Map.of(
        "authorization", "Bearer " + api.post("/v1/tokens", "").json().path("token").asText());
  }

  private Map<String, String> selfMadeToken(Duration validity) {
    return Map.of(
        "authorization", "Bearer " + BearerToken.of(ALICE_KEY, api.now.plus(validity)).text());
  }

  private int status(Map<String, String> headers) throws Exception {
    return api.sendRaw("GET", "/v1/images", new byte[0], headers).status();
  }

  @Test
  void onlyANewSessionWorks() throws Exception {
    for (int round = 0; round < 2; round++) {
      Map<String, String> old = session();
      assertThat(status(old)).isEqualTo(200);

      disableAndEnable();

      assertThat(status(old)).isEqualTo(401);
      assertThat(status(session())).isEqualTo(200);
    }
  }

  @Test
  void aSessionStaysEndedAfterARestoresSuspension() throws Exception {
    Map<String, String> old = session();
    Account alice = api.replica.read(state -> state.account(ALICE).orElseThrow());
    api.cluster.put(alice.withKeyEnabled(ALICE_KEY.id(), false));

    api.replica.visit(state -> new BatchChanges(state, api.now).put(alice));

    assertThat(status(old)).isEqualTo(401);
    assertThat(status(selfMadeToken(Duration.ofMinutes(15)))).isEqualTo(200);
  }

  @Test
  void onlyANewLinkWorks() throws Exception {
    String old = link();

    disableAndEnable();

    assertThat(signIn(old).status()).isEqualTo(401);
    assertThat(signIn(link()).status()).isEqualTo(200);
  }

  @Test
  void onlyANewlyIssuedTokenWorks() throws Exception {
    Map<String, String> old = issuedToken();

    disableAndEnable();

    assertThat(status(old)).isEqualTo(401);
    assertThat(status(issuedToken())).isEqualTo(200);
  }

  @Test
  void aSelfMadeTokenWorksOnlyIfItCannotBeFromBeforeTheDisabling() throws Exception {
    Map<String, String> old = selfMadeToken(Duration.ofHours(1));

    disableAndEnable();
    api.now = api.now.plusSeconds(5);

    assertThat(status(old)).isEqualTo(401);
    assertThat(status(selfMadeToken(Duration.ofHours(1)))).isEqualTo(200);
  }
}
