package io.sealift.cli.context;

import io.sealift.client.SavedContexts;
import io.sealift.runtime.file.AtomicFile;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.privilege.Subprocesses;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Opens a URL that contains a secret in the user's browser. Other users can read a process's
 * arguments, so the browser is given a private HTML file that redirects to the URL.
 */
record BrowserLauncher(Map<String, String> environment) {
  /** Starts the browser, and does not wait for it. Returns false if there is none. */
  boolean open(URI address) throws IOException {
    Optional<String> program = findBrowser();
    Optional<Path> directory = SavedContexts.directory(environment);
    if (program.isEmpty() || directory.isEmpty()) {
      return false;
    }
    Directories.createPrivate(directory.get());
    Path page = directory.get().resolve("console.html");
    // The URL needs no escaping in the HTML attribute, because a URI cannot contain double quotes.
    AtomicFile.writePrivate(
        page,
        "<!doctype html><meta http-equiv=\"refresh\" content=\"0;url=%s\">\n"
            .formatted(address.toASCIIString()));
    ProcessBuilder browser =
        Subprocesses.builder(
                Stream.concat(splitCommand(program.get()), Stream.of(page.toUri().toString()))
                    .toList(),
                System.getenv(),
                name -> !Subprocesses.isSecret(name) || name.matches("(?i).*_proxy"))
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectErrorStream(true);

    browser.start().getOutputStream().close();
    return true;
  }

  /**
   * Splits the value of the {@code BROWSER} variable into a command and its options, unless the
   * whole value is the path of a file.
   */
  private static Stream<String> splitCommand(String program) {
    return Files.exists(Path.of(program))
        ? Stream.of(program)
        : Stream.of(program.strip().split(" +"));
  }

  private Optional<String> findBrowser() {
    if (System.getProperty("os.name").startsWith("Mac")) {
      return variable("BROWSER").or(() -> Optional.of("open"));
    }
    return variable("BROWSER")
        .or(() ->
            variable("DISPLAY").or(() -> variable("WAYLAND_DISPLAY")).map(display -> "xdg-open"));
  }

  private Optional<String> variable(String name) {
    return Optional.ofNullable(environment.get(name)).filter(value -> !value.isBlank());
  }
}
