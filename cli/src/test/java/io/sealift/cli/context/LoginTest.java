package io.sealift.cli.context;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.cli.CliRun;
import io.sealift.cli.FakeAgent;
import io.sealift.cli.WithCoordinator;
import io.sealift.coordinator.api.MemoryCoordinator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A user logs in to clusters, changes between them and forgets one. */
class LoginTest extends WithCoordinator {
  private static final String SECRET = MemoryCoordinator.ALICE.secret();

  @TempDir Path home;

  private Map<String, String> environment = Map.of();

  @BeforeEach
  void useAnEmptyHome() {
    environment = Map.of("HOME", home.toString());
  }

  @Test
  void aSavedClusterIsUsedFromThenOn() throws IOException {
    CliRun login = login(loginWith(SECRET) + "\n", "--context", "berlin");

    assertThat(login.exitCode()).as(login.err()).isZero();
    assertThat(login.out()).contains("alice", "'berlin'").doesNotContain(SECRET);
    Path file = home.resolve(".config/sealift/contexts.json");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
    engine.hold("south");
    copying("south");
    CliRun status = CliRun.of(environment, "status", "--context", "berlin");
    assertThat(status.exitCode()).as(status.err()).isZero();
    assertThat(status.out())
        .contains(
            proxy.endpoint(), "context berlin", "alice (operator)", "1 running or paused", "north");
  }

  @Test
  void theAdministratorsFileIsReadAsItIs() {
    String file = "SEALIFT_ACCESS_KEY_ID=ak-alice\nSEALIFT_ACCESS_KEY_SECRET=" + SECRET + "\n";

    CliRun login = login(file, "--json");

    assertThat(login.json().path("context").asText()).isEqualTo("127.0.0.1");
  }

  @Test
  void aSecondClusterOnAHostReplacesNoContext() throws IOException {
    Path file = home.resolve(".config/sealift/contexts.json");
    Files.createDirectories(file.getParent());
    Files.writeString(
        file, "{\"contexts\":{\"127.0.0.1\":{\"SEALIFT_ENDPOINT\":\"http://127.0.0.1:1/\"}}}");

    CliRun login = login(loginWith(SECRET), "--json");

    assertThat(login.json().path("context").asText()).startsWith("127.0.0.1:");
  }

  @Test
  void theAddressIsCheckedBeforeTheKey() {
    proxy.close();

    CliRun login = login("");

    assertThat(login.exitCode()).isEqualTo(1);
    assertThat(login.err()).startsWith("sealift: no cluster answers at " + proxy.endpoint());
  }

  @Test
  void anotherPathIsRefused() {
    CliRun login =
        CliRun.withInput(environment, loginWith(SECRET), "login", proxy.endpoint() + "/sealift");

    assertThat(login.exitCode()).isEqualTo(2);
    assertThat(login.err()).contains("must have no path");
  }

  @Test
  void theConsolesAddressIsTheClusters() {
    CliRun login =
        CliRun.withInput(
            environment, loginWith(SECRET), "login", proxy.endpoint() + "/console/", "--json");

    assertThat(login.json().path("endpoint").asText()).isEqualTo(proxy.endpoint() + "/");
  }

  @Test
  void anUnknownCertificateIsAnsweredWithTheOptionForIt() {
    try (FakeAgent unknown = new FakeAgent(coordinator)) {
      CliRun login = CliRun.of(environment, "login", "https://" + unknown.port.endpoint());

      assertThat(login.exitCode()).isEqualTo(1);
      assertThat(login.err()).contains("its certificate is not trusted", "'sealift login --ca'");
    }
  }

  @Test
  void aWrongSecretIsNotSaved() {
    CliRun login = login(loginWith("wrong"));

    assertThat(login.exitCode()).isEqualTo(4);
    assertThat(home).isEmptyDirectory();
  }

  @Test
  void contextsAreListedChosenAndDeleted() {
    for (String name : new String[] {"berlin", "paris"}) {
      assertThat(login(loginWith(SECRET), "--context", name).exitCode()).isZero();
    }
    assertThat(CliRun.of(environment, "context", "ls").out())
        .contains("* paris", "  berlin", "ak-alice")
        .doesNotContain(SECRET);

    assertThat(CliRun.of(environment, "context", "use", "berlin").exitCode()).isZero();
    assertThat(CliRun.of(environment, "context", "list").out()).contains("* berlin", "  paris");

    assertThat(CliRun.of(environment, "context", "rm", "berlin").exitCode()).isZero();
    assertThat(CliRun.of(environment, "context", "list", "--json").json().findValuesAsText("name"))
        .containsExactly("paris");
    assertThat(CliRun.of(environment, "context", "use", "berlin").exitCode()).isEqualTo(3);
  }

  private CliRun login(String input, String... options) {
    String[] arguments = new String[options.length + 2];
    arguments[0] = "login";
    arguments[1] = proxy.endpoint();
    System.arraycopy(options, 0, arguments, 2, options.length);
    return CliRun.withInput(environment, input, arguments);
  }

  @Test
  void aLoginSaysThatAnotherClusterComesFirst() {
    environment = Map.of("HOME", home.toString(), "SEALIFT_DIR", "trial");
    String line = "still use SEALIFT_DIR, unless you add --context berlin";

    assertThat(login(loginWith(SECRET), "--context", "berlin").out()).contains(line);
    assertThat(CliRun.of(environment, "context", "use", "berlin").out()).contains(line);
  }
}
