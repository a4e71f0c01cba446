package io.sealift.system.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.deque.html.axecore.playwright.AxeBuilder;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.TimeoutError;
import com.microsoft.playwright.assertions.LocatorAssertions;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.SelectOption;
import io.sealift.security.signature.AccessKey;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** A person at the console, who sees only the page. Used by the test's thread. */
final class ConsoleUser {
  static final int WIDE = 1440;
  static final int HEIGHT = 900;
  static final int PHONE = 360;

  private static final Path PICTURES = Path.of("target", "console");
  private static final double A_COPY_MILLIS = 120_000;
  private static final int MAX_STOPS = 100;
  private static final int TABLET = 768;
  private static final String VIOLATIONS =
      """
      async (options) => (await axe.run({ ...options, resultTypes: ['violations'] })).violations
        .flatMap(({ id, nodes }) => nodes.map((node) => `${id}: ${node.html} ${node.failureSummary}`))
      """;

  private final Page page;
  private final URI console;
  private final List<String> complaints = new ArrayList<>();
  private boolean networkChanged;

  ConsoleUser(BrowserContext profile, URI endpoint) {
    this.page = profile.newPage();
    this.console = endpoint.resolve("/console/");
    page.onConsoleMessage(message -> {
      if (message.text().contains("Content Security Policy")) {
        complaints.add(message.text());
      }
    });
    page.onPageError(complaints::add);
    page.onRequestFailed(request -> {
      if (String.valueOf(request.failure()).contains("ERR_NETWORK_CHANGED")) {
        networkChanged = true;
      }
    });
  }

  Page page() {
    return page;
  }

  ConsoleUser open(String view) {
    page.navigate(console + view);
    try {
      page.locator("main:not([aria-busy])").waitFor();
    } catch (TimeoutError e) {
      throw networkChanged
          ? new IllegalStateException(
              "Chromium aborted requests because the machine's network changed."
                  + " Stop the containers that start or restart on this machine.",
              e)
          : e;
    }
    return this;
  }

  ConsoleUser signIn(AccessKey key) {
    page.locator("#key-id").fill(key.id());
    page.locator("#key-secret").fill(key.secret());
    page.locator("form button.primary").click();
    return this;
  }

  ConsoleUser signedIn(AccessKey key) {
    signIn(key);
    page.locator("span.who").waitFor();
    return this;
  }

  Locator button(String name) {
    return page.getByRole(
        AriaRole.BUTTON, new Page.GetByRoleOptions().setName(name).setExact(true));
  }

  /** Opens the panel with the account, its role and the button to sign out. */
  Locator account() {
    page.locator("header .popup > button").click();
    return page.locator("header .panel");
  }

  /** Opens the menu in this part of the page. */
  Locator menu(Locator place) {
    place.locator("[aria-haspopup=menu]").click();
    return place.locator("[role=menu]");
  }

  /** Chooses an action in the menu of this part of the page. */
  void act(Locator place, String action) {
    menu(place)
        .getByRole(AriaRole.MENUITEM, new Locator.GetByRoleOptions().setName(action).setExact(true))
        .click();
  }

  /** The title of a page with its facts and actions. */
  Locator top() {
    return page.locator(".heading");
  }

  /** The line of a region in the dialog for a copy. */
  Locator choice(String region) {
    return page.locator("[data-target='" + region + "']");
  }

  /** Chooses regions in the dialog for a copy. */
  void tick(String... regions) {
    for (String region : regions) {
      choice(region).locator("input").check();
    }
  }

  Locator heading(String name) {
    return page.getByRole(AriaRole.HEADING, new Page.GetByRoleOptions().setName(name));
  }

  /** Presses the main button of the dialog. */
  void confirm() {
    page.locator("dialog button.primary").click();
  }

  /** Waits as long as a copy can take. */
  LocatorAssertions.ContainsTextOptions inTime() {
    return new LocatorAssertions.ContainsTextOptions().setTimeout(A_COPY_MILLIS);
  }

  /** The row of an image, a job, a key or a region. */
  Locator row(String id) {
    return page.locator("[data-id='" + id + "']");
  }

  void choose(String selectId, String value) {
    page.locator("#" + selectId).selectOption(new SelectOption().setValue(value));
  }

  /** Presses Tab until the element has the focus. The focus must be visible. */
  void tabTo(String selector) {
    for (int pressed = 0; pressed < MAX_STOPS; pressed++) {
      page.keyboard().press("Tab");
      if (page.locator(":focus").and(page.locator(selector)).count() == 1) {
        assertThat(page.evaluate("getComputedStyle(document.activeElement).outlineStyle"))
            .as(selector)
            .isNotEqualTo("none");
        return;
      }
    }
    throw new AssertionError("no key leads to " + selector);
  }

  /**
   * Checks the layout of the page or dialog on a phone, a tablet and a wide screen, its colours in
   * light and dark, and its accessibility. Saves a picture of a wrong layout under this name, and
   * with {@code -Dsealift.pictures=true} all pictures.
   */
  void examine(String name) {
    show(name, TABLET, ColorScheme.LIGHT);
    show(name, PHONE, ColorScheme.DARK);
    assertAccessible(Map.of("runOnly", List.of("color-contrast")));
    show(name, WIDE, ColorScheme.LIGHT);
    assertAccessible(Map.of());
  }

  /** Checks the layout on a phone, a tablet and a wide screen. */
  void measure(String name) {
    for (int width : List.of(PHONE, TABLET, WIDE)) {
      page.setViewportSize(width, HEIGHT);
      assertThat(PageLayout.problems(page)).as("%s at %d px", name, width).isEmpty();
    }
  }

  private void show(String name, int width, ColorScheme colours) {
    page.setViewportSize(width, HEIGHT);
    page.emulateMedia(new Page.EmulateMediaOptions().setColorScheme(colours));
    List<String> problems = PageLayout.problems(page);
    String file = "%s-%d-%s.png".formatted(name, width, colours).toLowerCase(Locale.ROOT);
    if (!problems.isEmpty() || Boolean.getBoolean("sealift.pictures")) {
      page.screenshot(new Page.ScreenshotOptions().setPath(PICTURES.resolve(file)));
    }
    assertThat(problems).as(file).isEmpty();
  }

  // AxeBuilder would load axe for each check, and describe and return every element that passes.
  private void assertAccessible(Map<String, ?> options) {
    if ("undefined".equals(page.evaluate("typeof axe"))) {
      page.evaluate(AxeBuilder.getAxeScript() + "\n;null");
    }
    assertThat(page.evaluate(VIOLATIONS, options)).as(page.url()).isEqualTo(List.of());
  }

  void leave() {
    // Playwright stumbles over a request that is still answered by a test while it closes the page.
    page.navigate("about:blank");
    page.context().close();
  }

  /** The page ran without errors and without violations of its content security policy. */
  void assertContent() {
    assertThat(complaints).isEmpty();
  }
}
