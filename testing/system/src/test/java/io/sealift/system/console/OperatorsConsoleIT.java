package io.sealift.system.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.sealift.system.harness.JvmCluster.NORTH;
import static io.sealift.system.harness.JvmCluster.SOUTH;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.AriaRole;
import io.sealift.client.ClientSettings;
import io.sealift.security.signature.AccessKey;
import io.sealift.system.cluster.ClusterClient;
import io.sealift.system.cluster.TestDisk;
import io.sealift.system.harness.JvmCluster;
import io.sealift.system.harness.Role;
import io.sealift.system.process.Shell;
import io.sealift.system.process.Terminal;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** What those who keep a cluster do with the console: keys, regions, accounts. */
@InBrowser
class OperatorsConsoleIT {
  private static final String HOSTILE = "<b>key</b><img src=x onerror=window.hacked=1>";

  private final JvmCluster cluster;
  private final ClusterClient client;
  private final Path disk;

  @RegisterExtension final ConsoleUsers users;

  OperatorsConsoleIT(@TempDir Path work) throws Exception {
    this.cluster = JvmCluster.open(work.resolve("cluster"));
    this.client = cluster.client();
    this.users = new ConsoleUsers(cluster::endpoint);
    this.disk = new TestDisk(23, 2, 2).write(work.resolve("disk.raw"));
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  private ConsoleUser administrator(String view) {
    return users.come().open(view).signedIn(cluster.administratorKey());
  }

  private static Locator accessKey(ConsoleUser user, String id) {
    return user.page().locator("tr:has([data-access-key='" + id + "'])");
  }

  @Test
  void aKeyIsMadeDisabledAndEnabled() throws Exception {
    ConsoleUser user = administrator("#/keys?region=" + SOUTH);

    user.button("Create key").click();
    assertThat(user.page().locator("#key-region")).hasValue(SOUTH);
    user.page().locator("#key-name").fill("prod");
    user.page().locator("#key-description").fill(HOSTILE);
    user.examine("key-create");
    user.confirm();
    Locator row = user.page().locator("tbody", new Page.LocatorOptions().setHasText(HOSTILE));
    assertThat(row).containsText("Enabled");
    assertThat(row.locator(".name")).hasText("prod");
    assertThat(user.page().evaluate("window.hacked === undefined")).isEqualTo(true);
    String keyId = requireNonNull(row.getAttribute("data-id"));
    user.act(user.row(keyId), "Disable");
    user.confirm();

    assertThat(user.row(keyId)).containsText("Disabled");
    assertThat(client.get("/v1/keys/" + keyId).path("state").asText()).isEqualTo("DISABLED");
    user.act(user.row(keyId), "Enable");
    user.confirm();
    assertThat(user.row(keyId)).containsText("Enabled");
    user.act(user.row(keyId), "Rotate");
    assertThat(user.row(keyId).locator("[data-column=version]")).hasText("2");
  }

  @Test
  void whoDisablesOrDeletesAKeyFirstSeesTheImagesThatNeedIt() throws Exception {
    String keyId = client.createKey(NORTH);
    String imageId = client.importImage(NORTH, "sealed", disk, "--key", keyId);
    ConsoleUser user = administrator("#/keys");

    user.act(user.row(keyId), "Disable");
    assertThat(user.page().locator("dialog .effects")).containsText("sealed:1");
    user.examine("key-disable");
    user.page().locator("dialog footer button").first().click();
    assertThat(user.row(keyId)).containsText("Enabled");
    user.act(user.row(keyId), "Schedule deletion");
    assertThat(user.page().locator("dialog .effects")).containsText("sealed:1");
    user.examine("key-delete");
    user.page().locator("#key-days").fill("7");
    user.confirm();

    assertThat(user.row(keyId)).containsText("Deletion scheduled");
    assertThat(client.get("/v1/keys/" + keyId).path("state").asText())
        .isEqualTo("PENDING_DELETION");
    user.act(user.row(keyId), "Cancel deletion");
    user.confirm();
    assertThat(user.row(keyId)).containsText("Enabled");
    user.act(user.row(keyId), "Show images");
    user.examine("key-usage");
    user.page().locator("dialog .usage a").click();
    assertThat(user.top()).containsText(imageId);
  }

  @Test
  void theOverviewNamesAComingLossAndACancelledDeletionLeavesADisabledKeyDisabled()
      throws Exception {
    String keyId = client.createKey(NORTH);
    client.importImage(NORTH, "doomed", disk, "--key", keyId);
    client.awaitOperation(client.post("/v1/keys/" + keyId + "/disable", ClusterClient.object()));
    client.awaitOperation(
        client.post(
            "/v1/keys/" + keyId + "/schedule-deletion", ClusterClient.object().put("days", 7)));
    ConsoleUser user = administrator("#/");

    var problem = user.page().locator(".statement a").getByText("doomed:1 is due to be lost on");
    assertThat(problem).isVisible();
    user.examine("coming-loss");
    problem.click();
    user.act(user.row(keyId), "Cancel deletion");

    assertThat(user.row(keyId)).containsText("Disabled");
  }

  @Test
  void aKeyIsNotDeletedBeforeItIsKnownWhatHangsOnIt() throws Exception {
    String keyId = client.createKey(NORTH);
    ConsoleUser user = administrator("#/keys");
    user.page().route("**/schedule-deletion?*", Route::abort);

    user.act(user.row(keyId), "Schedule deletion");
    assertThat(user.page().locator("dialog")).containsText("The server does not answer");
    assertThat(user.page().locator("dialog button.primary")).isDisabled();
    user.page().unroute("**/schedule-deletion?*");
    user.page().keyboard().press("Escape");
    user.act(user.row(keyId), "Schedule deletion");

    assertThat(user.page().locator("dialog .effects")).containsText("Sealift knows of none");
    assertThat(user.page().locator("dialog button.primary")).isEnabled();
  }

  @Test
  void aSnapshotThatIsKeptHangsOnItsKeyForAsLongAsItIsMeantToBeKept() throws Exception {
    String keyId = client.createKey(NORTH);
    String imageId = client.importImage(NORTH, "kept", disk, "--key", keyId);
    String snapshotId = client.get("/v1/images/" + imageId).at("/disks/0/snapshotId").asText();
    client.delete("/v1/images/" + imageId, Map.of("keepSnapshots", "true"));
    ConsoleUser user = administrator("#/keys");

    user.act(user.row(keyId), "Show images");
    assertThat(user.page().locator("dialog .usage")).containsText(snapshotId);
    user.page().locator("dialog .usage a").click();
    user.act(user.row(snapshotId), "Change retention");
    user.page().locator("#retention-days").fill("30");
    user.examine("snapshot-retention");
    user.confirm();

    assertThat(user.row(snapshotId)).containsText("Until ");

    client.awaitOperation(client.post("/v1/keys/%s/disable".formatted(keyId)));
    user.page().reload();
    user.act(user.row(snapshotId), "Delete");
    user.confirm();
    assertThat(user.row(snapshotId)).hasCount(0);
  }

  @Test
  void anImageShowsTheCommandThatExportsIt() throws Exception {
    String imageId = client.importImage(NORTH, "plain", disk);
    ConsoleUser user = administrator("#/images/" + imageId);

    user.page().locator(".export summary").click();

    assertThat(user.page().locator(".export")).containsText("sealift image export " + imageId);
  }

  @Test
  void aRegionWhoseAgentHasGoneSaysSo() throws Exception {
    ConsoleUser user = administrator("#/regions");
    assertThat(user.row(SOUTH)).containsText("Online");
    assertThat(user.row(SOUTH)).containsText("free");

    cluster.stop(Role.agent(SOUTH));
    try {
      assertThat(user.page().locator("main")).containsText("south is offline", user.inTime());
      user.page().reload();
      assertThat(user.page().locator(".trouble")).hasAttribute("title", "Needs attention: south");
      user.examine("region-gone");
    } finally {
      cluster.start(Role.agent(SOUTH));
    }

    assertThat(user.row(SOUTH)).containsText("Online", user.inTime());
  }

  @Test
  void anAccountIsMadeAndItsKeyEndsItsSessionWhenDisabled() {
    ConsoleUser user = administrator("#/accounts");
    user.button("Create account").click();
    user.page().locator("#account-id").fill("builder");
    user.confirm();
    assertThat(user.page().locator("dialog")).containsText("shown only now");
    user.examine("account-secret");
    AccessKey key =
        new AccessKey(
            user.page().locator("#made-id").inputValue(),
            user.page().locator("#made-secret").inputValue());
    user.button("I saved it").click();
    ConsoleUser builder = users.come().open("").signedIn(key);
    assertThat(builder.account()).containsText("operator");
    assertThat(builder.page().locator("nav").getByText("Accounts")).hasCount(0);

    user.act(accessKey(user, key.id()), "Disable");
    user.examine("account-disable");
    user.confirm();
    assertThat(accessKey(user, key.id())).containsText("Disabled");

    builder.open("#/jobs");
    assertThat(builder.page().locator("#key-id")).isVisible();
    builder.signIn(key);
    assertThat(builder.page().getByRole(AriaRole.ALERT)).containsText("not accepted");
    user.act(accessKey(user, key.id()), "Remove");
    user.confirm();
    assertThat(accessKey(user, key.id())).hasCount(0);
  }

  @Test
  void theFirstPageOfANewAccountShowsACommandThatWorksAsTyped(@TempDir Path work) throws Exception {
    Path qcow2 = work.resolve("disk.qcow2");
    Shell.run("qemu-img", "convert", "-O", "qcow2", disk.toString(), qcow2.toString());
    AccessKey key = client.createAccount("newcomer", "OPERATOR");
    ConsoleUser user = users.come().open("").signedIn(key);
    assertThat(user.heading("No images yet")).isVisible();
    assertThat(user.button("Import disk")).isVisible();
    user.examine("images-empty");

    String command = requireNonNull(user.page().locator(".empty pre").textContent());
    assertThat(command).isEqualTo("sealift image import disk.qcow2 --region " + NORTH);
    Map<String, String> environment =
        Map.of(
            ClientSettings.ENDPOINT, cluster.endpoint().toString(),
            ClientSettings.ACCESS_KEY_ID, key.id(),
            ClientSettings.ACCESS_KEY_SECRET, key.secret());
    String typed = command.replace("sealift ", "").replace("disk.qcow2", qcow2.toString());
    new Terminal(work, environment).here(typed.split(" "));

    user.open("#/images");
    assertThat(user.row("disk")).containsText("Available", user.inTime());
  }

  @Test
  void aDoubleClickMakesOneAccessKeyWithItsScope() throws Exception {
    client.createAccount("hasty", "OPERATOR");
    ConsoleUser user = administrator("#/accounts");

    user.row("hasty").getByText("New access key").click();
    user.page().locator("#key-images").fill("web, db");
    user.choose("key-region", NORTH);
    user.choose("key-days", "90");
    user.examine("access-key-create");
    assertThat(user.page().locator("dialog .effects")).containsText("which expires on");
    user.button("Create access key").dblclick();
    AccessKey key =
        new AccessKey(
            user.page().locator("#made-id").inputValue(),
            user.page().locator("#made-secret").inputValue());

    user.button("I saved it").click();
    assertThat(user.page().locator("tr:has-text('hasty') [data-access-key]")).hasCount(2);
    assertThat(client.get("/v1/accounts").findValues("accessKeyId").size())
        .isEqualTo(user.page().locator("[data-access-key]").count());
    assertThat(accessKey(user, key.id())).containsText("pull web, db in " + NORTH);

    ConsoleUser host = users.come().open("").signedIn(key);
    assertThat(host.heading("No images yet")).isVisible();
    assertThat(host.button("Import disk")).hasCount(0);
    assertThat(host.page().getByRole(AriaRole.LINK).getByText("Jobs")).hasCount(0);
  }

  @Test
  void aCopyKeyNamesTwoRegions() {
    client.createAccount("copier", "OPERATOR");
    ConsoleUser user = administrator("#/accounts");

    user.row("copier").getByText("New access key").click();
    user.choose("key-allow", "COPY");
    user.choose("key-region", SOUTH);
    user.choose("key-source", NORTH);
    user.examine("access-key-copy");
    user.button("Create access key").click();
    String id = user.page().locator("#made-id").inputValue();
    user.button("I saved it").click();

    assertThat(accessKey(user, id)).containsText("copy in %s, %s".formatted(NORTH, SOUTH));
  }

  @Test
  void aPageThatNobodyTouchesAsksForNothingUntilSomebodyDoes() {
    ConsoleUser user = users.come();
    user.page().clock().install();
    user.open("#/regions").signedIn(cluster.administratorKey());
    user.row(NORTH).waitFor();
    List<String> asked = new ArrayList<>();

    user.page().clock().fastForward("10:01");
    assertThat(user.page().locator(".resting")).containsText("Move the pointer");
    user.page().onRequest(request -> asked.add(request.url()));
    user.page().clock().runFor(60_000);
    assertThat(asked).isEmpty();
    user.page().waitForRequest("**/v1/regions", () -> user.page().keyboard().press("Shift"));

    assertThat(user.page().locator(".resting")).hasCount(0);
  }

  @Test
  void whoIsNotSignedOutIsToldSoAndAPageThatFoundNoServerTriesAgain() {
    ConsoleUser user = administrator("");
    user.page().route("**/v1/sessions/current", Route::abort);
    user.account().getByText("Sign out").click();
    assertThat(user.page().getByRole(AriaRole.ALERT)).containsText("still signed in");
    user.page().reload();
    assertThat(user.page().getByRole(AriaRole.ALERT)).containsText("does not answer");
    user.page().unroute("**/v1/sessions/current");

    user.account().getByText("Sign out").click();

    assertThat(user.page().locator(".note")).containsText("You signed out");
  }

  @Test
  void theLastKeyThatCanAdministerStaysAndThePageSaysWhy() {
    ConsoleUser user = administrator("#/accounts");
    String id = cluster.administratorKey().id();

    user.act(accessKey(user, id), "Disable");

    assertThat(user.page().getByRole(AriaRole.ALERT)).isVisible();
    assertThat(user.page().locator("dialog button.primary")).isDisabled();
    assertThat(accessKey(user, id)).containsText("Enabled");
  }

  @Test
  void theAuditLogTellsWhoDidWhatWithWhichKey() throws Exception {
    String keyId = client.createKey(NORTH);
    ConsoleUser user = administrator("#/audit");
    user.page().locator("#search").fill(keyId);

    Locator row = user.page().locator("tbody tr").first();
    assertThat(row).containsText(keyId);
    assertThat(row).containsText("Create a key");
    assertThat(row).containsText("Accepted");
    user.page().locator("#outcome").selectOption("DENIED");
    assertThat(user.heading("No records found")).isVisible();
    user.page().locator("#search").fill("");

    AccessKey onlooker = client.createAccount("curious", "VIEWER");
    ConsoleUser curious = users.come().open("#/audit").signedIn(onlooker);
    assertThat(curious.heading("Page not found")).isVisible();
  }

  @Test
  void aViewerSeesKeysAndRegionsAndNoActions() throws Exception {
    client.importImage(NORTH, "under-the-service-key", disk, "--key", "service");
    ConsoleUser user =
        users
            .come()
            .open("#/keys?region=" + NORTH)
            .signedIn(client.createAccount("onlooker", "VIEWER"));

    // Other tests may have made keys here.
    assertThat(user.page().getByText("key “service”")).isVisible();
    assertThat(user.button("Create key")).hasCount(0);
    Locator menu = user.menu(user.page().locator("tbody").first());
    assertThat(menu.getByRole(AriaRole.MENUITEM)).hasText("Show images");
    user.open("#/regions");
    assertThat(user.row(NORTH)).containsText("Online");
    user.open("#/accounts");
    assertThat(user.heading("Page not found")).isVisible();
  }

  @Test
  void anAdministratorSetsAQuotaAndCancelsTheJobOfAnotherAccount() throws Exception {
    AccessKey key = client.createAccount("greedy", "OPERATOR");
    ClusterClient greedy =
        new ClusterClient(new ClientSettings(cluster.endpoint(), key, Optional.empty()));
    ObjectNode request =
        ClusterClient.object().put("requestToken", "huge").put("region", SOUTH).put("name", "huge");
    request
        .putArray("disks")
        .addObject()
        .put("sizeBytes", 1L << 40)
        .put("digest", ClusterClient.ANY_DIGEST);
    String jobId = greedy.post("/v1/imports", request).path("jobId").asText();

    ConsoleUser user = administrator("#/regions/" + SOUTH);
    user.button("Set quota").click();
    user.page().locator("#quota-account").fill("greedy");
    user.page().locator("#quota-size").fill("2");
    user.examine("quota");
    user.confirm();
    user.act(user.row("greedy/" + SOUTH), "Jobs");
    assertThat(greedy.get("/v1/usage").at("/usage/0/quotaBytes").asLong()).isEqualTo(2L << 30);

    user.row(jobId).locator("a.name").click();

    user.examine("job-foreign");
    user.button("Cancel copy").click();
    user.confirm();
    assertThat(user.top()).containsText("Cancelled");

    user.open("#/regions/" + SOUTH);
    user.act(user.row("greedy/" + SOUTH), "Set quota");
    user.page().locator("#quota-size").fill("");
    user.confirm();
    assertThat(user.row("greedy/" + SOUTH)).hasCount(0);
  }

  @Test
  void sixtyMinutesAreRoundedToAnHour() throws Exception {
    String script = "import('/console/format.js').then((format) => format.duration(7190))";
    assertThat(administrator("#/keys").page().evaluate(script)).isEqualTo("2\u00a0h");
  }
}
