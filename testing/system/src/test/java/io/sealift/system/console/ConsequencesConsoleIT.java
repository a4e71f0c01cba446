package io.sealift.system.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.sealift.system.harness.JvmCluster.NORTH;
import static io.sealift.system.harness.JvmCluster.SOUTH;
import static io.sealift.system.harness.JvmCluster.WEST;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.options.AriaRole;
import io.sealift.client.ClientSettings;
import io.sealift.runtime.json.StrictJson;
import io.sealift.security.signature.AccessKey;
import io.sealift.system.cluster.ClusterClient;
import io.sealift.system.cluster.TestDisk;
import io.sealift.system.harness.JvmCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * The console shows the coordinator's consequences, and overwrites no change that its user has not
 * seen. The class has its own cluster, because it changes a region.
 */
@InBrowser
class ConsequencesConsoleIT {
  private final Path work;
  private final JvmCluster cluster;
  private final ClusterClient client;
  private int disks;

  @RegisterExtension final ConsoleUsers users;

  ConsequencesConsoleIT(@TempDir Path work) throws Exception {
    this.work = work;
    this.cluster = JvmCluster.open(work.resolve("cluster"));
    this.client = cluster.client();
    this.users = new ConsoleUsers(cluster::endpoint);
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  private Path newDisk() throws IOException {
    return new TestDisk(++disks, 1, 1).write(work.resolve(disks + ".raw"));
  }

  private String importVersion(String name, String... options) throws IOException {
    return client.importImage(NORTH, name, newDisk(), options);
  }

  private ConsoleUser at(String view) {
    return users.come().open(view).signedIn(cluster.administratorKey());
  }

  private static Locator dialog(ConsoleUser user) {
    return user.page().locator("dialog");
  }

  private static Locator outcome(ConsoleUser user) {
    return user.page().locator(".outcome");
  }

  /** Waits until the dialog has the dry run of its present input. */
  private static void awaitDryRun(ConsoleUser user) {
    assertThat(dialog(user).locator("button.primary")).isEnabled();
  }

  /** Waits until the page has loaded its data again behind the dialog. */
  private static void awaitBehindDialog(ConsoleUser user, String selector, String text) {
    assertThat(user.page().locator(selector)).containsText(text, user.inTime());
  }

  private JsonNode name(String name) {
    return client.get("/v1/names", Map.of("name", name)).at("/names/0");
  }

  private void post(String path, String json) throws Exception {
    client.post(path, StrictJson.mapper().readTree(json.replace('\'', '"')));
  }

  private void replicate(String name, String region, boolean isManual) throws Exception {
    post(
        "/v1/names/replicate",
        "{'name':'%s','targets':[{'region':'%s'},{'region':'%s'}],'manual':%s}"
            .formatted(name, NORTH, region, isManual));
  }

  @Test
  void aCopyUnderTheNameOfAnotherImageNamesTheNewLatestVersionAndTheRulesRegions()
      throws Exception {
    importVersion("shop");
    replicate("shop", WEST, false);
    ConsoleUser user = at("#/images/" + importVersion("experiment"));

    user.button("Copy").click();
    user.tick(SOUTH);
    user.page().locator(".options summary").click();
    user.page().fill("#copy-name", "shop");
    assertThat(dialog(user)).containsText("shop:2 becomes the latest version in place of shop:1");
    assertThat(dialog(user)).containsText("the rule of shop copies shop:2 to north, west");
    user.examine("consequences-copy");

    // Its release would change the list once more.
    importVersion("shop", "--wait");
    user.confirm();

    assertThat(dialog(user)).containsText("the consequences have changed");
    assertThat(dialog(user)).containsText("shop:3 becomes the latest version");
    assertThat(name("shop").path("versionCount").asInt()).isEqualTo(2);
    user.confirm();
    assertThat(outcome(user)).containsText("shop:3 becomes the latest version");
  }

  @Test
  void aSharedImageIsNotCopiedOverTheReceiversOwnImageWithTheDefaults() throws Exception {
    String shared = importVersion("base");
    AccessKey key = client.createAccount("receiver", "OPERATOR");
    ClusterClient receiver =
        new ClusterClient(new ClientSettings(cluster.endpoint(), key, Optional.empty()));
    receiver.importImage(NORTH, "base", newDisk());
    post("/v1/shares", "{'image':'base','addAccounts':['receiver']}");
    ConsoleUser user = users.come().open("#/images/" + shared).signedIn(key);

    user.button("Copy").click();
    user.tick(NORTH);

    assertThat(user.choice(NORTH).locator("[data-tone=bad]")).containsText("name");
    assertThat(user.button("Copy to north")).isDisabled();
    user.examine("consequences-shared");
    user.page().locator(".options summary").click();
    user.page().fill("#copy-name", "base");
    assertThat(dialog(user)).containsText("base:2 becomes the latest version in place of base:1");
  }

  @Test
  void deletingTheOnlyCopyOfTheLatestVersionInARegionSaysWhatHostsGet() throws Exception {
    importVersion("mail");
    String latest = importVersion("mail");
    ConsoleUser user = at("#/copies");

    user.act(user.row(latest), "Delete");
    assertThat(dialog(user)).containsText("mail:1 becomes the latest version in place of mail:2");
    assertThat(dialog(user)).containsText("mail:2 loses its last copy, in north");
    user.examine("consequences-delete");
    user.confirm();

    assertThat(outcome(user)).containsText("mail:1 becomes the latest version");
    assertThat(user.row(latest)).hasCount(0);
  }

  @Test
  void aDeleteDialogThatWasOpenDuringARollbackDeletesNothingUntilItIsConfirmedAgain()
      throws Exception {
    importVersion("wiki");
    importVersion("wiki");
    ConsoleUser user = at("#/versions/wiki");
    user.act(user.row("wiki:1"), "Delete");
    awaitDryRun(user);

    post("/v1/versions/rollback", "{'image':'wiki:2'}");
    awaitBehindDialog(user, ".heading", "Latest: wiki:1");
    user.confirm();

    assertThat(dialog(user)).containsText("the consequences have changed");
    assertThat(dialog(user)).containsText("wiki has no latest version");
    assertThat(name("wiki").path("latest").asInt()).isEqualTo(1);
    user.confirm();
    assertThat(user.row("wiki:1")).hasCount(0);
  }

  @Test
  void anOlderRuleDialogKeepsAColleaguesManualReleaseAndRegion() throws Exception {
    importVersion("crm");
    replicate("crm", SOUTH, false);
    ConsoleUser user = at("#/versions/crm");
    user.button("Change rule").click();
    user.page().fill("#rule-keep", "7");
    user.choice(SOUTH).locator("input").first().uncheck();
    awaitDryRun(user);

    post(
        "/v1/names/replicate",
        "{'name':'crm','manual':true,'add':[{'region':'%s'}]}".formatted(WEST));
    awaitBehindDialog(user, ".rule", "Manual");
    user.confirm();

    assertThat(dialog(user)).containsText("Release: Manual (was Automatic)");
    assertThat(user.page().locator("#rule-keep")).hasValue("7");
    assertThat(name("crm").path("rule").has("keep")).isFalse();
    user.examine("consequences-rule");
    user.confirm();
    assertThat(user.page().locator(".said")).containsText("saved");
    JsonNode rule = name("crm").path("rule");
    assertThat(rule.path("keep").asInt()).isEqualTo(7);
    assertThat(rule.path("manual").asBoolean()).isTrue();
    assertThat(rule.path("regions").findValuesAsText("region")).containsExactly(NORTH, WEST);
  }

  @Test
  void anOlderTagsDialogKeepsAColleaguesTags() throws Exception {
    String path = "/v1/images/" + importVersion("tagged");
    post(path + "/tags", "{'tags':{'env':'test','old':'yes'}}");
    ConsoleUser user = at(path.replace("/v1", "#"));
    user.act(user.top(), "Edit tags");
    user.page().getByLabel("Value of tag 1").fill("prod");
    awaitDryRun(user);

    post(path + "/tags", "{'tags':{'env':'test','team':'pay'}}");
    awaitBehindDialog(user, "ul.tags", "team: pay");
    user.confirm();

    assertThat(dialog(user)).containsText("team: pay (was none)");
    user.confirm();
    assertThat(user.page().locator("ul.tags li")).hasText(new String[] {"env: prod", "team: pay"});
  }

  @Test
  void anOlderRegionDialogKeepsAColleaguesHub() throws Exception {
    ConsoleUser user = at("#/regions/" + WEST);
    user.button("Change hub and limits").click();
    user.page().fill("#links-rate", "200");
    awaitDryRun(user);

    post("/v1/region-settings", "{'regions':['%s'],'change':{'via':'%s'}}".formatted(WEST, NORTH));
    awaitBehindDialog(user, "[data-id=links]", "north (hub)");
    user.confirm();

    assertThat(dialog(user)).containsText("Hub: north (was none)");
    user.examine("consequences-region");
    user.confirm();
    assertThat(user.row("links")).containsText("200");
    assertThat(user.row("links")).containsText("north (hub)");
    post("/v1/region-settings", "{'regions':['%s'],'change':{'via':'none'}}".formatted(WEST));
  }

  @Test
  void sharingAsksFirstAndShowsAColleaguesShare() throws Exception {
    client.createAccount("first", "OPERATOR");
    client.createAccount("second", "OPERATOR");
    ConsoleUser user = at("#/images/" + importVersion("common"));
    user.page().fill("#share-account", "first");
    user.button("Share").click();
    assertThat(dialog(user)).containsText("account first can read");

    post("/v1/shares", "{'image':'common','addAccounts':['second']}");
    user.confirm();

    assertThat(dialog(user)).containsText("second: All versions");
    user.confirm();
    assertThat(outcome(user)).containsText("account first can read");
  }

  @Test
  void anOlderAccountDialogShowsAColleaguesChangeOfAnAccessKey() throws Exception {
    AccessKey key = client.createAccount("leaver", "OPERATOR");
    ConsoleUser user = at("#/accounts");
    user.button("New access key for leaver").click();
    awaitDryRun(user);

    client.post("/v1/accounts/leaver/keys/%s/disable".formatted(key.id()));
    user.confirm();

    assertThat(dialog(user)).containsText(key.id() + ": Disabled");
    user.confirm();
    user.button("I saved it").click();
    user.act(user.page().locator("tr:has([data-access-key='" + key.id() + "'])"), "Enable");
    assertThat(dialog(user)).containsText("works again, with all rights of the account");
  }

  @Test
  void theDialogsOfAKeyNameTheKnownVmDisksAndSayThatThereMayBeOthers() throws Exception {
    String keyId = client.createKey(NORTH);
    post(
        "/v1/images/%s/holds".formatted(importVersion("guest")),
        "{'diskId':'%s','host':'kvm1','path':'/vms/vm1.qcow2','keyId':'%s'}"
            .formatted(UUID.randomUUID(), keyId));
    ConsoleUser user = at("#/keys");

    user.act(user.row(keyId), "Disable");
    assertThat(dialog(user)).containsText("/vms/vm1.qcow2, and there may be others");
    user.button("Cancel").click();
    user.act(user.row(keyId), "Schedule deletion");
    assertThat(dialog(user).locator("[data-effect=KEY_GOES]"))
        .containsText("/vms/vm1.qcow2, and there may be others");
    user.examine("consequences-key");
    user.confirm();

    assertThat(outcome(user)).containsText("never open again");
  }

  @Test
  void aVersionThatAStoppedRuleLeavesUnreleasedCanBeReleased() throws Exception {
    importVersion("pos");
    replicate("pos", SOUTH, true);
    importVersion("pos");
    ConsoleUser user = at("#/versions/pos");
    assertThat(user.row("pos:2")).containsText("Ready to release", user.inTime());

    user.act(user.top(), "Stop rule");
    assertThat(dialog(user)).containsText("pos:2 stays unreleased");
    user.confirm();
    assertThat(user.row("pos:2")).containsText("Not released");
    assertThat(user.top()).containsText("Latest: pos:1");
    assertThat(user.menu(user.row("pos:2"))).containsText("Release");
    user.page().keyboard().press("Escape");
    user.examine("consequences-stopped");
    outcome(user).getByRole(AriaRole.BUTTON).getByText("Release").click();
    assertThat(dialog(user)).containsText("pos:2 becomes the latest version in place of pos:1");
    user.confirm();

    assertThat(user.top()).containsText("Latest: pos:2");
  }
}
