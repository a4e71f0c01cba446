package io.sealift.system.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.system.cluster.OnSharedCluster;
import io.sealift.system.cluster.SharedCluster;
import io.sealift.system.process.Terminal;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The link of {@code sealift console}, in a browser. */
@InBrowser
@OnSharedCluster
class LinkConsoleIT {
  private final SharedCluster cluster;
  @RegisterExtension final ConsoleUsers users;

  LinkConsoleIT(SharedCluster cluster) {
    this.cluster = cluster;
    users = new ConsoleUsers(cluster::endpoint);
  }

  @Test
  void aLinkSignsInOnceAndReplacesNoSessionUnasked(@TempDir Path home) {
    Map<String, String> environment = new HashMap<>(cluster.client().environment());
    environment.putAll(Map.of("XDG_CONFIG_HOME", home.toString(), "BROWSER", "true"));
    Terminal terminal = new Terminal(home, environment);
    String link = terminal.runHere("console").out().strip();
    ConsoleUser user = users.come();
    user.page().navigate(home.resolve("sealift/console.html").toUri().toString());
    user.page().getByText("A link signed you in as " + cluster.account()).waitFor();
    assertThat(user.page().url()).endsWith("#/");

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
