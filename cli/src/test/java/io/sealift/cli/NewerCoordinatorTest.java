package io.sealift.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.sealift.coordinator.api.MemoryCoordinator;
import io.sealift.model.FailureCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The proxy plays a later release: each object has an unknown field, each enum an unknown value.
 */
class NewerCoordinatorTest extends WithTransfers {
  private static final String FIELD = "fieldOfTheFuture";
  private static final String VALUE = "VALUE_OF_THE_FUTURE";

  /** Users choose the keys of these objects, so a release adds none. */
  private static final Set<String> MAPS = Set.of("tags");

  @Override
  protected List<String> regions() {
    return List.of("a", "south", "west");
  }

  private void addFields() {
    proxy.alter(
        ".*",
        answer -> {
          objects(answer).forEach(object -> object.putObject(FIELD).put("since", 2));
          // Its keys are regions, not fields.
          answer.findValues("keepIn").forEach(map -> ((ObjectNode) map).remove(FIELD));
        });
  }

  /** Replaces the values of all enums, unless they are in a field with this name. */
  private void replaceValues(String except) {
    proxy.alter(
        ".*",
        answer -> {
          for (ObjectNode object : objects(answer)) {
            object.properties().stream()
                .filter(field -> !field.getKey().equals(except) && isConstant(field.getValue()))
                .forEach(field -> field.setValue(TextNode.valueOf(VALUE)));
          }
        });
  }

  private static boolean isConstant(JsonNode value) {
    return value.asText().matches("[A-Z][A-Z_]+");
  }

  private static List<ObjectNode> objects(JsonNode node) {
    List<ObjectNode> found = new ArrayList<>();
    if (node instanceof ObjectNode object) {
      found.add(object);
      object
          .propertyStream()
          .filter(field -> !MAPS.contains(field.getKey()))
          .forEach(field -> found.addAll(objects(field.getValue())));
    } else {
      node.forEach(element -> found.addAll(objects(element)));
    }
    return found;
  }

  /** Creates objects of each kind. Returns a job with a finished and a failed target. */
  private String fillCluster() {
    engine.hold("west");
    String job = copying("south,west");
    engine.fail("west", FailureCode.KEY_DISABLED);
    json("key create prod --region south");
    json("image share web bob");
    imported("db");
    json("image replicate db --to south,west");
    return job;
  }

  @Test
  void listsAndDetailsShowUnknownValuesAndJsonKeepsThem() {
    String job = fillCluster();
    addFields();
    replaceValues("");

    assertAll(
        Stream.of(
                "image list",
                "image list web",
                "image show web:1",
                "snapshot list",
                "key list",
                "key show prod",
                "job list",
                "job show " + job,
                "region list",
                "image copy web:1 --to west --dry-run")
            .map(line ->
                () -> {
                  assertAllSucceed(line);
                  assertThat(json(line).toString()).as(line).contains(FIELD);
                }));
    assertThat(run("job list").out()).containsIgnoringCase("future");
    assertThat(json("job show " + job).path("state").asText()).isEqualTo(VALUE);
  }

  @Test
  void changesAndAdministrationWork() {
    String job = fillCluster();
    addFields();
    replaceValues("");

    assertAllSucceed(
        "image pin web:1",
        "image replicate db --keep 5",
        "job retry " + job,
        "job pause " + job,
        "job cancel " + job,
        "image unshare web bob",
        "operation list");
    key = MemoryCoordinator.ADMINISTRATOR;
    assertAllSucceed(
        "account create ci",
        "account list",
        "region set west --via south",
        "region remove west --dry-run");
  }

  private void assertAllSucceed(String... lines) {
    assertAll(
        Stream.of(lines)
            .map(line ->
                () -> {
                  CliRun run = run(line);
                  assertThat(run.exitCode()).as(line + ": " + run.err()).isZero();
                }));
  }

  @Test
  void statusShowsAProblemOfAnUnknownKind() {
    fillCluster();
    engine.stop("west");
    addFields();
    replaceValues("");

    assertThat(run("status").out()).contains("south", "Problem: west is offline");
    assertThat(run("status --json").json().toString()).contains(FIELD, VALUE);
  }

  @Test
  void workIsFollowedToItsEnd() throws IOException {
    Path system = disk("system.raw", 1 << 20, 0, 5);
    Path output = directory.resolve("out.raw");
    addFields();
    replaceValues("state");

    assertAllSucceed(
        "image import --region a " + system,
        "image copy system --to south --wait",
        "image verify system --region a",
        "key create prod --region a",
        "image export system --region a --output " + output);
    assertThat(output).hasSameBinaryContentAs(system);
  }

  /** Exit 0 would claim a success that the command cannot know. */
  @Test
  void aJobInAnUnknownStateIsNoSuccess() {
    String job = copying("south");
    replaceValues("");

    CliRun run = run("job watch %s --timeout 2s".formatted(job));

    assertThat(run.exitCode()).isEqualTo(1);
    assertThat(run.out() + run.err()).containsIgnoringCase("future").doesNotContain("\tat ");
  }

  @Test
  void aKeyIsNotRotatedIntoOneWithoutTheUnknownLimitsOfItsScope() {
    key = MemoryCoordinator.ADMINISTRATOR;
    json("account create ci");
    String first =
        json("account key-create ci --allow pull --region south --image web")
            .path("accessKeyId")
            .asText();
    String second = json("account key-rotate ci " + first).path("accessKeyId").asText();
    addFields();

    assertEnded(run("account key-rotate ci " + second), 4, "is from a newer release");
    List<JsonNode> requests = proxy.bodies("POST /v1/accounts/ci/keys");
    assertThat(requests).containsExactly(requests.get(0), requests.get(0));
  }

  @Test
  void anUnknownRefusalShowsItsMessage() {
    imported("web");
    proxy.alterRefusals(
        ".*", refusal -> refusal.put("code", VALUE).put("reason", VALUE).put(FIELD, 2));

    assertEnded(run("image copy web --to south --max-rate 1"), 4, "must be 65536 or more");
  }
}
