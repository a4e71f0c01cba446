package io.sealift.system.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.system.harness.JoinedSites;
import io.sealift.system.harness.Role;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * "Add region", links, hubs, calendars and the warnings about certificates, with a cluster of
 * {@code sealift server init}.
 */
@InBrowser
class JoinConsoleIT {
  private final JoinedSites sites;
  @RegisterExtension final ConsoleUsers users;

  JoinConsoleIT(@TempDir Path work) throws Exception {
    sites = new JoinedSites(work, "127.0.0.1", "20d");
    users = new ConsoleUsers(sites.login()::endpoint);
  }

  @AfterAll
  void stop() {
    sites.close();
  }

  @Test
  void theShownCommandJoinsAMachineAndCertificatesWithoutARenewalAreNamed() throws Exception {
    sites.start(Role.headOffice());
    ConsoleUser user = users.come().open("#/regions").signedIn(sites.login().accessKey());
    user.button("Add region").click();
    user.page().fill("#join-region", "south");
    user.examine("add-region");
    user.button("Add and show the command").click();
    user.page().getByText("Waiting for the machine").waitFor();
    user.examine("join-command");

    sites.run(
        sites.on(
            "south",
            user.page().locator("dialog .command").last().textContent()
                + " --set agent.advertised-block-port=1"));
    // Without this setting, as in release 0.1.0, the agent cannot dial back, so its link is closed.
    Path settings = sites.directory("south").resolve("region-agent.properties");
    Files.writeString(
        settings, Files.readString(settings).replaceAll("(?m)^agent.head-office.*", ""));
    sites.start(Role.agent("south"));
    user.page().getByText("The machine has joined").waitFor();
    assertThat(sites.terminal().runHere("status").out()).doesNotContain("certificate");

    user.page().keyboard().press("Escape");
    linksHubAndCalendar(user);

    Files.delete(sites.directory(JoinedSites.SERVER).resolve("tls/ca/ca.key"));
    user.page().reload();
    user.page().getByText("of region south expires on").waitFor();
    user.examine("certificate-warnings");
    assertThat(sites.terminal().runHere("status").out())
        .contains(
            "of region south expires on",
            "The certificate of Kafka at 127.0.0.1:%d expires on".formatted(sites.kafkaPort()));
  }

  private void linksHubAndCalendar(ConsoleUser user) {
    user.open("#/regions/north");
    user.page()
        .getByText("Closed: 127.0.0.1:1 (region north reports: \"connection refused\")")
        .waitFor();
    user.open("#/regions/south");
    user.button("Change hub and limits").click();
    user.page().selectOption("#links-via", "north");
    user.page().fill("#links-rate", "20");
    user.button("Add a window").click();
    user.page().fill("#links-sendRate", "3");
    user.button("Add a send window").click();
    user.page().fill("#links-zone", "Europe/Berlin");
    user.page().fill("#links-offline", "1.5");
    user.examine("region-settings");
    user.button("Save").click();
    user.page().getByText("north (hub)").waitFor();
    user.examine("region-links");

    JsonNode south = sites.run("region", "set", "south", "--during", "sun=off").at("/regions/0");
    assertThat(south.path("via").asText()).isEqualTo("north");
    assertThat(south.path("maxOfflineSeconds").asLong()).isEqualTo(5400);
    assertThat(south.at("/calendar/maxBytesPerSecond").asLong()).isEqualTo(20 << 20);
    assertThat(south.at("/sendLimit/calendar/maxBytesPerSecond").asLong()).isEqualTo(3 << 20);
    assertThat(south.at("/sendLimit/calendar/windows")).hasSize(1);
    assertThat(south.at("/calendar/zone").asText()).isEqualTo("Europe/Berlin");
    user.page().getByText("sun: Off").waitFor();
  }
}
