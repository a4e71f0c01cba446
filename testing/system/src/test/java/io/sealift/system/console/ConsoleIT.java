package io.sealift.system.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.sealift.system.harness.JvmCluster.NORTH;
import static io.sealift.system.harness.JvmCluster.SOUTH;
import static io.sealift.system.harness.JvmCluster.WEST;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.AriaRole;
import io.sealift.security.authority.LoginString;
import io.sealift.security.signature.AccessKey;
import io.sealift.system.cluster.ClusterClient;
import io.sealift.system.cluster.OnSharedCluster;
import io.sealift.system.cluster.SharedCluster;
import io.sealift.system.cluster.TestDisk;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** What people do with the console. */
@InBrowser
@OnSharedCluster
class ConsoleIT {
  private static final TestDisk DISK = new TestDisk(19, 4, 8);
  private static final long POLL_MILLIS = 6000;
  private static final String HOSTILE = "<img-src=x-onerror=window.hacked=1>";

  /** Actions, but not the search and the buttons that copy an ID. */
  private static final String ACTIONS = "main :is(.primary, [aria-haspopup], form:not(.search))";

  private static final Locator.GetByTextOptions EXACTLY =
      new Locator.GetByTextOptions().setExact(true);

  private final Path work;
  private final SharedCluster cluster;
  private final ClusterClient client;
  private final String imageId;

  @RegisterExtension final ConsoleUsers users;

  ConsoleIT(SharedCluster cluster, @TempDir Path work) throws Exception {
    this.cluster = cluster;
    this.work = work;
    this.client = cluster.client();
    this.users = new ConsoleUsers(cluster::endpoint);
    this.imageId = client.importImage(NORTH, "web", DISK.write(work.resolve("disk.raw")));
  }

  private ConsoleUser user() {
    return users.come();
  }

  @Test
  void aPageWithoutTlsOnAnotherMachineSendsNoSecret() {
    ConsoleUser user = user();
    // The browser sets this for an http:// address beyond loopback.
    user.page().addInitScript("Object.defineProperty(window, 'isSecureContext', { value: false })");
    List<String> methods = new CopyOnWriteArrayList<>();
    user.page().onRequest(request -> methods.add(request.method()));

    user.open("").signIn(cluster.administratorKey());

    assertThat(user.page().getByRole(AriaRole.ALERT)).containsText("has no TLS");
    assertThat(methods).containsOnly("GET");
  }

  @Test
  void whoShowsAWrongKeyIsToldSoAndWhoSignsOutIsOut() {
    ConsoleUser user = user().open("");
    AccessKey key = cluster.administratorKey();

    user.signIn(new AccessKey(key.id(), "wrong"));
    assertThat(user.page().getByRole(AriaRole.ALERT)).containsText("not accepted");
    user.page().locator("#key-id").fill(new LoginString("https://north/", key, List.of()).text());
    assertThat(user.page().locator("#key-id")).hasValue(key.id());
    assertThat(user.page().locator("#key-secret")).hasValue(key.secret());
    user.signedIn(key);
    assertThat(user.page().locator("span.who")).containsText(cluster.account());
    assertThat(user.page().context().cookies())
        .singleElement()
        .satisfies(cookie -> assertThat(cookie.httpOnly).isTrue());
    user.page().reload();
    user.page().locator("span.who").waitFor();
    try (Page tab = user.page().context().newPage()) {
      tab.navigate(user.page().url());
      assertThat(tab.locator("span.who")).containsText(cluster.account());
    }
    user.account().getByText("Sign out").click();

    assertThat(user.page().locator(".note")).containsText("signed out");
    user.page().reload();
    assertThat(user.page().locator("#key-id")).isVisible();
  }

  @Test
  void anImageHasAPageThatVerifiesCopiesAndDeletesIt() throws Exception {
    String jobId = client.submit(ClusterClient.copy(imageId, NORTH, SOUTH));
    client.awaitSucceeded(jobId);
    String copy = client.imageOf(jobId, SOUTH);
    ConsoleUser user = user().open("#/copies").signedIn(cluster.administratorKey());
    assertThat(user.row(copy).locator("[data-column=source]")).containsText(NORTH);

    user.row(copy).locator("a.name").click();
    assertThat(user.top()).containsText(copy);
    assertThat(user.page().locator(".facts")).containsText(jobId);
    assertThat(user.page().locator(".disks tbody tr")).hasCount(1);
    assertThat(user.page().locator(".disks")).containsText(client.snapshotOf(jobId, SOUTH));
    assertThat(user.page().locator("pre")).containsText("export " + copy);
    user.act(user.top(), "Verify now");
    assertThat(user.page().locator(".said")).containsText("Verified", user.inTime());
    user.page().locator(".lineage a").click();
    assertThat(user.top()).containsText(imageId);
    assertThat(user.page().locator(".lineage")).hasText("Imported");
    assertThat(user.page().locator(".copies")).containsText(copy);
    user.page().goBack();
    user.act(user.top(), "Delete");
    assertThat(user.page().locator("dialog")).containsText("Delete web:1 in south?");
    assertThat(user.page().locator("dialog")).containsText("deleted for good");
    user.examine("image-delete");
    user.confirm();

    assertThat(user.row("web")).isVisible();
    assertThat(user.page().locator("a[href*='" + copy + "']")).hasCount(0);
    user.open("#/jobs/" + jobId);
    assertThat(user.row(SOUTH)).containsText(copy);
    assertThat(user.row(SOUTH).locator("a")).hasCount(0);
    user.open("#/images/" + copy);
    assertThat(user.heading("Image not found")).isVisible();
  }

  @Test
  void anImageIsTaggedAndSharedAndWhoeverItIsSharedWithSeesIt() throws Exception {
    String shared = client.importImage(NORTH, "shared", DISK.write(work.resolve("shared.raw")));
    AccessKey other = client.createAccount("partner", "OPERATOR");
    ConsoleUser user = user().open("#/images/" + shared).signedIn(cluster.administratorKey());

    user.act(user.top(), "Edit tags");
    user.button("Add tag").click();
    user.page().getByLabel("Key of tag 1").fill("env");
    user.page().getByLabel("Value of tag 1").fill(HOSTILE);
    user.examine("image-tags");
    user.confirm();
    assertThat(user.page().locator("ul.tags")).hasText("env: " + HOSTILE);
    user.page().locator("#share-account").fill("nobody");
    user.page().locator(".sharing form button").click();
    assertThat(user.page().getByRole(AriaRole.ALERT)).containsText("there is no account nobody");
    user.page().locator("#share-account").fill("partner");
    user.page().locator(".sharing form button").click();
    user.confirm();
    assertThat(user.page().locator(".sharing li")).containsText("partner");

    ConsoleUser partner = user().open("#/copies?region=" + NORTH).signedIn(other);
    assertThat(partner.heading("No images in north")).isVisible();
    partner.page().locator(".tabs").getByText("Shared").click();
    partner.row(cluster.account() + "/shared").locator("a.name").click();
    assertThat(partner.page().locator(".rule")).hasCount(0);
    partner.page().locator("[data-copy=north] a").click();
    assertThat(partner.page().locator(".facts")).containsText("Owner");
    assertThat(partner.page().locator(".facts a")).hasCount(0);
    partner.button("Copy").click();
    partner.tick(NORTH);
    assertThat(partner.choice(WEST)).hasCount(0);
    partner.confirm();
    partner.page().locator(".said a").click();
    assertThat(partner.row(NORTH)).containsText("Available", partner.inTime());
    user.page().locator(".sharing li button").click();
    user.examine("image-share-end");
    user.confirm();
    assertThat(user.page().locator(".sharing")).containsText("Not shared");
    partner.open("#/images?owner=others");
    assertThat(partner.heading("No shared images")).isVisible();

    user.open("#/versions/shared");
    user.page().locator(".sharing select").selectOption("shared:1");
    user.page().locator("#share-account").fill("partner");
    user.page().locator(".sharing form button").click();
    user.confirm();
    assertThat(user.page().locator(".sharing li")).containsText("shared:1");
    user.examine("versions-shared");
    partner.open("#/versions/shared?account=" + cluster.account());
    partner.button("Drop share").click();
    partner.examine("share-drop");
    partner.confirm();
    assertThat(partner.heading("No shared images")).isVisible();
  }

  @Test
  void anImageUnderTheServiceKeySaysWhyItIsNotShared() throws Exception {
    String sealed =
        client.importImage(
            NORTH, "under-service-key", DISK.write(work.resolve("sealed.raw")), "--key", "service");
    ConsoleUser user = user().open("#/images/" + sealed).signedIn(cluster.administratorKey());

    assertThat(user.page().locator("#share-account")).isDisabled();
    assertThat(user.page().locator(".sharing")).containsText("key “service”");
  }

  @Test
  void aSnapshotIsCopiedWithARetentionAndBecomesAnImageAndIsDeletedAfterIt() throws Exception {
    String snapshot = client.get("/v1/images/" + imageId).at("/disks/0/snapshotId").asText();
    ConsoleUser user = user().open("#/snapshots").signedIn(cluster.administratorKey());
    assertThat(user.row(snapshot)).containsText(imageId);
    assertThat(user.row(snapshot)).containsText("No limit");
    Locator menu = user.menu(user.row(snapshot));
    assertThat(menu.locator("button.danger")).isDisabled();
    assertThat(menu.locator("button.danger")).containsText("Delete the image first");

    menu.getByText("Copy", EXACTLY).click();
    user.tick(WEST);
    user.page().locator(".options summary").click();
    user.page().locator("#copy-name").fill("disk-of-web");
    user.page().locator("#copy-days").fill("30");
    user.examine("snapshot-copy");
    user.confirm();
    user.page().locator(".said a").click();
    assertThat(user.row(WEST)).containsText("Available", user.inTime());
    user.open("#/snapshots?region=" + WEST + "&search=disk-of-web");
    Locator copy = user.page().locator("tbody");
    assertThat(copy).containsText("disk-of-web");
    assertThat(copy).containsText("Until");
    assertThat(copy.locator("[data-column=source]")).containsText(NORTH);

    user.act(copy, "Create image");
    user.page().locator("#image-name").fill("web-again");
    user.examine("snapshot-image");
    user.confirm();
    assertThat(user.page().locator("h1")).containsText("web-again");
    assertThat(user.top()).containsText("Available");
    assertThat(user.page().locator(".lineage")).hasText("From snapshots");
    String made = user.top().locator("code").textContent();
    client.delete("/v1/images/" + made, Map.of("keepSnapshots", "true"));
    user.open("#/snapshots?region=" + WEST + "&search=disk-of-web");
    user.act(copy, "Delete");
    user.examine("snapshot-delete");
    user.confirm();
    assertThat(user.heading("No snapshots")).isVisible();
  }

  @Test
  void aViewerSeesWhatThereIsAndNoActions() throws Exception {
    // A viewer's account makes no images; what the page makes of some is shown with another's.
    JsonNode images = client.get("/v1/images");
    JsonNode image = client.get("/v1/images/" + imageId);
    ConsoleUser user = user();
    user.page().route(ManyImages.REQUESTS, route -> ManyImages.answer(route, images));
    user.page().route("**/v1/images/" + imageId, route -> ManyImages.answer(route, image));
    user.open("#/copies").signedIn(client.createAccount("auditor", "VIEWER"));

    assertThat(user.row(imageId)).isVisible();
    assertThat(user.account()).containsText("viewer");
    assertThat(user.page().locator(ACTIONS)).hasCount(0);
    user.row(imageId).locator("a.name").click();
    assertThat(user.page().locator(".facts")).containsText("Size");
    assertThat(user.page().locator(ACTIONS)).hasCount(0);
    user.open("#/jobs");
    assertThat(user.heading("No jobs")).isVisible();
    assertThat(user.page().locator(".empty")).containsText("Ask an administrator");
  }

  private ConsoleUser withManyImages(ManyImages images) {
    ConsoleUser user = user();
    user.page().route(ManyImages.REQUESTS, images::answer);
    return user;
  }

  @Test
  void tenThousandImagesAreShownByThePageAndTheKeyboardKeepsItsPlace() {
    ManyImages images = new ManyImages(client.get("/v1/images/" + imageId));
    ConsoleUser user = withManyImages(images).open("#/copies").signedIn(cluster.administratorKey());
    Locator rows = user.page().locator("tbody tr");
    assertThat(user.page().locator(".pages")).containsText("1 to 50 of 10000");

    user.button("Next").press("Enter");
    assertThat(rows.first()).containsText("web-50");
    assertThat(user.button("Next")).isFocused();
    assertThat(rows).hasCount(50);
    Locator byName = user.page().locator("button.sort").first();
    byName.press("Enter");
    assertThat(rows.first()).containsText("web-0");
    byName.press("Enter");
    assertThat(rows.first()).containsText("web-9999");
    assertThat(byName).isFocused();
    user.open("#/copies?offset=9900");
    assertThat(rows.first()).containsText("web-9900");
    user.button("Next").press("Enter");

    assertThat(rows.last()).containsText("web-9999");
    assertThat(rows).hasCount(50);
    assertThat(user.button("Next")).isDisabled();
    assertThat(user.button("Next")).isFocused();
  }

  @Test
  void aHostileNameIsShownAsText() {
    String name = "<img src=x onerror=window.hacked=1>";
    ManyImages images = new ManyImages(client.get("/v1/images/" + imageId));
    images.rename(name);
    ConsoleUser user = withManyImages(images).open("#/copies").signedIn(cluster.administratorKey());

    assertThat(user.row("m-7").locator("a.name")).hasText(name + "-7:1");
    user.act(user.row("m-7"), "Copy");
    assertThat(user.page().locator("dialog h2")).containsText(name);
    assertThat(user.page().locator("main img")).hasCount(0);
    assertThat(user.page().evaluate("window.hacked === undefined")).isEqualTo(true);
  }

  @Test
  void whatIsTypedStaysWhenNewsArriveBeforeItIsSearchedFor() {
    ManyImages images = new ManyImages(client.get("/v1/images/" + imageId));
    ConsoleUser user = withManyImages(images);
    user.page().clock().install();
    user.open("#/copies").signedIn(cluster.administratorKey());
    user.row("m-0").waitFor();
    List<Route> held = new ArrayList<>();
    user.page().route(ManyImages.REQUESTS, held::add);
    user.page().waitForRequest(ManyImages.REQUESTS, () -> user.page().clock().runFor(POLL_MILLIS));
    // From here on the search waits for its moment.
    user.page().clock().pauseAt(System.currentTimeMillis() + 10 * POLL_MILLIS);
    Locator search = user.page().locator("#search");
    search.pressSequentially("we");

    images.rename("news");
    user.page().route(ManyImages.REQUESTS, images::answer);
    held.forEach(images::answer);
    assertThat(user.row("m-0")).containsText("news-0");

    assertThat(search).hasValue("we");
    user.page().clock().resume();
    user.page().waitForURL("**search=we");
    assertThat(search).hasValue("we");
  }

  @Test
  void regionAndGroupStayInTheAddressWhereverOneGoes() throws Exception {
    ObjectNode wish = ClusterClient.object().put("name", "shop");
    String group = client.post("/v1/resource-groups", wish).path("resourceGroupId").asText();
    ConsoleUser user = user().open("#/copies?region=" + NORTH).signedIn(cluster.administratorKey());
    String chosen = "region=%s&group=%s".formatted(NORTH, group);

    user.choose("group", group);
    assertThat(user.heading("No matching images")).isVisible();
    for (String way : List.of("Shared", "Versions", "Snapshots", "Jobs", "Images", "By region")) {
      user.page().getByText(way, new Page.GetByTextOptions().setExact(true)).first().click();
      assertThat(user.page().locator("a[aria-current]").getByText(way, EXACTLY)).isVisible();
      assertThat(user.page()).hasURL(Pattern.compile(".*" + chosen + ".*"));
    }
    user.page().reload();
    assertThat(user.page().locator("#group")).hasValue(group);
    user.open("#/images/" + imageId + "?" + chosen);
    user.page().getByText("← Versions of web").click();
    assertThat(user.page()).hasURL(Pattern.compile(".*#/versions/web\\?" + chosen + ".*"));
    user.open("#/images/%zz");
    assertThat(user.heading("Image not found")).isVisible();
  }

  @Test
  void whoIsNotSignedInSeesAPageThatFitsOnAnyScreen() {
    user().open("").examine("signin");
  }
}
