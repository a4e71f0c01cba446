package io.sealift.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a name, an id or the beginning of an id means, and what refusals name. */
class ObjectNamesTest {
  private static final String ORIGINAL = image("m-11111111111111111111", "north", "AVAILABLE", "");
  private static final String COPY =
      image("m-22222222222222222222", "south", "AVAILABLE", "m-11111111111111111111");
  private final FakeCoordinator coordinator = new FakeCoordinator();

  @AfterEach
  void stop() {
    coordinator.close();
  }

  private static String image(String id, String region, String status, String source) {
    return """
    {"imageId":"%s","region":"%s","name":"web","status":"%s","disks":[],\
    "createdAt":"2026-01-01T00:00:00Z"%s}\
    """
        .formatted(
            id, region, status, source.isEmpty() ? "" : ",\"sourceImageId\":\"" + source + "\"");
  }

  private void images(String... images) {
    reply("GET /v1/images", "{\"images\":[%s]}".formatted(String.join(",", images)));
    if (images.length > 0) {
      reply("GET /v1/lookup", "{\"image\":%s}".formatted(images[0]));
    }
  }

  private void noImage(String name) {
    coordinator.replies.put(
        "GET /v1/lookup",
        new FakeCoordinator.Reply(
            404,
            "{\"code\":\"NOT_FOUND\",\"reason\":\"NO_SUCH_IMAGE\",\"message\":\"imageId: there is no image %s\"}"
                .formatted(name)));
  }

  private void reply(String request, String json) {
    coordinator.replies.put(request, new FakeCoordinator.Reply(200, json));
  }

  private CliRun run(String line) {
    return CliRun.of(coordinator.environment(), line.split(" ", -1));
  }

  private List<String> requests() {
    return coordinator.seen.stream().map(FakeCoordinator.Seen::pathAndQuery).toList();
  }

  @Test
  void theCoordinatorSaysWhatANameMeansAndThatARegionIsBehind() {
    reply("GET /v1/lookup", "{\"image\":%s,\"notice\":\"region south is behind\"}".formatted(COPY));

    CliRun shown = run("image show web --region south");

    assertThat(shown.out()).contains("m-22222222222222222222", "region south is behind");
    assertThat(requests()).containsExactly("/v1/lookup?image=web&region=south");
  }

  @Test
  void severalSnapshotsOfOneNameAreListed() {
    reply(
        "GET /v1/snapshots",
        "{\"snapshots\":[{\"snapshotId\":\"s-1\",\"name\":\"web\"},{\"snapshotId\":\"s-2\",\"name\":\"web\"}]}");

    assertThat(run("snapshot delete web").err())
        .contains("\"web\" means 2 snapshots", "s-1  web", "s-2  web");
    assertThat(coordinator.seen).allMatch(request -> request.method().equals("GET"));
  }

  @Test
  void theBeginningOfAnIdIsEnough() {
    images(ORIGINAL);
    noImage("m-11111111");

    assertThat(run("image show m-11111111 --json").json().path("region").asText())
        .isEqualTo("north");
  }

  @ParameterizedTest
  @ValueSource(strings = {"image show m-11111111", "image unshare m-11111111 other"})
  void aNameDoesNotHideTheBeginningOfAnId(String line) {
    images(COPY, ORIGINAL);
    reply("GET /v1/families", "{\"families\":[{\"name\":\"m-11111111\"}]}");

    assertThat(run(line).err()).contains("also the beginning of the id m-11111111111111111111");
    assertThat(coordinator.seen).allMatch(request -> request.method().equals("GET"));
  }

  @Test
  void theBeginningOfAnOperationsIdIsEnough() {
    reply("GET /v1/operations", "{\"operations\":[{\"operationId\":\"j-123\"}]}");
    reply("POST /v1/operations/j-123/cancel", "{}");

    assertThat(run("operation cancel j-12").out()).contains("cancelled j-123");
  }

  @Test
  void aMissingNameIsNotTakenForTheBeginningOfAnId() {
    reply("GET /v1/keys", "{\"keys\":[{\"keyId\":\"key-11111111111111111111\"}]}");

    assertThat(run("key disable key-1").err()).contains("no key \"key-1\"");
    assertThat(coordinator.seen).allMatch(request -> request.method().equals("GET"));
  }

  @Test
  void wideNamesKeepTheColumnsOfATable() {
    reply("GET /v1/keys", "{\"keys\":[{\"name\":\"本番用\",\"region\":\"a\"}]}");

    assertThat(run("key list").out()).contains("NAME    REGION", "本番用  a ");
  }

  @Test
  void aWholeIdNeedsNoSearch() {
    reply("DELETE /v1/images/m-11111111111111111111", "{}");

    assertThat(run("image delete m-11111111111111111111").exitCode()).isZero();
    assertThat(coordinator.seen).hasSize(1);
  }

  @Test
  void anUnknownNameIsNotFound() {
    noImage("web");

    CliRun run = run("image export web --output x.raw");

    assertThat(run.exitCode()).isEqualTo(3);
    assertThat(run.err())
        .isEqualTo("sealift: no image \"web\"; to see all, run sealift image list\n");
  }

  @Test
  void aCopyFindsItsRegionAndTheKeysByTheirAliases() {
    images(ORIGINAL);
    reply("GET /v1/keys", "{\"keys\":[{\"keyId\":\"key-1\",\"aliases\":[\"alias/backup\"]}]}");
    reply("POST /v1/jobs", "{\"jobId\":\"j-1\",\"targets\":[]}");

    CliRun run = run("image copy web --to south,west=backup --to east=default --request-token t");

    assertThat(run.exitCode()).as(run.err()).isZero();
    assertThat(coordinator.seen.get(coordinator.seen.size() - 1).body())
        .isEqualTo(
            "{\"requestToken\":\"t\",\"region\":\"north\",\"imageId\":\"m-11111111111111111111\","
                + "\"targets\":[{\"region\":\"south\"},{\"region\":\"west\",\"encrypt\":true,"
                + "\"keyId\":\"key-1\"},{\"region\":\"east\",\"encrypt\":false}]}");
  }

  @Test
  void theOlderVersionIsFoundInTheTargetRegion() {
    images(COPY);
    reply("GET /v1/images/m-11111111111111111111", ORIGINAL);
    reply("POST /v1/jobs", "{\"jobId\":\"j-1\",\"targets\":[]}");

    CliRun run =
        run(
            "image copy m-11111111111111111111 --to south --base web --transfer compact"
                + " --request-token t --json");

    assertThat(run.exitCode()).as(run.err()).isZero();
    assertThat(requests()).contains("/v1/lookup?image=web&region=south");
    assertThat(coordinator.seen.get(coordinator.seen.size() - 1).body())
        .isEqualTo(
            "{\"requestToken\":\"t\",\"region\":\"north\",\"imageId\":\"m-11111111111111111111\","
                + "\"targets\":[{\"region\":\"south\",\"baseId\":\"m-22222222222222222222\"}],"
                + "\"transfer\":\"compact\"}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "targets[1].region: unknown region \"west\"; there are: a|--to: unknown region \"west\";"
            + " there are: a",
        "targets[0].keyId: is not enabled|--to south: is not enabled",
        "targets[0].encrypt: a copy within region south needs a key|--to south: a copy within"
            + " region south needs a key: --to south=KEY",
        "targets[0].name: must have 2 to 128 characters|--name x: must have 2 to 128 characters",
        "maxBytesPerSecond: must be 65536 or more, not 1|--max-rate: must be 65536 or more, not 1",
        "imageId: no such image in region north|web: no such image in region north",
        "account: only an administrator may do this|only an administrator may do this",
        "unheardOf: is missing|unheardOf: is missing"
      })
  void aRefusalNamesWhatTheUserTyped(String refusal, String shown) {
    images(ORIGINAL);
    String escaped = refusal.replace("\"", "\\\"");
    coordinator.replies.put(
        "POST /v1/jobs",
        new FakeCoordinator.Reply(
            400, "{\"code\":\"INVALID\",\"message\":\"%s\"}".formatted(escaped)));

    CliRun run = run("image copy web --to south,west --name x --max-rate 1");

    assertThat(run.err()).isEqualTo("sealift: %s%n".formatted(shown));
  }

  @Test
  void anImportTakesTheOnlyRegionAndListsSeveral() {
    reply("GET /v1/regions", "{\"regions\":[{\"region\":\"north\"},{\"region\":\"south\"}]}");

    CliRun run = run("image import web.qcow2");

    assertThat(run.exitCode()).isEqualTo(2);
    assertThat(run.err()).isEqualTo("sealift: --region: name one of the regions: north, south\n");
  }

  @Test
  void anEmptyListOfAnUnknownRegionIsRefused() {
    images();
    reply("GET /v1/regions", "{\"regions\":[{\"region\":\"north\"}]}");

    assertThat(run("image list --region nowhere").err())
        .isEqualTo("sealift: --region: unknown region \"nowhere\"; there are: north\n");
    assertThat(run("image list --region north").exitCode()).isZero();
  }

  @Test
  void aTableOfJobsFitsInto80Columns() {
    reply(
        "GET /v1/jobs",
        """
        {"jobs":[{"jobId":"j-11111111111111111111","name":"web","state":"RUNNING",\
        "createdAt":"2026-01-01T00:00:00Z","targets":[\
        {"region":"south","state":"CREATING","progress":36},\
        {"region":"west","state":"AVAILABLE","progress":100}]}]}\
        """);

    List<String> lines = run("job list").out().lines().toList();

    assertThat(lines).hasSize(2).allMatch(line -> line.length() <= 80);
    assertThat(lines.get(1)).startsWith("web ").contains("south 36%, west ", " ago");
  }
}
