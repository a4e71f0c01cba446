package io.sealift.coordinator.api;

import static io.sealift.coordinator.api.FakeJournal.ALICE;
import static io.sealift.coordinator.api.FakeJournal.EAST;
import static io.sealift.coordinator.api.FakeJournal.WEST;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.coordinator.TestAgents;
import io.sealift.coordinator.problem.ProblemCode;
import io.sealift.coordinator.state.AccessScope;
import io.sealift.coordinator.state.Account;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.KeyPermission;
import io.sealift.security.signature.AccessKey;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A coordinator that has just heard an agent of each region, and its list of problems. */
public abstract class ProblemsFixture {
  public ApiFixture api;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    api = new ApiFixture(directory);
    pass(0, EAST, WEST);
  }

  @AfterEach
  void stop() {
    api.close();
  }

  /** Lets time pass, and then hears an agent of each of these regions. */
  public void pass(int seconds, RegionId... heard) {
    api.now = api.now.plusSeconds(seconds);
    for (RegionId region : heard) {
      api.agents.recordRegistration(
          TestAgents.agent("a-" + region, region, 1, 1, api.now), api.now);
    }
  }

  public AccessKey scoped(KeyPermission allow, RegionId region, String image) {
    AccessKey key = new AccessKey("ak-scoped", "scoped-secret");
    AccessScope scope = new AccessScope(allow, List.of(region), List.of(image));
    String sealed = api.sealer.seal(key.id(), key.secret());
    api.cluster.account(
        ALICE,
        AccountRole.OPERATOR,
        new Account.StoredAccessKey(
            key.id(), sealed, true, Optional.of(scope), Optional.empty(), Optional.empty()));
    return key;
  }

  public Stream<JsonNode> problems(AccessKey caller) throws Exception {
    ApiFixture.Reply reply = api.get(caller, "/v1/problems");
    assertThat(reply.status()).as(reply.text()).isEqualTo(200);
    return reply.json().path("problems").valueStream();
  }

  public List<String> listed(AccessKey caller) throws Exception {
    return problems(caller)
        .map(one -> one.path("code").asText() + " " + one.path("subject").asText())
        .toList();
  }

  /** Returns the messages below the first problem with this code. */
  public List<String> consequences(AccessKey caller, ProblemCode code) throws Exception {
    return problem(caller, code).path("consequences").findValuesAsText("message");
  }

  public JsonNode problem(AccessKey caller, ProblemCode code) throws Exception {
    return problems(caller)
        .filter(one -> one.path("code").asText().equals(code.name()))
        .findFirst()
        .orElseThrow();
  }
}
