package io.sealift.app.trial;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.app.layout.TrialClusterLayout;
import io.sealift.cli.terminal.CommandHintFormatter;
import io.sealift.client.ClientSettings;
import io.sealift.client.SavedContexts;
import io.sealift.security.signature.AccessKey;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TrialLoginSaverTest {
  private static final ClientSettings LOGIN =
      new ClientSettings(URI.create("https://127.0.0.1:1/"), new AccessKey("id", "secret"));

  @TempDir private Path home;

  private final List<String> notices = new ArrayList<>();

  private Map<String, String> user() {
    return Map.of("HOME", home.toString());
  }

  private Optional<String> up(Map<String, String> environment, String name) throws IOException {
    TrialClusterLayout trial = new TrialClusterLayout(Files.createDirectories(home.resolve(name)));
    TrialLoginSaver login =
        new TrialLoginSaver(
            environment,
            trial,
            new CommandHintFormatter(
                "./sealift", List.of(), false, Optional.empty(), Optional.empty()),
            notices::add);
    login.begin();
    login.complete(LOGIN, "http://127.0.0.1:2");
    return login.context();
  }

  @Test
  void theUserLearnsOnceThatCommandsLeaveAnotherCluster() throws Exception {
    SavedContexts.of(user()).save("trial", LOGIN);

    assertThat(up(user(), "one")).hasValue("trial-2");
    assertThat(up(user(), "one")).hasValue("trial-2");

    assertThat(notices)
        .singleElement()
        .asString()
        .contains("in place of trial;")
        .endsWith("./sealift context use trial");
    assertThat(SavedContexts.of(user()).variables("trial")).isEqualTo(LOGIN.variables());
  }

  @Test
  void theLoginOfADeletedTrialIsReplaced() throws Exception {
    assertThat(up(user(), "one")).hasValue("trial");
    Files.delete(home.resolve("one"));

    assertThat(up(user(), "two")).hasValue("trial");
    assertThat(SavedContexts.of(user()).variables("trial"))
        .containsEntry(ClientSettings.DIRECTORY, home.resolve("two").toString());
  }

  @Test
  void aVariableThatNamesAnotherClusterIsPointedOut() throws IOException {
    Map<String, String> user =
        Map.of("HOME", home.toString(), "SEALIFT_DIR", home.resolve("one").toString());
    up(user, "one");
    assertThat(notices).isEmpty();

    up(user, "two");

    assertThat(notices).last().asString().contains("still use SEALIFT_DIR", "--context trial-2");
  }

  @Test
  void aUserWithoutAHomeGetsOneLine() throws IOException {
    assertThat(up(Map.of(), ".sealift")).isEmpty();

    assertThat(notices).singleElement().asString().contains("HOME is not set", "--dir");
  }
}
