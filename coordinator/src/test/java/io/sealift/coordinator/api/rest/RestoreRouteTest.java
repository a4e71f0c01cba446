package io.sealift.coordinator.api.rest;

import static io.sealift.coordinator.api.FakeJournal.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.coordinator.api.ApiFixture;
import io.sealift.coordinator.api.FakeEngine;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.state.AccessScope;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.SuspendedRight;
import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.KeyPermission;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How an administrator sees and confirms a restore. */
final class RestoreRouteTest {
  private ApiFixture api;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    api = new ApiFixture(directory);
  }

  @AfterEach
  void stop() {
    api.close();
  }

  private JsonNode restore() throws Exception {
    return api.get(ApiFixture.ADMIN_KEY, "/v1/restore").json();
  }

  @Test
  void withoutARestoreNothingIsOpen() throws Exception {
    assertThat(restore())
        .hasToString(
            "{\"confirmed\":true,\"regions\":[],\"accessKeys\":[],\"shares\":[],\"suspendedRegions\":[],\"rules\":[],\"keyChanges\":[],\"recovered\":[],\"doubtful\":[],\"returned\":[],\"keyDeletions\":[],\"webhooks\":[]}");
  }

  @Test
  void aRestoreShowsItsRegionsAndSuspendedKeys() throws Exception {
    api.cluster.put(new Restore(NOW, List.of(new RegionId("east")), false, 0, Optional.empty()));
    api.cluster.put(new SuspendedRight.AccessKey(new AccountId("alice"), "ak-old"));

    JsonNode restore = restore();

    assertThat(restore.path("confirmed").asBoolean(true)).isFalse();
    assertThat(
            restore
                .path("regions")
                .valueStream()
                .filter(region -> region.path("compared").asBoolean()))
        .extracting(region -> region.path("region").asText())
        .containsExactly("east");
    assertThat(restore.path("accessKeys"))
        .hasToString(
            "[{\"accessKeyId\":\"ak-old\",\"accountId\":\"alice\",\"role\":\"OPERATOR\"}]");
  }

  @Test
  void aSuspendedKeyShowsItsScopeExpiryAndDescription() throws Exception {
    AccountId hosts = new AccountId("hosts");
    AccessScope pull = new AccessScope(KeyPermission.PULL, List.of(), List.of("web"));
    var key =
        new Account.StoredAccessKey(
            "ak-host", "sealed", false, Optional.of(pull), Optional.of(NOW), Optional.of("pve1"));
    api.cluster.put(new Account(hosts, AccountRole.ADMINISTRATOR, List.of(key), NOW));
    api.cluster.put(new SuspendedRight.AccessKey(hosts, key.id()));

    JsonNode shown = restore().at("/accessKeys/0");

    assertThat(shown.at("/scope/allow").asText()).isEqualTo("PULL");
    assertThat(shown.path("expiresAt").asText()).isEqualTo(NOW.toString());
    assertThat(shown.path("description").asText()).isEqualTo("pve1");
  }

  @Test
  void theConfirmationIsHandedToTheEngineWithItsExceptions() throws Exception {
    api.engine.decides((account, command) -> FakeEngine.accepted(NOW.toString()));

    int status =
        api.send(ApiFixture.ADMIN_KEY, "POST", "/v1/restore/confirm", "{\"except\":[\"ak-old\"]}")
            .status();

    assertThat(status).isEqualTo(200);
    assertThat(api.engine.sent())
        .extracting(FakeEngine.Sent::command)
        .containsExactly(new Command.ConfirmRestore(List.of("ak-old")));
  }
}
