package io.sealift.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.client.ApiJson;
import io.sealift.coordinator.api.MemoryCoordinator;
import io.sealift.coordinator.decision.MemoryEngine;
import io.sealift.model.AccountId;
import io.sealift.protocol.message.TransferMode;
import io.sealift.security.authority.LoginString;
import io.sealift.security.signature.AccessKey;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Each test has a new cluster with the real API and the real deciders, behind a proxy. */
public abstract class WithCoordinator {
  protected static final AccountId ALICE = new AccountId("alice");

  protected MemoryCoordinator coordinator;
  protected MemoryEngine engine;
  protected ApiProxy proxy;

  /** The key that signs the commands. */
  protected AccessKey key = MemoryCoordinator.ALICE;

  protected List<String> regions() {
    return List.of("north", "south", "west");
  }

  /** The setting {@code copy.transfer}. */
  protected TransferMode transfer() {
    return TransferMode.AUTO;
  }

  @BeforeEach
  final void startCoordinator(@TempDir Path files) {
    start(files, regions());
  }

  /** Replaces the cluster by one with these regions. */
  protected void startOver(Path files, List<String> regions) {
    stopCoordinator();
    start(files, regions);
  }

  private void start(Path files, List<String> regions) {
    coordinator = new MemoryCoordinator(files, regions, transfer());
    engine = coordinator.engine();
    proxy = new ApiProxy(coordinator);
  }

  @AfterEach
  final void stopCoordinator() {
    proxy.close();
    coordinator.close();
  }

  protected Map<String, String> environment() {
    return Map.of(
        "SEALIFT_ENDPOINT",
        proxy.endpoint(),
        "SEALIFT_ACCESS_KEY_ID",
        key.id(),
        "SEALIFT_ACCESS_KEY_SECRET",
        key.secret());
  }

  protected String loginWith(String secret) {
    return new LoginString(proxy.endpoint(), new AccessKey(key.id(), secret), List.of()).text();
  }

  /** Runs a command. Each space separates two arguments. */
  protected CliRun run(String line) {
    return CliRun.of(environment(), line.split(" ", -1));
  }

  /** Runs a command that must succeed, and returns its result. */
  protected JsonNode json(String line) {
    CliRun run = run(line + " --json");
    assertThat(run.exitCode()).as(run.err()).isZero();
    return run.json();
  }

  /** Runs a command that must succeed, and returns a part of its result as a record. */
  protected <T> T decoded(String line, String pointer, Class<T> type) throws IOException {
    return ApiJson.decode(ApiJson.encode(json(line).at(pointer)), type);
  }

  /** Gives alice the next version of a name, in the first region. Returns the image's id. */
  protected String imported(String name) {
    return engine.imported(ALICE, regions().get(0), name).imageId().value();
  }

  /** Starts to copy a new version of web to these regions. Returns the job's id. */
  protected String copying(String regions) {
    return json("image copy %s --to %s".formatted(imported("web"), regions)).get("jobId").asText();
  }

  /** Returns the body of the last POST, with single quotes. */
  protected String lastBody() {
    List<JsonNode> bodies = proxy.bodies("POST .*");
    return bodies.getLast().toString().replace('"', '\'');
  }

  protected static void assertEnded(CliRun run, int exitCode, String message) {
    assertThat(run.err()).contains(message);
    assertThat(run.exitCode()).as(run.err()).isEqualTo(exitCode);
  }
}
