package io.sealift.cli.argument;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.cli.ApiProxy;
import io.sealift.cli.CliRun;
import io.sealift.cli.WithCoordinator;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a name, an id or the beginning of an id means, and what refusals name. */
class ObjectNamesTest extends WithCoordinator {
  private List<String> requests() {
    return proxy.seen.stream().map(ApiProxy.Request::target).toList();
  }

  @Test
  void theCoordinatorSaysWhatANameMeansAndThatARegionIsBehind() {
    String copy = json("job show " + copying("south")).at("/targets/0/imageId").asText();
    imported("web");
    proxy.reset();

    CliRun shown = run("image show web --region south");

    assertThat(shown.out()).contains(copy, "behind");
    assertThat(requests()).containsExactly("/v1/lookup?image=web&region=south");
  }

  @Test
  void severalSnapshotsOfOneNameAreListed() {
    imported("web");
    imported("web");
    List<String> ids = json("snapshot list").findValuesAsText("snapshotId");

    assertThat(run("snapshot delete web").err())
        .contains(
            "\"web\" means 2 snapshots", ids.get(0) + "  north  web", ids.get(1) + "  north  web");
    assertThat(proxy.seen).allMatch(request -> request.method().equals("GET"));
  }

  @Test
  void theBeginningOfAnIdIsEnough() {
    String id = imported("web");

    assertThat(json("image show " + id.substring(0, 10)).path("imageId").asText()).isEqualTo(id);
  }

  @ParameterizedTest
  @ValueSource(strings = {"image show %s", "image unshare %s bob"})
  void aNameDoesNotHideTheBeginningOfAnId(String line) {
    String id = imported("web");
    String name = id.substring(0, 10);
    imported(name);

    assertThat(run(line.formatted(name)).err()).contains("also the beginning of the id " + id);
    assertThat(proxy.seen).allMatch(request -> request.method().equals("GET"));
  }

  @Test
  void theBeginningOfAnOperationsIdIsEnough() {
    String id = waitingVerification();

    assertThat(run("operation cancel " + id.substring(0, 4)).out()).contains("cancelled " + id);
  }

  @Test
  void aWaitingOperationIsListedAndCancelled() {
    String id = waitingVerification();

    assertThat(run("operation list").out()).contains("verification  web:1  north   waiting");
    assertThat(run("operation cancel " + id).out()).isEqualTo("cancelled %s%n", id);
    assertThat(json("operation list").path("operations")).isEmpty();
  }

  private String waitingVerification() {
    imported("web");
    engine.stop("north");
    proxy.refuse("GET /v1/operations/.*", 500, 1);
    run("image verify web");
    return json("operation list").findValue("operationId").asText();
  }

  @Test
  void aMissingNameIsNotTakenForTheBeginningOfAnId() {
    String name = json("key create --region north").get("keyId").asText().substring(0, 5);
    proxy.reset();

    assertThat(run("key disable " + name).err()).contains("no key \"%s\"".formatted(name));
    assertThat(proxy.seen).allMatch(request -> request.method().equals("GET"));
  }

  @Test
  void wideNamesKeepTheColumnsOfATable() {
    json("key create --region north");
    proxy.alter("GET /v1/keys", list -> list.withObject("/keys/0").put("name", "本番用"));

    assertThat(run("key list").out()).contains("NAME    REGION", "本番用  north ");
  }

  @Test
  void aWholeIdNeedsNoSearch() {
    assertThat(run("image delete " + imported("web")).exitCode()).isZero();
    assertThat(proxy.seen.get(0).method()).isEqualTo("DELETE");
  }

  @Test
  void anUnknownNameIsNotFound() {

    CliRun run = run("image export web --output x.raw");

    assertThat(run.exitCode()).isEqualTo(3);
    assertThat(run.err()).isEqualTo("sealift: no image \"web\"; to see all: sealift image list\n");
  }

  @Test
  void aCopyFindsItsRegionAndTheKeysByTheirAliases() {
    String id = imported("web");
    String keyId = json("key create backup --region west").get("keyId").asText();

    json("image copy web --to south=default,west=backup --request-token t");

    assertThat(lastBody())
        .isEqualTo(
            "{'requestToken':'t','region':'north','imageId':'%s','targets':[{'region':'south','encrypt':false},{'region':'west','encrypt':true,'keyId':'%s'}]}",
            id, keyId);
  }

  @Test
  void theOlderVersionIsFoundInTheTargetRegion() {
    String older = json("job show " + copying("south")).at("/targets/0/imageId").asText();
    String id = imported("web");

    json("image copy %s --to south --base web --transfer compact --request-token t".formatted(id));

    assertThat(lastBody())
        .isEqualTo(
            "{'requestToken':'t','region':'north','imageId':'%s','targets':[{'region':'south','baseId':'%s'}],'transfer':'compact'}",
            id, older);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "image copy web --to south,east|--to east: unknown region \"east\"; there are: north,"
            + " south, west",
        "image copy web --to south=off|--to south=off: key off is disabled",
        "image copy web --region west --to south=default|--to south=default: the source has its own"
            + " key, so the copy needs a key other than the default one",
        "image copy web --to south --name x|--name x: must have 2 to 128 characters, has 1",
        "image copy web --to south --max-rate 1|--max-rate 1: must be 65536 or more, not 1",
        "account list|only an administrator may do this"
      })
  void aRefusalNamesWhatTheUserTyped(String line, String shown) {
    imported("web");
    json("key create off --region south");
    json("key disable off");
    json("image copy web --to west=service");

    assertThat(run(line).err()).isEqualTo("sealift: %s%n", shown);
  }

  @Test
  void aRefusalOfAnImageNamesItAsTheUserTypedIt() {
    String id = imported("web");
    proxy.before("POST /v1/jobs", number -> json("image delete " + id));

    assertThat(run("image copy web --to south").err())
        .isEqualTo("sealift: web: there is no image %s in region north%n", id);
  }

  @ParameterizedTest
  @CsvSource({"imageId, web", "targets[0].region, --to east", "targets[0].encrypt, --to east"})
  void theWordsOfARefusalDoNotDecideWhatIsPrinted(String field, String typed) {
    imported("web");
    proxy.alterRefusals(
        "POST /v1/jobs", refusal -> refusal.put("field", field).put("text", "web is not in east"));

    assertThat(run("image copy web --to east").err())
        .isEqualTo("sealift: %s: web is not in east%n", typed);
  }

  @Test
  void aRefusalOfAnUnknownFieldKeepsItsName() {
    imported("web");
    proxy.alterRefusals(
        "POST /v1/jobs",
        refusal ->
            refusal
                .put("field", "unheardOf")
                .put("message", "unheardOf: is missing")
                .put("text", "is missing"));

    assertEnded(run("image copy web --to east"), 3, "sealift: unheardOf: is missing");
  }

  @Test
  void anImportTakesTheOnlyRegionAndListsSeveral() {
    CliRun run = run("image import web.qcow2");

    assertThat(run.exitCode()).isEqualTo(2);
    assertThat(run.err())
        .isEqualTo("sealift: --region: name one of the regions: north, south, west\n");
  }

  @Test
  void anEmptyListOfAnUnknownRegionIsRefused() {

    assertThat(run("image list --region nowhere").err())
        .isEqualTo(
            "sealift: --region: unknown region \"nowhere\"; there are: north, south," + " west\n");
    assertThat(run("image list --region north").exitCode()).isZero();
  }

  @Test
  void aTableOfJobsFitsInto80Columns() {
    engine.hold("south");
    engine.ago(Duration.ofMinutes(1), () -> copying("south,west"));
    engine.finish("south", 2);

    List<String> lines = run("job list --state running").out().lines().toList();

    assertThat(lines).hasSize(2).allMatch(line -> line.length() <= 80);
    assertThat(lines.get(1)).startsWith("web:1 ").contains("south 25%, west ", " ago");
  }
}
