package io.sealift.system.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.signature.AccessKey;
import io.sealift.system.cluster.TestCluster;
import io.sealift.system.process.Terminal;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The link of {@code sealift console}, in a browser. */
@InBrowser
class LinkConsoleIT {
  private final TestCluster cluster;
  @RegisterExtension final ConsoleUsers users;

  LinkConsoleIT(@TempDir Path work) throws Exception {
    cluster = TestCluster.start(work.resolve("cluster"));
    users = new ConsoleUsers(cluster::endpoint);
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  @Test
  void aLinkSignsInOnceAndReplacesNoSessionUnasked(@TempDir Path home) {
    AccessKey key = cluster.administratorKey();
    Terminal terminal =
        new Terminal(
            home,
            Map.of(
                "SEALIFT_ENDPOINT",
                cluster.endpoint().toString(),
                "SEALIFT_ACCESS_KEY_ID",
                key.id(),
                "SEALIFT_ACCESS_KEY_SECRET",
                key.secret(),
                "XDG_CONFIG_HOME",
                home.toString(),
                "BROWSER",
                "true"));
    String link = terminal.runHere("console").out().strip();
    ConsoleUser user = users.come();
    user.page().navigate(home.resolve("sealift/console.html").toUri().toString());
    user.page().getByText("A link signed you in as administrator").waitFor();
    assertThat(user.page().url()).endsWith("#/images");

    user.page().navigate(terminal.here("console").path("url").asText());
    user.button("Use the link").waitFor();
    user.examine("link-offered");
    user.button("Use the link").click();
    user.page().getByText("A link signed you in").waitFor();

    ConsoleUser late = users.come();
    late.page().navigate(link);
    late.page().getByText("This link was used").waitFor();
    late.examine("link-used");
  }
}
