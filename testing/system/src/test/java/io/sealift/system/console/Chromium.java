package io.sealift.system.console;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.ColorScheme;
import io.sealift.testing.InstalledProgram;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The Chromium that is installed. Belongs to the test's thread. */
final class Chromium implements AutoCloseable {
  /** For actions and assertions. Much longer than the 5 s after which pages ask again. */
  private static final int TIMEOUT_MILLIS = 30_000;

  private final Playwright playwright;
  private final Browser browser;

  private Chromium(Path program, Path node) {
    PlaywrightAssertions.setDefaultAssertionTimeout(TIMEOUT_MILLIS);
    playwright =
        Playwright.create(
            new Playwright.CreateOptions()
                .setEnv(
                    Map.of(
                        "PLAYWRIGHT_NODEJS_PATH",
                        node.toString(),
                        "PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD",
                        "1")));
    browser =
        playwright
            .chromium()
            .launch(
                new BrowserType.LaunchOptions()
                    .setExecutablePath(program)
                    // Tests run as root in containers, too.
                    .setArgs(List.of("--no-sandbox", "--disable-dev-shm-usage")));
  }

  /** Starts it, where it {@link #isInstalled}. */
  static Chromium start() {
    return new Chromium(program().orElseThrow(), node().orElseThrow());
  }

  /** Whether it is there, and Node.js, on which Playwright runs. */
  static boolean isInstalled() {
    return program().isPresent() && node().isPresent();
  }

  private static Optional<Path> program() {
    // The first is the browser without windows, which costs the least.
    return Stream.of("chromium-headless-shell", "chromium", "chromium-browser", "google-chrome")
        .flatMap(name -> InstalledProgram.find(name).stream())
        .findFirst();
  }

  private static Optional<Path> node() {
    return InstalledProgram.find("node");
  }

  /** A new profile, without cookies. */
  BrowserContext profile(int width, int height) {
    BrowserContext profile =
        browser.newContext(
            new Browser.NewContextOptions()
                .setViewportSize(width, height)
                .setLocale("en-GB")
                // Clusters with TLS have their own authority.
                .setIgnoreHTTPSErrors(true)
                .setColorScheme(ColorScheme.LIGHT));
    profile.setDefaultTimeout(TIMEOUT_MILLIS);
    return profile;
  }

  @Override
  public void close() {
    playwright.close();
  }
}
