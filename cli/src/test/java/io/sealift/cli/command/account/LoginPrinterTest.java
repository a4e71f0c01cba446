package io.sealift.cli.command.account;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.cli.CliRun;
import io.sealift.cli.WithCoordinator;
import io.sealift.client.ClientSettings;
import io.sealift.client.ClusterFinder;
import io.sealift.client.SavedContexts;
import io.sealift.client.report.UserMessages;
import io.sealift.coordinator.api.MemoryCoordinator;
import io.sealift.operations.doctor.SecretRedactor;
import io.sealift.protocol.api.AccountApi.NewAccessKey;
import io.sealift.security.authority.CertificateAuthority;
import io.sealift.security.authority.LoginString;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One secret is a whole login. */
class LoginPrinterTest extends WithCoordinator {
  private static final String NORTH = "https://north.example:8080/";
  private static final List<X509Certificate> AUTHORITY =
      CertificateAuthority.create("sealift-ca-1", Instant.EPOCH, Duration.ofDays(1)).chain();
  private final LoginString whole = new LoginString(NORTH, key, AUTHORITY);
  private final List<String> said = new ArrayList<>();
  private final UserMessages messages = new UserMessages(said::add, said::add);

  @TempDir Path home;

  @ParameterizedTest
  @ValueSource(
      strings = {"create ci", "key-create alice --allow pull", "key-rotate alice ak-alice"})
  void theOutputIsAllThatAJobOrAHostNeeds(String command) {
    key = MemoryCoordinator.ADMINISTRATOR;
    CliRun made = run("account " + command);
    Map<String, String> host = Map.of("HOME", home.toString());

    assertThat(made.out()).as(made.err()).matches("sealift-login1\\.[\\w-]+\n");
    assertEnded(made, 0, "No other machine can reach this address");
    assertEnded(CliRun.of(Map.of("SEALIFT_LOGIN", made.out()), "image", "list"), 0, "");
    assertEnded(CliRun.withInput(host, made.out(), "login"), 0, "");
    assertEnded(CliRun.of(host, "image", "list"), 0, "");
  }

  @Test
  void everyCutAndEveryWrongCharacterIsNoticed() throws IOException {
    String text = whole.text();
    assertThat(LoginString.parse(text.replaceAll(".{72}", "$0\r\n"))).isEqualTo(whole);
    for (int at = 0; at < text.length(); at++) {
      String cut = text.substring(0, at);
      String typo = cut + (text.charAt(at) == 'A' ? 'B' : 'A') + text.substring(at + 1);
      for (String bad : List.of(cut, typo)) {
        assertThatThrownBy(() -> LoginString.parse(bad))
            .isInstanceOf(IOException.class)
            .hasMessageNotContaining(text.substring(20, 30));
      }
    }
    assertThatThrownBy(() -> LoginString.parse(text.replace("login1", "login2")))
        .hasMessageContaining("newer release");
  }

  @Test
  void theCertificateIsSavedAndNeedsNoHeadOffice() throws Exception {
    ClientSettings given = found(Map.of("SEALIFT_LOGIN", whole.text()));
    Map<String, String> host = Map.of("HOME", home.toString());
    SavedContexts.of(host).save("north", given);

    assertThat(given.trustedCertificates()).isEqualTo(AUTHORITY);
    assertThat(found(host)).isEqualTo(given);
    assertThat(found(given.variables())).as("a timer's variables").isEqualTo(given);
  }

  private static ClientSettings found(Map<String, String> variables) throws Exception {
    return new ClusterFinder(variables).find(Optional.empty(), Optional.empty()).settings();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "login ", "image show ", "status --context=", "status --login=", "help "})
  void itIsNeverAnArgument(String words) {
    CliRun run = run(words + whole.text());

    assertEnded(run, 2, "must not be an argument");
    assertThat(run.err() + run.out()).hasLineCount(1).doesNotContain("login1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"DIR", "ENDPOINT", "CA", "ACCESS_KEY_ID", "ACCESS_KEY_SECRET"})
  void anotherVariableIsAConflict(String name) {
    Map<String, String> both = Map.of("SEALIFT_LOGIN", whole.text(), "SEALIFT_" + name, "x");

    assertEnded(CliRun.of(both, "image", "list"), 2, "or unset SEALIFT_" + name);
  }

  @Test
  void anEmptyVariableDoesNotMeanTheSavedLogin() {
    Map<String, String> host = Map.of("HOME", home.toString(), "SEALIFT_LOGIN", "");
    CliRun.withInput(host, loginWith(key.secret()), "login", "--context=own");

    assertEnded(CliRun.of(host, "image", "list"), 2, "SEALIFT_LOGIN is empty");
    assertEnded(CliRun.of(host, "image", "list", "--context=own"), 0, "not SEALIFT_LOGIN");
  }

  @Test
  void theAddressIsOneForOtherMachines() throws IOException {
    var made =
        new NewAccessKey(
            "alice", key.id(), key.secret(), Optional.of(whole.text()), Optional.empty());
    var local = new ClientSettings(URI.create("https://localhost:8080/"), key);
    var proxied = new ClientSettings(URI.create("https://proxy.example/"), key);

    assertThat(LoginPrinter.buildLogin(made, local, messages)).isEqualTo(whole);
    assertThat(LoginPrinter.buildLogin(made, proxied, messages))
        .isEqualTo(new LoginString("https://proxy.example/", key, List.of()));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"create ci", "key-create alice --allow pull", "key-rotate alice ak-alice"})
  void aSavedLoginIsPrivateAndReplacesNoFile(String command) throws IOException {
    key = MemoryCoordinator.ADMINISTRATOR;
    Path file = home.resolve("ci.login");
    String line = "account %s --output %s".formatted(command, file);

    CliRun made = run(line);

    assertEnded(made, 0, "Its login is in " + file);
    assertThat(made.out()).isEmpty();
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
    String saved = Files.readString(file);
    assertEnded(run(line), 2, "exists; name a new file");
    assertThat(file).hasContent(saved);
    assertEnded(CliRun.of(Map.of("SEALIFT_LOGIN", saved), "image", "list"), 0, "");
  }

  @Test
  void reportsHideIt() {
    assertThat(new SecretRedactor().redact("got " + whole.text().substring(0, 40)))
        .isEqualTo("got [hidden]");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "create ci",
        "key-create alice",
        "key-create alice --allow all",
        "key-rotate alice ak-alice"
      })
  void aKeyWithAllRightsIsNotSuggestedForCiOrAHost(String command) {
    key = MemoryCoordinator.ADMINISTRATOR;

    CliRun made = run("account " + command);

    assertEnded(made, 0, "only on your own computer");
    assertThat(made.err()).doesNotContain("SEALIFT_LOGIN");
  }

  @Test
  void anAdministratorsKeyMustBeRequestedByName() {
    key = MemoryCoordinator.ADMINISTRATOR;
    json("account create boss --role administrator");

    assertEnded(run("account key-create boss"), 2, "--allow all");
    assertEnded(run("account key-create boss --allow all --image web"), 2, "--image");
    assertEnded(run("account key-create boss --allow all --kafka " + home), 2, "copy key");

    assertThat(json("account list boss").findValues("accessKeyId")).hasSize(1);
    assertEnded(run("account key-create boss --allow all"), 0, "only on your own computer");
    assertEnded(run("account key-create boss --allow push"), 0, "SEALIFT_LOGIN in CI");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "http://north.invalid:8080",
        "HTTP://localhost.invalid",
        "http://127.0.0.1.invalid"
      })
  void plainHttpToAnotherMachineIsRefusedFromEverySource(String url) {
    String login = new LoginString(url, key, List.of()).text();
    Map<String, String> host = Map.of("HOME", home.toString());
    Map<String, String> console = new HashMap<>(environment());
    console.put("SEALIFT_CONSOLE", url);

    for (CliRun refused :
        List.of(
            CliRun.of(new ClientSettings(URI.create(url), key).variables(), "image", "list"),
            CliRun.of(Map.of("SEALIFT_LOGIN", login), "image", "list"),
            CliRun.withInput(host, login, "login"),
            CliRun.withInput(host, login, "login", url),
            CliRun.of(console, "console", "--no-browser"))) {
      assertEnded(refused, 2, "must begin with https://");
    }
  }

  @Test
  void anAddressWithoutASchemeMeansHttps() throws Exception {
    assertThat(ClientSettings.endpoint("URL", "north.example:8080")).hasToString(NORTH);
    assertThat(ClientSettings.endpoint("URL", "localhost:1")).hasToString("https://localhost:1/");
    assertThat(ClientSettings.endpoint("URL", "http://[::1]:1")).hasToString("http://[::1]:1/");
  }
}
