package io.sealift.cli.context;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.cli.CliRun;
import io.sealift.cli.WithTransfers;
import io.sealift.client.SavedContexts;
import io.sealift.client.TrialClusterStartupLock;
import java.io.OutputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands use and name the cluster that the user chose, and show its secrets to nobody else. */
class ClusterSelectionTest extends WithTransfers {

  /** A stranger could repeat a signed request after the next start. */
  @Test
  @Tag("gate")
  void nothingIsSentToThePortOfAStoppedCluster() throws Exception {
    Path trial = Files.createDirectory(directory.resolve("trial"));
    Files.write(
        trial.resolve("client.env"),
        environment().entrySet().stream().map(Object::toString).toList());
    int port = URI.create(environment().get("SEALIFT_ENDPOINT")).getPort();
    try (TrialClusterStartupLock listening = TrialClusterStartupLock.listening(trial, port)) {
      listening.acquire();
      assertThat(CliRun.of(Map.of(), "region", "list", "--dir=" + trial).exitCode()).isZero();
      piped("", 0, "region", "list", "--dir=trial");
    }
    proxy.seen.clear();

    assertThat(piped("", 1, "region", "list", "--dir=trial")).contains("no cluster answers");
    assertThat(proxy.seen).isEmpty();
  }

  @Test
  void theHintForAStoppedTrialStartsThatTrialFromAnyDirectory() throws Exception {
    Path trial = Files.createDirectory(directory.resolve("trial"));
    Map<String, String> user = Map.of("XDG_CONFIG_HOME", directory.toString());
    SavedContexts.of(user).saveTrial(trial, environment());
    TrialClusterStartupLock.listening(
            trial, URI.create(environment().get("SEALIFT_ENDPOINT")).getPort())
        .acquire()
        .close();

    assertThat(CliRun.of(user, "region", "list").err().strip())
        .endsWith("start it: sealift up --dir " + trial.toRealPath());
  }

  @Test
  void aFileAddsNoOptions() throws Exception {
    Path options = Files.writeString(directory.resolve("options"), "--help");

    CliRun run = CliRun.of(environment(), "account", "list", "ci", "@" + options);

    assertEnded(run, 2, "@");
  }

  @Test
  void loginReadsAPipe() throws Exception {
    assertThat(piped(loginWith(key.secret()), 0, "login")).contains("Logged in");
  }

  @Test
  void importsAndExportsNameClusterAndAccount() throws Exception {
    CliRun imported =
        CliRun.of(environment(), "image", "import", disk("web.raw", BLOCK, 0).toString());
    JsonNode exported = exporting(imported.out().strip(), directory.resolve("out.raw")).json();

    assertThat(imported.err())
        .contains("Cluster %s/ (SEALIFT_ENDPOINT), account alice".formatted(proxy.endpoint()));
    assertThat(exported.path("endpoint").asText()).startsWith(proxy.endpoint());
    assertThat(exported.path("accountId").asText()).isEqualTo("alice");
  }

  @ParameterizedTest
  @ValueSource(strings = {"/no/such/browser", "false"})
  void withoutAWorkingBrowserTheLinkIsPrinted(String browser) {
    CliRun run = console(browser);

    assertEnded(run, 0, "within two minutes");
    assertThat(run.out()).isEqualTo(proxy.endpoint() + "/console/#/link/hidden\n");
  }

  @Test
  void theBrowserGetsTheLinkInAPrivateFile() throws Exception {
    shell("mkfifo browser.args");
    shell("printf '#!/bin/sh\\necho \"$@\" >\"$0.args\"' >browser && chmod +x browser");

    console(directory.resolve("browser").toString());

    Path page = directory.resolve("sealift/console.html");
    assertThat(shell("timeout 60 cat browser.args")).isEqualTo(page.toUri().toString());
    assertThat(page).content().contains("/console/#/link/hidden");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(page)))
        .isEqualTo("rw-------");
  }

  private CliRun console(String browser) {
    proxy.alter("POST /v1/sign-in-links", link -> link.put("linkToken", "hidden"));
    Map<String, String> environment = new HashMap<>(environment());
    environment.putAll(Map.of("BROWSER", browser, "XDG_CONFIG_HOME", directory.toString()));
    return CliRun.of(environment, "console");
  }

  private String piped(String input, int exitCode, String... arguments) throws Exception {
    Path output = directory.resolve("output");
    Process process =
        process("SEALIFT_DIR= XDG_CONFIG_HOME=config", arguments)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      try (OutputStream pipe = process.getOutputStream()) {
        pipe.write(input.getBytes(StandardCharsets.UTF_8));
      }
      assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
      assertThat(process.exitValue()).as(Files.readString(output)).isEqualTo(exitCode);
      return Files.readString(output);
    } finally {
      process.destroyForcibly();
    }
  }

  @Test
  void hintsKeepTheChosenClusterAndDataStaysAsItIs() {
    Map<String, String> clone =
        Map.of("SEALIFT_COMMAND", "./sealift", "XDG_CONFIG_HOME", directory.toString());
    CliRun.withInput(clone, loginWith(key.secret()), "login", "--context=trial");
    String id = imported("web");
    String label = "run: sealift image delete web";
    proxy.alter("GET /v1/images/.*", image -> image.put("label", label));
    proxy.alterRefusals(
        "GET /v1/accounts",
        refusal ->
            refusal
                .putObject("remedy")
                .put("purpose", "to see why")
                .put("command", "image list")
                .putArray("arguments")
                .add("my web"));

    assertThat(CliRun.of(clone, "image", "show", id, "--context=trial").out()).contains(label);
    assertThat(
            CliRun.of(clone, "image", "list", "--region=with sealift job watch", "--context=trial")
                .err())
        .contains("with sealift job watch");
    assertThat(CliRun.of(clone, "account", "list", "--context=trial").err())
        .endsWith("; to see why: ./sealift image list --context trial 'my web'\n");
  }
}
