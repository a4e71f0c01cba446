package io.sealift.system.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.sealift.system.harness.JvmCluster.NORTH;
import static io.sealift.system.harness.JvmCluster.SOUTH;
import static io.sealift.system.harness.JvmCluster.WEST;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.microsoft.playwright.Keyboard;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import io.sealift.security.signature.AccessKey;
import io.sealift.system.cluster.ClusterClient;
import io.sealift.system.cluster.TestDisk;
import io.sealift.system.harness.JvmCluster;
import io.sealift.system.harness.Role;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The procedure of the guide: an image is copied, watched, and stopped. */
@InBrowser
class CopyConsoleIT {
  private static final TestDisk DISK = new TestDisk(29, 4, 8);
  private static final long SLOW = 1 << 20;

  /** For what is cancelled, so that it does not end before. */
  private static final long CRAWLING = SLOW / 8;

  private static final String HOSTILE = "<img-src=x-onerror=window.hacked=1>";

  private final Path work;
  private final JvmCluster cluster;
  private final ClusterClient client;
  private final String imageId;
  private int copies;

  @RegisterExtension final ConsoleUsers users;

  CopyConsoleIT(@TempDir Path work) throws Exception {
    this.work = work;
    this.cluster = JvmCluster.open(work.resolve("cluster"));
    this.client = cluster.client();
    this.users = new ConsoleUsers(cluster::endpoint);
    this.imageId = client.importImage(NORTH, "web", DISK.write(work.resolve("disk.raw")));
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  private ConsoleUser user() {
    return users.come();
  }

  private String submitSlow(String... regions) throws Exception {
    return submit(ClusterClient.copy(imageId, NORTH, regions).put("maxBytesPerSecond", CRAWLING));
  }

  /** Gives the copies a new name, because a region has each version only once. */
  private String submit(ObjectNode request) throws Exception {
    String name = "copy-" + ++copies;
    request.withArray("targets").forEach(target -> ((ObjectNode) target).put("name", name));
    return client.submit(request);
  }

  @Test
  void anImageIsCopiedToTwoRegionsUnderACustomerKeyUntilBothAreAvailable() throws Exception {
    String keyId = client.createKey(SOUTH);
    ConsoleUser user = user().open("#/images?region=" + NORTH).signedIn(cluster.administratorKey());

    user.act(user.row("web"), "Copy");
    assertThat(user.page().locator("#copy-name")).hasAttribute("placeholder", "web");
    assertThat(user.choice(NORTH)).containsText("already here");
    user.tick(SOUTH, WEST);
    user.choose("target-south", keyId);
    user.page().locator(".options summary").click();
    user.page().locator("#copy-name").fill("web-copy");
    user.page().locator("#copy-description").fill("made " + HOSTILE);
    user.button("Add tag").click();
    user.page().getByLabel("Key of tag 1").fill(HOSTILE);
    user.page().getByLabel("Value of tag 1").fill("value");
    user.examine("copy-encrypt");
    assertThat(user.choice(SOUTH)).containsText("MiB");
    assertThat(user.choice(WEST)).containsText("MiB");
    user.button("Copy to 2 regions").click();

    assertThat(user.page().locator(".said")).containsText("Copy started. Show job");
    user.page().locator(".said a").click();
    for (String region : List.of(SOUTH, WEST)) {
      assertThat(user.row(region)).containsText("Available", user.inTime());
      Locator past = user.page().locator("[data-past='" + region + "']");
      assertThat(past.locator(".states")).containsText("Available");
    }
    assertThat(user.page().locator(".steps")).containsText("Reading from the source");
    user.open("#/copies?region=" + SOUTH);
    Locator copy = user.page().locator("tbody", new Page.LocatorOptions().setHasText("web-copy"));
    assertThat(copy).containsText("Available");
    assertThat(copy).containsText(keyId);
    copy.locator("a.name").click();
    assertThat(user.page().locator("ul.tags")).containsText(HOSTILE);
    assertThat(user.page().evaluate("window.hacked === undefined")).isEqualTo(true);
    assertThat(user.page().url()).contains("region=south");
  }

  @Test
  void whatIsWrongWithOneTargetStandsBesideItAndMustBeMendedFirst() throws Exception {
    String keyId = client.createKey(SOUTH);
    ConsoleUser user = user().open("#/images/" + imageId).signedIn(cluster.administratorKey());
    user.button("Copy").click();
    user.tick(SOUTH);
    user.choose("target-south", keyId);
    client.awaitOperation(client.post("/v1/keys/" + keyId + "/disable", ClusterClient.object()));

    user.tick(WEST);

    assertThat(user.choice(SOUTH)).containsText("The key is not enabled");
    assertThat(user.choice(WEST)).containsText("MiB");
    assertThat(user.button("Copy to 2 regions")).isDisabled();
    user.examine("copy-problem");
    client.awaitOperation(client.post("/v1/keys/" + keyId + "/enable", ClusterClient.object()));
    assertThat(user.button("Copy to 2 regions")).isEnabled();
  }

  @Test
  void aCopyIsCancelledWhileItIsCreating() throws Exception {
    String jobId = submitSlow(WEST);
    client.awaitState(jobId, WEST, "CREATING");
    ConsoleUser user = user().open("#/copies?region=" + WEST).signedIn(cluster.administratorKey());
    String copy = client.get("/v1/jobs/" + jobId).path("targets").path(0).path("imageId").asText();

    assertThat(user.row(copy)).containsText("Creating");
    user.act(user.row(copy), "Cancel copy");
    assertThat(user.page().locator("dialog")).containsText("Unfinished copies are deleted");
    assertThat(user.page().locator("dialog")).containsText("Keep copying");
    user.examine("copy-cancel");
    user.confirm();

    assertThat(user.page().locator(".said")).containsText("Cancelling the copy");
    client.awaitState(jobId, WEST, "CANCELLED");
    user.page().locator(".said a").click();
    assertThat(user.row(WEST)).containsText("Cancelled", user.inTime());
    assertThat(user.row(WEST)).containsText(copy);
    assertThat(user.row(WEST).locator("a")).hasCount(0);
  }

  @Test
  void anImageOfTwoDisksShowsEachAndWhoCancelsItOnItsPageSeesTheJob() throws Exception {
    String data = client.importImage(NORTH, "data", DISK.write(work.resolve("data.raw")));
    ObjectNode wish = ClusterClient.object().put("requestToken", "two").put("region", NORTH);
    for (String image : List.of(imageId, data)) {
      wish.withArray("snapshotIds")
          .add(client.get("/v1/images/" + image).at("/disks/0/snapshotId"));
    }
    String both = client.post("/v1/images", wish.put("name", "both")).path("imageId").asText();
    String jobId =
        client.submit(ClusterClient.copy(both, NORTH, WEST).put("maxBytesPerSecond", CRAWLING));
    client.awaitState(jobId, WEST, "CREATING");
    ConsoleUser user = user().open("#/jobs/" + jobId).signedIn(cluster.administratorKey());

    assertThat(user.row(WEST).locator(".disks progress")).hasCount(2);
    assertThat(user.row(WEST).locator(".disks")).containsText("Disk 2");
    user.open("#/images/" + client.imageOf(jobId, WEST));
    user.button("Cancel copy").click();
    user.confirm();

    assertThat(user.top()).containsText(jobId);
    assertThat(user.row(WEST)).containsText("Cancelled", user.inTime());
  }

  @Test
  void aJobIsPausedAndResumedAndItsLineComesBackWhenTheCoordinatorDoes() throws Exception {
    String jobId = submitSlow(SOUTH);
    ConsoleUser user = user().open("#/jobs/" + jobId).signedIn(cluster.administratorKey());
    assertThat(user.row(SOUTH)).containsText("Creating", user.inTime());
    assertThat(user.page().locator(".chart .uplot")).isVisible();
    Locator past = user.page().locator("[data-past='" + SOUTH + "']");
    assertThat(past.locator(".states li").first()).containsText("Waiting");
    assertThat(past.locator(".states li").last()).containsText("Creating");

    user.button("Rate and priority").click();
    user.page().locator("#limit-rate").fill("0.5");
    user.page().locator("#limit-priority").fill("7");
    user.confirm();
    assertThat(user.top()).containsText("512 KiB/s", user.inTime());
    user.button("Pause").click();
    assertThat(user.row(SOUTH)).containsText("Paused", user.inTime());
    user.button("Resume").click();
    assertThat(user.row(SOUTH)).containsText("Creating", user.inTime());
    cluster.stop(Role.COORDINATOR);
    assertThat(user.page().locator(".line")).containsText("Connection lost", user.inTime());
    cluster.start(Role.COORDINATOR);
    assertThat(user.page().locator(".line")).containsText("Live", user.inTime());
    user.button("Cancel copy").click();
    user.confirm();
    assertThat(user.row(SOUTH)).containsText("Cancelled", user.inTime());
  }

  @Test
  void aFailedTargetSaysWhyAndIsTriedAgain() throws Exception {
    String keyId = client.createKey(WEST);
    String jobId =
        submit(
            ClusterClient.withEncrypted(ClusterClient.copy(imageId, NORTH), WEST, keyId)
                .put("maxBytesPerSecond", SLOW));
    client.awaitOperation(client.post("/v1/keys/" + keyId + "/disable", ClusterClient.object()));
    ConsoleUser user = user().open("#/jobs/" + jobId).signedIn(cluster.administratorKey());
    assertThat(user.row(WEST)).containsText("Failed", user.inTime());
    assertThat(user.row(WEST)).containsText("Enable the key, then retry this target.");
    client.awaitOperation(client.post("/v1/keys/" + keyId + "/enable", ClusterClient.object()));

    user.button("Retry west").click();

    assertThat(user.row(WEST)).containsText("Available", user.inTime());
    assertThat(user.row(WEST)).containsText("Attempt 2");
  }

  @Test
  void aCopyWhoseSourceIsAwaySaysSoAndGoesOnWhenItIsBack() throws Exception {
    cluster.stop(Role.agent(NORTH));
    String jobId = submit(ClusterClient.copy(imageId, NORTH, WEST));
    ConsoleUser user = user().open("#/jobs/" + jobId).signedIn(cluster.administratorKey());
    assertThat(user.row(WEST)).containsText("can reach an agent of the source", user.inTime());
    user.examine("job-waiting");

    cluster.start(Role.agent(NORTH));

    assertThat(user.row(WEST)).containsText("Available", user.inTime());
    assertThat(user.row(WEST)).not().containsText("can reach an agent of the source");
  }

  @Test
  void oneOfTwoTargetsIsCancelledAndTheOtherGoesOn() throws Exception {
    String jobId = submitSlow(SOUTH, WEST);
    ConsoleUser user = user().open("#/jobs/" + jobId).signedIn(cluster.administratorKey());
    assertThat(user.row(SOUTH)).containsText("Creating", user.inTime());

    user.act(user.row(SOUTH), "Cancel");
    user.confirm();

    assertThat(user.row(SOUTH)).containsText("Cancelled", user.inTime());
    assertThat(user.row(SOUTH).locator("[aria-haspopup]")).hasCount(0);
    user.act(user.row(WEST), "Pause");
    assertThat(user.row(WEST)).containsText("Paused", user.inTime());
    client.post("/v1/jobs/" + jobId + "/cancel", ClusterClient.object());
  }

  @Test
  void oneOfTwoTargetsFailsAndIsTriedAgainAlone() throws Exception {
    String keyId = client.createKey(WEST);
    String jobId =
        submit(
            ClusterClient.withEncrypted(ClusterClient.copy(imageId, NORTH, SOUTH), WEST, keyId)
                .put("maxBytesPerSecond", SLOW));
    client.awaitOperation(client.post("/v1/keys/" + keyId + "/disable", ClusterClient.object()));
    ConsoleUser user = user().open("#/jobs/" + jobId).signedIn(cluster.administratorKey());
    assertThat(user.row(WEST))
        .containsText("Enable the key, then retry this target.", user.inTime());
    client.awaitOperation(client.post("/v1/keys/" + keyId + "/enable", ClusterClient.object()));

    user.act(user.row(WEST), "Retry");

    assertThat(user.row(WEST)).containsText("Attempt 2", user.inTime());
    assertThat(user.row(SOUTH)).not().containsText("Attempt");
    for (String region : List.of(SOUTH, WEST)) {
      assertThat(user.row(region)).containsText("Available", user.inTime());
    }
  }

  @Test
  void aRuleCopiesEachVersionAndARollbackMakesTheEarlierOneTheLatest() throws Exception {
    String keyId = client.createKey(SOUTH);
    client.importImage(NORTH, "app", new TestDisk(1, 1, 2).write(work.resolve("app-1.raw")));
    ConsoleUser user = user().open("#/images").signedIn(cluster.administratorKey());
    user.row("app").locator("a.name").click();
    Locator dialog = user.page().locator("dialog");

    user.button("Set rule").click();
    user.tick(SOUTH);
    user.choose("rule-key-south", keyId);
    user.choose("rule-manual", "manual");
    user.choose("rule-transfer", "full");
    assertThat(dialog).containsText("Copies app:1 to south.");
    user.confirm();
    Locator south = user.page().locator("[data-copy=south]");
    assertThat(south).containsText("sent", user.inTime());
    assertThat(south).containsText(keyId);
    assertThat(user.page().locator("main")).containsText("Full copy");
    client.importImage(NORTH, "app", new TestDisk(2, 1, 2).write(work.resolve("app-2.raw")));
    assertThat(user.row("app:2")).containsText("Ready to release", user.inTime());
    user.button("Release").click();
    user.confirm();
    assertThat(user.top()).containsText("Latest: app:2");

    user.button("Roll back").click();
    assertThat(dialog).containsText("app:1 becomes the latest");
    user.examine("rollback");
    user.confirm();
    assertThat(user.row("app:2")).containsText("Withdrawn");
    assertThat(client.get("/v1/lookup", Map.of("image", "app")).at("/image/version").asInt())
        .isEqualTo(1);

    client.awaitOperation(client.post("/v1/keys/" + keyId + "/disable", ClusterClient.object()));
    user.button("Change rule").click();
    user.page().locator("#rule-keep").fill("1");
    assertThat(dialog).containsText("Deletes nothing now.");
    user.confirm();
    user.act(user.row("app:1"), "Pin");
    assertThat(user.row("app:1")).containsText("Pinned");
    user.act(user.row("app:1"), "Unpin");
    user.act(user.row("app:2"), "Delete");
    user.confirm();
    assertThat(user.row("app:2")).hasCount(0);
    user.act(user.top(), "Stop rule");
    user.confirm();
    assertThat(user.page().locator(".rule")).containsText("No rule");
    user.act(user.top(), "Delete all versions");
    user.confirm();
    assertThat(user.page().locator(".said")).containsText("app is deleted");
  }

  @Test
  void aKeyboardIsEnough() {
    ConsoleUser user = user().open("");
    Keyboard keyboard = user.page().keyboard();
    AccessKey key = cluster.administratorKey();
    user.tabTo("#key-id");
    keyboard.type(key.id());
    user.tabTo("#key-secret");
    keyboard.type(key.secret());
    keyboard.press("Enter");
    user.tabTo("nav a[href='#/images']");
    keyboard.press("Enter");
    user.row("web").waitFor();

    String menu = "[data-id=web] [aria-haspopup]";
    user.tabTo(menu);
    keyboard.press("Enter");
    assertThat(user.page().locator("[role=menuitem]").first()).isFocused();
    keyboard.press("Enter");
    user.choice(SOUTH).waitFor();
    keyboard.press("Escape");
    assertThat(user.page().locator("dialog")).hasCount(0);
    assertThat(user.page().locator(menu)).isFocused();

    keyboard.press("Enter");
    assertThat(user.page().locator("[role=menuitem]").first()).isFocused();
    keyboard.press("Enter");
    user.choice(SOUTH).waitFor();
    user.tabTo("[data-target=south] input");
    keyboard.press("Space");
    user.tabTo("dialog summary");
    keyboard.press("Enter");
    user.tabTo("#copy-name");
    keyboard.press("Control+A");
    keyboard.type("by-keyboard");
    assertThat(user.button("Copy to south")).isEnabled();
    keyboard.press("Enter");
    user.page().locator(".said a").waitFor();
    user.tabTo(".said a");
    keyboard.press("Enter");
    assertThat(user.row(SOUTH)).containsText("Available", user.inTime());
  }

  @Test
  void onlyTheLongNameOfAJobIsCutAndFreeSpaceIsThatOfOneRegion() throws Exception {
    String name = "long-".repeat(20) + "name";
    client.importImage(NORTH, name, new TestDisk(3, 1, 2).write(work.resolve("long.raw")));
    ConsoleUser user = user().open("").signedIn(cluster.administratorKey()).open("#/jobs");
    Locator parts = user.page().locator("a.name span[title^=long-]");

    assertThat(parts.last()).hasText(":1 → north");
    assertThat(parts.evaluateAll("(all) => all.map((it) => it.scrollWidth > it.clientWidth)"))
        .isEqualTo(List.of(true, false));
    user.examine("jobs-long");
    assertThat(user.open("#/overview").row(NORTH)).containsText("free");
    user.examine("overview-long");
  }

  @Test
  void aPilotUsesAVersionUntilItsRollback() throws Exception {
    client.importImage(NORTH, "till", new TestDisk(1, 1, 2).write(work.resolve("till-1.raw")));
    ConsoleUser user = user().open("#/images").signedIn(cluster.administratorKey());
    user.row("till").locator("a.name").click();
    Locator dialog = user.page().locator("dialog");

    user.button("Set rule").click();
    user.tick(SOUTH);
    user.page().getByLabel("south is a pilot").check();
    user.page().locator("#rule-test").fill("4");
    assertThat(dialog).containsText("Copies till:1 to south.");
    user.examine("pilot-rule");
    user.confirm();
    client.importImage(NORTH, "till", new TestDisk(2, 1, 2).write(work.resolve("till-2.raw")));
    assertThat(user.row("till:2")).containsText("At the pilots", user.inTime());
    assertThat(user.page().locator("main")).containsText("no host of this account follows");
    user.examine("pilot");
    user.page().evaluate("location.hash = '#/overview'");
    assertThat(
            user.page()
                .locator(".tile[data-id=south] li", new Page.LocatorOptions().setHasText("till:2")))
        .containsText("In use as a pilot");
    user.page().goBack();

    user.button("Roll back").click();
    assertThat(dialog).containsText("hosts in south change to till:1");
    user.confirm();
    assertThat(user.row("till:2")).containsText("Withdrawn");
  }
}
