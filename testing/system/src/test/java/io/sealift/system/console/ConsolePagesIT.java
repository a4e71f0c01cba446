package io.sealift.system.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.options.BoundingBox;
import io.sealift.system.cluster.OnSharedCluster;
import io.sealift.system.cluster.SharedCluster;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** All pages, with examples of much that happens in a cluster. */
@InBrowser
@OnSharedCluster
class ConsolePagesIT {
  private static final String EXAMPLES = "/console/examples.js";
  private static final String WEB = "m-4hbn88qc6qi1ctsnam5u";
  private static final String RUNNING = "j-fah29t0k3mvq7c1s8e4d";
  private static final int ONE_LINE = 60;

  /** The pages by the names of their pictures. */
  private static final Map<String, String> PAGES =
      new TreeMap<>(
          Map.ofEntries(
              Map.entry("overview", "#/overview"),
              Map.entry("images", "#/images"),
              Map.entry("images-thirty", "#/images?thirty"),
              Map.entry("versions", "#/versions/web-frontend"),
              Map.entry("versions-thirty", "#/versions/web-frontend?thirty"),
              Map.entry("copies", "#/copies"),
              Map.entry("images-shared", "#/images?owner=others"),
              Map.entry("image", "#/images/" + WEB),
              Map.entry("image-damaged", "#/images/m-7dq2v5k8c1x4n6s9t3ga"),
              Map.entry("jobs", "#/jobs"),
              Map.entry("job", "#/jobs/" + RUNNING),
              Map.entry("job-failed", "#/jobs/j-0f5k2m8t4q6s1c3e7d9a"),
              Map.entry("snapshots", "#/snapshots"),
              Map.entry("keys", "#/keys"),
              Map.entry("regions", "#/regions?thirty"),
              Map.entry("region", "#/regions/ap-osaka"),
              Map.entry("accounts", "#/accounts"),
              Map.entry("audit", "#/audit"),
              Map.entry("design", "#/design"),
              Map.entry("nowhere", "#/nothing")));

  @RegisterExtension final ConsoleUsers users;

  ConsolePagesIT(SharedCluster cluster) {
    this.users = new ConsoleUsers(cluster::endpoint);
  }

  private ConsoleUser user() throws Exception {
    ConsoleUser user = users.come();
    try (InputStream examples = ConsolePagesIT.class.getResourceAsStream(EXAMPLES)) {
      assertThat(examples).isNotNull();
      user.page().addInitScript(new String(examples.readAllBytes(), UTF_8));
    }
    return user;
  }

  private ConsoleUser at(String view) throws Exception {
    return see(user(), view);
  }

  /** Opens a page and waits for its data. */
  private static ConsoleUser see(ConsoleUser user, String view) {
    user.open(view);
    user.page().locator("main :is(tbody, .empty, .card, .tile)").first().waitFor();
    return user;
  }

  private static BoundingBox box(Locator element) {
    return requireNonNull(element.boundingBox(), element.toString());
  }

  private static double bottom(Locator element) {
    BoundingBox box = box(element);
    return box.y + box.height;
  }

  @Test
  void everyPageKeepsItsLayoutAndIsAccessibleInLightAndDark() throws Exception {
    ConsoleUser user = user();

    PAGES.forEach((name, view) -> see(user, view).examine(name));
  }

  @Test
  void fiveCopiesWithAKeyEachFitOnALaptopWithOneLineForEachCheck() throws Exception {
    ConsoleUser user = at("#/images/" + WEB);
    user.button("Copy").click();
    user.tick("ap-osaka", "ap-singapore", "eu-dublin", "eu-zurich", "us-virginia");

    Locator go = user.button("Copy to 5 regions");
    assertThat(go).isEnabled();
    assertThat(user.choice("ap-osaka"))
        .containsText("About 819 MiB of 12.4 GiB to send · about 1 min");
    assertThat(user.choice("eu-zurich")).containsText("No agent is connected");
    assertThat(bottom(go)).isLessThan(ConsoleUser.HEIGHT);
    for (Locator choice : user.page().locator("[data-target]").all()) {
      assertThat(box(choice).height).isLessThan(ONE_LINE);
    }
    user.examine("copy");
    go.click();

    assertThat(user.page().locator(".said")).containsText("Copy started");
    assertThat(user.page().evaluate("sent[0].targets.length")).isEqualTo(5);
  }

  @Test
  void thirtyRegionsShareOneColumnThatNamesTheUnfinishedOnes() throws Exception {
    ConsoleUser user = at("#/images?thirty");

    Locator newest = user.row("web-frontend").locator("tr").first();
    assertThat(newest).containsText("25 of 30 regions");
    assertThat(newest).containsText("eu-dublin Creating 71 %");
    assertThat(box(newest).height).isLessThan(ONE_LINE);
  }

  @Test
  void thirtyRegionsHaveARowEachAndThoseOfflineAreFirst() throws Exception {
    ConsoleUser user = at("#/regions?thirty");
    assertThat(user.page().locator("tbody")).hasCount(30);
    assertThat(user.page().locator("tbody").first()).containsText("4 behind");
    user.row("eu-zurich").locator("a").click();
    user.row("images/pos").locator("a").click();
    assertThat(user.button("Roll back")).isVisible();
    assertThat(user.button("Use this image")).hasCount(0);
  }

  @Test
  void theJobsOfAVersionShareARowThatLeadsToItsSites() throws Exception {
    ConsoleUser user = at("#/jobs?thirty");
    Locator row = user.page().locator("tbody").first();
    assertThat(row).containsText("28 of 30 done. shop-1: Creating");
    user.examine("jobs-thirty");
    row.getByText("Show 30 IDs").click();
    assertThat(user.heading("Jobs of pos:7")).isVisible();
    assertThat(user.page().locator("tbody")).hasCount(30);
  }

  @Test
  void aChangedRuleShowsItsDeletionsFirstAndKeepsItsOtherValues() throws Exception {
    ConsoleUser user = at("#/versions/web-frontend");
    user.button("Change rule").click();

    user.choice("us-virginia").locator("input").first().uncheck();
    user.page().locator("#rule-keep").fill("");
    assertThat(user.page().locator(".preview")).containsText("Each version adds about 2");
    user.page().locator("#rule-keep").fill("1");

    assertThat(user.page().locator(".preview"))
        .containsText("Deletes web-frontend:10, web-frontend:9, web-frontend:8.");
    user.examine("rule");
    user.confirm();
    assertThat(user.page().locator(".said")).containsText("saved");
    assertThat(user.page().evaluate("sent[0].optional")).isEqualTo(List.of("eu-zurich"));
    assertThat(
            user.page().evaluate("sent[0].targets.filter((to) => to.keyId).map((to) => to.region)"))
        .isEqualTo(List.of("eu-dublin"));
  }

  @Test
  void aJobWithFiveTargetsAndItsChartFitOnALaptop() throws Exception {
    ConsoleUser user = at("#/jobs/" + RUNNING);

    assertThat(user.page().locator("h1")).hasText("web-frontend:12 → 5 regions");
    assertThat(user.page().locator("tbody[data-id]")).hasCount(5);
    assertThat(bottom(user.page().locator("tbody[data-id]").last())).isLessThan(ConsoleUser.HEIGHT);
    assertThat(bottom(user.page().locator(".chart .uplot"))).isLessThan(ConsoleUser.HEIGHT);
    assertThat(user.page().locator("[data-past]").first()).isHidden();
  }

  @Test
  void severalImagesAreCopiedAtOnceAndKeepTheirNames() throws Exception {
    ConsoleUser user = at("#/copies");
    user.page().getByLabel("Select web-frontend:12 in eu-frankfurt").check();
    user.page().getByLabel("Select ci-runner-ubuntu-24.04:1 in eu-dublin").check();

    user.page().locator(".selection .primary").click();
    user.tick("ap-osaka", "eu-dublin");
    user.confirm();

    assertThat(user.page().locator(".said")).containsText("2 copies started");
    // The second image is already in Dublin.
    assertThat(
            user.page()
                .evaluate("sent.map(({ targets }) => targets.map((to) => to.name ?? to.region))"))
        .isEqualTo(List.of(List.of("ap-osaka", "eu-dublin"), List.of("ap-osaka")));
  }

  @Test
  void theOverviewLeadsToTheCauseOfAFailureWithOneClick() throws Exception {
    ConsoleUser user = at("#/overview");
    Locator attention = user.page().locator(".interrupted a");
    // These two jobs still run.
    assertThat(attention.getByText("eu-zurich: the key is disabled. Enable the key")).isVisible();
    assertThat(attention.getByText("ap-singapore: the key service")).isVisible();

    attention.getByText("postgres-16-primary:1 → 2 regions").click();

    assertThat(user.row("ap-singapore")).containsText("Delete images that are no longer needed");
    assertThat(user.button("Retry ap-singapore")).isVisible();
    user.open("#/jobs/j-0f5k2m8t4q6s1c3e7d9a?role=VIEWER").page().reload();
    assertThat(user.row("ap-singapore"))
        .containsText("sealift job retry j-0f5k2m8t4q6s1c3e7d9a --region ap-singapore");
  }

  @Test
  void theOverviewLeadsToAVersionThatItsRuleCannotCopy() throws Exception {
    ConsoleUser user = at("#/overview");

    user.page().locator(".problems a").getByText("The rule cannot bring web-frontend:12").click();

    assertThat(user.page()).hasURL(Pattern.compile("#/versions/web-frontend$"));
    assertThat(user.heading("Replication rule")).isVisible();
    user.button("Release now").click();
    user.confirm();
    assertThat(user.page().locator(".remedied")).containsText("web-frontend:12 is released");
    assertThat(user.page().evaluate("sent[0]"))
        .isEqualTo(Map.of("image", "web-frontend:12", "force", true));
  }

  @Test
  void theFirstPageSaysThatAllIsRightOnlyWhileItKnows() throws Exception {
    ConsoleUser user = at("#/?fleet=3");
    assertThat(user.heading("Everything is all right")).isVisible();
    assertThat(user.top()).containsText("3 of 3 regions online");
    assertThat(user.top()).containsText("3 of 3 hosts up to date");
    assertThat(user.row("shop")).containsText("ci/web:3");

    user.page().evaluate("() => { window.fetch = () => Promise.reject(new Error()); }");

    assertThat(user.heading("The present state is unknown")).isVisible();
  }

  @Test
  void oneOfflineSiteOfThirtyStandsOutAndAButtonReleasesWithoutIt() throws Exception {
    ConsoleUser user = at("#/?fleet=30&offline");
    assertThat(user.heading("1 problem needs attention")).isVisible();
    assertThat(user.page().locator(".problems")).containsText("shop is offline since");
    assertThat(user.page().locator(".consequences")).containsText("web:3 waits for it until");
    assertThat(user.row("shop")).containsText("ci/web:2");
    assertThat(user.heading("29 regions are all right")).isVisible();
    assertThat(bottom(user.page().locator(".calm"))).isLessThan(ConsoleUser.HEIGHT);
    assertThat((String) user.page().evaluate("[...asked].join()")).doesNotContain("shop");

    user.button("Release now").click();
    assertThat(user.page().evaluate("sent.length")).isEqualTo(0);
    user.confirm();

    assertThat(user.page().locator(".remedied")).containsText("ci/web:3 is released");
    assertThat((String) user.page().evaluate("[...asked].join()"))
        .contains("/v1/versions/release?account=ci");
    user.examine("overview-thirty");
    user.open("#/regions/shop?fleet=30&offline");
    assertThat(user.row("ci/web/pve-shop/web-proxmox")).containsText("Unknown since");
  }

  @Test
  void aRemedyIsAButtonOnlyIfTheConsoleKnowsAllOfItAndTheUserMayRunIt() throws Exception {
    ConsoleUser user = at("#/overview");
    String buttons =
        """
        async (role) => {
          const { buttonFor } = await import('/console/remedies/buttons.js');
          return [['image release', 'web:3', '--force'], ['job retry', 'j-1', '--account', 'ci'],
              ['backup create'], ['image list', 'web'], ['image delete', 'web:3', '--region', 'shop']]
            .map(([command, ...given]) => buttonFor({ command, arguments: given }, { role })?.id ?? '-')
            .join(' ');
        }
        """;
    assertThat(user.page().evaluate(buttons, "ADMINISTRATOR"))
        .isEqualTo("force retry backup versions -");
    assertThat(user.page().evaluate(buttons, "OPERATOR")).isEqualTo("force - - versions -");
    assertThat(user.page().evaluate(buttons, "VIEWER")).isEqualTo("- - - versions -");
    assertThat(user.page().locator(".problems")).not().containsText(Pattern.compile("\\dT\\d"));

    user.button("Repair").click();

    assertThat(user.page().locator(".remedied")).containsText("build-cache:1 in eu-dublin");
  }

  @Test
  void theOverviewListsTheProblemsAndShowsAViewerEachRemedyForAShell() throws Exception {
    ConsoleUser user = at("#/overview?role=VIEWER");
    user.page().context().grantPermissions(List.of("clipboard-read", "clipboard-write"));
    assertThat(user.page().locator(".problems li")).hasCount(8);
    assertThat(user.page().locator(".trouble")).hasAttribute("data-count", "6");

    user.page().locator("[data-code=RULE_STUCK] button").click();

    assertThat(user.page().evaluate("navigator.clipboard.readText()"))
        .isEqualTo("sealift key enable 'customer'\\''s' --region eu-dublin");
  }

  @Test
  void aCopyShowsWhereItsVersionStandsAndItsOtherRegions() throws Exception {
    ConsoleUser user = at("#/versions/web-frontend");

    user.page().locator("[data-copy=eu-dublin] a").first().click();

    assertThat(user.page().locator(".copies tbody[data-id]")).hasCount(4);
    assertThat(user.top()).containsText("Copying");
  }

  @Test
  void aKeyNamesTheRulesThatNeedIt() throws Exception {
    ConsoleUser user = at("#/keys");

    user.act(
        user.page().locator("tbody:has-text('customers'):has-text('eu-dublin')"), "Show images");

    assertThat(user.page().locator(".usage"))
        .containsText("Rules that need this key: web-frontend");
  }

  @Test
  void theMenuOfANameFitsOnAPhoneAndNamesThePinThatForbidsDeletion() throws Exception {
    ConsoleUser user = user();
    user.page().setViewportSize(ConsoleUser.PHONE, ConsoleUser.HEIGHT);

    Locator menu = see(user, "#/versions/web-frontend").menu(user.top());

    assertThat(box(menu).x).isBetween(0.0, ConsoleUser.PHONE - box(menu).width);
    assertThat(menu.locator("[aria-disabled]")).containsText("Unpin web-frontend:3 first");
  }

  @Test
  void aRegionWithoutItsStorageDoesNotHoldUpARollback() throws Exception {
    ConsoleUser user = at("#/images?osaka=UNREACHABLE");

    user.act(user.row("web-frontend").locator("tr").last(), "Roll back");

    assertThat(user.page().locator("dialog")).containsText("web-frontend:9 becomes the latest");
    assertThat(user.page().locator("dialog button.primary")).isEnabled();
  }

  @Test
  void aRollbackToAnIncompleteVersionNeedsConsent() throws Exception {
    ConsoleUser user = at("#/versions/web-frontend?osaka=KEY_DISABLED");
    user.button("Roll back").click();
    assertThat(user.page().locator("dialog"))
        .containsText("no earlier version that is complete in ap-osaka");
    assertThat(user.page().locator("dialog button.primary")).isDisabled();

    user.page().getByLabel("Roll back web-frontend:11 anyway").check();
    assertThat(user.page().locator("dialog")).containsText("web-frontend:9 becomes the latest");
    user.examine("rollback-anyway");
    user.confirm();

    assertThat(user.page().locator(".said")).containsText("rolled back");
    assertThat(user.page().evaluate("sent[0].force")).isEqualTo(true);
  }

  @Test
  void aRegionThatIsBehindShowsTheVersionThatItHas() throws Exception {
    ConsoleUser user = at("#/images?region=eu-zurich");

    assertThat(user.row("web-frontend").locator("a.number").last()).hasText("9");
  }

  @Test
  void anImportProposesTheRegionOfItsName() throws Exception {
    ConsoleUser user = at("#/versions/web-frontend");
    user.button("Import").click();
    Locator command = user.page().locator("dialog .command");
    assertThat(command).containsText("--name web-frontend --region eu-frankfurt");
    user.examine("import");
    user.choose("import-region", "eu-dublin");

    assertThat(command).containsText("--name web-frontend --region eu-dublin");
  }

  @Test
  void aRestoreIsConfirmedWithOnlyTheRightsThatTheUserNames() throws Exception {
    ConsoleUser user = at("#/overview?restored");
    assertThat(user.page().locator(".restore tbody")).hasCount(2);
    user.examine("restore");
    user.button("Review").click();
    assertThat(user.page().locator("dialog")).containsText("Will be deleted: 9, 10");
    assertThat(user.page().getByLabel("pve1 · ci · pull web").locator("option:checked"))
        .hasText("Stays suspended");
    user.page().getByLabel("for contractor").selectOption("except");
    user.page().getByLabel("eu-dublin doubtful").selectOption("enable");
    user.page().getByLabel("hooks.slack.com doubtful").selectOption("enable");
    user.examine("restore-confirm");
    user.confirm();

    user.page()
        .waitForCondition(() -> Boolean.TRUE.equals(user.page().evaluate("sent.length === 2")));
    List<String> except = List.of("m-1:contractor");
    List<String> enable = List.of("region:eu-dublin", "wh-1");
    assertThat(user.page().evaluate("sent"))
        .as("the sites are admitted before the keys")
        .isEqualTo(
            List.of(
                Map.of("enable", enable, "except", except, "onlyRegions", true),
                Map.of("enable", enable, "except", except)));
  }

  @Test
  void rightsThatStaySuspendedCanBeEnabledLater() throws Exception {
    ConsoleUser user = at("#/overview?suspended");
    user.button("Review").click();
    user.page().getByLabel("pve1 · ci · pull web").selectOption("enable");
    user.examine("restore-rights");
    user.confirm();

    user.page()
        .waitForCondition(() -> Boolean.TRUE.equals(user.page().evaluate("sent.length === 1")));
    assertThat(user.page().evaluate("sent[0].enable"))
        .isEqualTo(List.of("ak-7dq2m4x9c1t5v8e3n6fh"));
  }

  @Test
  void aWholeIdOrDigestIsCopiedAndATimeIsExactInItsTitle() throws Exception {
    ConsoleUser user = at("#/images/" + WEB);
    user.page().context().grantPermissions(List.of("clipboard-read", "clipboard-write"));

    user.button("Copy " + WEB).click();

    assertThat(user.page().evaluate("navigator.clipboard.readText()")).isEqualTo(WEB);
    user.page().locator(".disks [data-digest] button").click();
    assertThat((String) user.page().evaluate("navigator.clipboard.readText()"))
        .matches("sld1-[0-9a-f]{64}");
    Locator created = user.page().locator(".facts time").first();
    assertThat(created).containsText(Pattern.compile("2 h\\w* ago"));
    assertThat(created).hasAttribute("title", Pattern.compile("\\d+ \\w+ 20\\d\\d, \\d\\d:\\d\\d"));
  }

  @Test
  void dangerIsRedAndNamesTheThingAndWhatDependsOnIt() throws Exception {
    ConsoleUser user = at("#/images/" + WEB);

    user.act(user.top(), "Delete");

    Locator dialog = user.page().locator("dialog");
    assertThat(dialog).containsText("Delete web-frontend:12 in eu-frankfurt?");
    assertThat(dialog).containsText("web-frontend:12 loses its last copy");
    assertThat(dialog.locator("button.primary")).hasCSS("background-color", "rgb(192, 38, 46)");
    user.examine("delete");
  }

  @Test
  void theHeaderHasOneLineOnAPhoneAndOpensTheMenu() throws Exception {
    ConsoleUser user = user();
    user.page().setViewportSize(ConsoleUser.PHONE, ConsoleUser.HEIGHT);
    see(user, "#/overview");

    assertThat(box(user.page().locator("header.top")).height).isLessThan(ONE_LINE);
    assertThat(user.page().locator(".narrow-trouble")).isVisible();
    user.button("Pages").click();
    user.page().locator("nav").getByText("Keys").click();

    assertThat(user.heading("Keys")).isVisible();
    assertThat(user.page().locator("nav a").first()).isHidden();
  }

  @Test
  void anAdministratorChangesTheScrubOfARegion() throws Exception {
    ConsoleUser user = at("#/regions/eu-frankfurt");
    assertThat(user.row("scrub")).containsText("30 days");
    user.button("Change").click();
    user.page().locator("#scrub-days").fill("7");
    user.confirm();

    assertThat(user.page().locator("dialog")).hasCount(0);
    assertThat(user.page().evaluate("sent[0].change.scrubEverySeconds")).isEqualTo(604_800);
  }

  @Test
  void theRepairOfADamagedImageLeadsToItsJob() throws Exception {
    ConsoleUser user = at("#/images/m-7dq2v5k8c1x4n6s9t3ga");

    user.button("Repair").click();
    assertThat(user.page()).hasURL(Pattern.compile("#/jobs/j-"));
  }
}
