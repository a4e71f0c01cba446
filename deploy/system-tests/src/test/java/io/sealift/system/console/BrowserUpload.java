package io.sealift.system.console;

import com.microsoft.playwright.Locator;
import io.sealift.signature.AccessKey;
import java.net.URI;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Imports disk files with the console's code in a real browser. Belongs to the test's thread. */
public final class BrowserUpload implements AutoCloseable {
  private static final String UPLOAD =
      """
      async (input, wish) => {
        const { openDisk } = await import('/console/import/disk.js');
        const { upload } = await import('/console/import/upload.js');
        const [file] = input.files;
        return (await upload(file, await openDisk(file), wish, () => {}, new AbortController().signal)).sent;
      }
      """;

  private final Chromium chromium = Chromium.start();
  private final ConsoleUser user;

  private BrowserUpload(URI endpoint, AccessKey key) {
    user =
        new ConsoleUser(chromium.profile(ConsoleUser.WIDE, ConsoleUser.HEIGHT), endpoint)
            .open("#/keys")
            .signedIn(key);
    user.page()
        .evaluate(
            "document.body.append(Object.assign(document.createElement('input'),"
                + " {type: 'file', id: 'tested'}))");
  }

  /** Signs in. Returns nothing if no browser is installed. */
  public static Optional<BrowserUpload> start(URI endpoint, AccessKey key) {
    return Chromium.isInstalled()
        ? Optional.of(new BrowserUpload(endpoint, key))
        : Optional.empty();
  }

  /**
   * Imports a file, and waits until the image is available.
   *
   * @param request fields of {@code POST /v1/imports}
   * @return the sent bytes, as the console shows them
   */
  public long upload(Path file, Map<String, String> request) {
    Locator input = user.page().locator("#tested");
    input.setInputFiles(file);
    return ((Number) input.evaluate(UPLOAD, new HashMap<>(request))).longValue();
  }

  @Override
  public void close() {
    user.leave();
    chromium.close();
  }
}
