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
 * Opens a secret address in the user's browser. Other users can read the arguments of a process. So
 * the browser gets the name of a private file, which leads on to the address.
 */
record UserBrowser(Map<String, String> environment) {
  /** Starts the browser, and does not wait for it. Returns false if there is none. */
  boolean open(URI address) throws IOException {
    Optional<String> program = program();
    Optional<Path> directory = SavedContexts.directory(environment);
    if (program.isEmpty() || directory.isEmpty()) {
      return false;
    }
    Directories.createPrivate(directory.get());
    Path page = directory.get().resolve("console.html");
    // A URI contains no double quotes.
    AtomicFile.writePrivate(
        page,
        "<!doctype html><meta http-equiv=\"refresh\" content=\"0;url=%s\">\n"
            .formatted(address.toASCIIString()));
    ProcessBuilder browser =
        Subprocesses.builder(
                Stream.concat(words(program.get()), Stream.of(page.toUri().toString())).toList(),
                System.getenv(),
                name -> !Subprocesses.isSecret(name) || name.matches("(?i).*_proxy"))
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectErrorStream(true);

    browser.start().getOutputStream().close();
    return true;
  }

  /** {@code BROWSER} is a file's name, or a command with options. */
  private static Stream<String> words(String program) {
    return Files.exists(Path.of(program))
        ? Stream.of(program)
        : Stream.of(program.strip().split(" +"));
  }

  private Optional<String> program() {
    if (System.getProperty("os.name").startsWith("Mac")) {
      return variable("BROWSER").or(() -> Optional.of("open"));
    }
    return variable("BROWSER")
        .or(() -> variable("DISPLAY").or(() -> variable("WAYLAND_DISPLAY")).map(any -> "xdg-open"));
  }

  private Optional<String> variable(String name) {
    return Optional.ofNullable(environment.get(name)).filter(value -> !value.isBlank());
  }
}
