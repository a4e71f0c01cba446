package io.sealift.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.client.ClientSettings;
import io.sealift.protocol.ForeignText;
import io.sealift.signature.RecordSignature;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CommandLineTest {
  @TempDir Path directory;
  private FakeCoordinator coordinator = new FakeCoordinator();

  @AfterEach
  void stop() {
    coordinator.close();
  }

  @Test
  void aMissingFileOfAuthoritiesIsNamed() {
    CliRun run =
        CliRun.of(
            Map.of(
                ClientSettings.ENDPOINT,
                "https://localhost:1",
                ClientSettings.ACCESS_KEY_ID,
                "ak-1",
                ClientSettings.ACCESS_KEY_SECRET,
                "secret",
                ClientSettings.AUTHORITIES,
                "/nowhere/ca.pem"),
            "image",
            "list");

    assertThat(run.exitCode()).isEqualTo(2);
    assertThat(run.err())
        .isEqualTo("sealift: SEALIFT_CA: /nowhere/ca.pem: there is no such file\n");
  }

  @Test
  void theHelpOfACopyNamesEachThingOnce() {
    CliRun run = CliRun.of(Map.of(), "image", "copy", "--help");

    assertThat(run.out().lines().findFirst().orElse(""))
        .isEqualTo("Usage: sealift image copy NAME --to=REGION[=KEY][,REGION...] [OPTIONS]");
  }

  @Test
  void aMistypedCommandIsAnsweredWithTheNearestOne() {
    assertThat(CliRun.of(Map.of(), "imag", "list").err()).contains("did you mean image?");
    assertThat(CliRun.of(Map.of(), "image", "list", "--regon", "a").err())
        .contains("did you mean --region?");
    assertThat(CliRun.of(Map.of(), "nonsense").err())
        .startsWith("sealift: unknown command \"nonsense\"")
        .doesNotContain("did you mean");
  }

  @ParameterizedTest
  @CsvSource({
    "--json image list, options follow the command",
    "job limit j-1 --max-rate 0, must be more than 0; none removes the limit"
  })
  void aWrongOptionIsAnsweredWithTheRightWay(String line, String advice) {
    assertThat(CliRun.of(Map.of(), line.split(" ", -1)).err()).contains(advice);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "nonsense",
        "image copy m-1",
        "image copy m-1 --region a",
        "image copy --to b",
        "image list --colour",
        "job limit j-1",
        "image import --region a -",
        "job limit j-1 --max-rate fast",
        "job limit j-1 --priority 10",
        "image copy m-1 --region a --to b --priority x",
        "image export m-1 --region a"
      })
  void aWrongCommandLineIsUsage(String line) {
    CliRun run = CliRun.of(coordinator.environment(), line.split(" ", -1));

    assertThat(run.exitCode()).isEqualTo(2);
    assertThat(run.err()).startsWith("sealift: ").doesNotContain("\tat ");
    assertThat(run.out()).isEmpty();
    assertThat(coordinator.seen).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"400, 4", "401, 4", "403, 4", "404, 3", "409, 4", "413, 4", "500, 1"})
  void aRefusalIsOneLineAndAnExitCode(int status, int exitCode) {
    coordinator.replies.put("GET /v1/images/m-1", FakeCoordinator.error(status, "SomeCode"));

    CliRun run = CliRun.of(coordinator.environment(), "image", "show", "m-1");

    assertThat(run.exitCode()).isEqualTo(exitCode);
    assertThat(run.err()).isEqualTo("sealift: field: reason" + System.lineSeparator());
  }

  @ParameterizedTest
  @ValueSource(strings = {"../keys", "m%2f1", "", "m 1", "m-1?x=y", "m\u202e1"})
  void aHostileIdIsNeverSent(String id) {
    CliRun run = CliRun.of(coordinator.environment(), "image", "show", id);

    assertThat(run.exitCode()).isEqualTo(3);
    assertThat(coordinator.seen).isEmpty();
  }

  @Test
  void aListIsATableOrTheAnswerItself() {
    coordinator.replies.put(
        "GET /v1/images",
        new FakeCoordinator.Reply(
            200,
            "{\"images\":[{\"imageId\":\"m-1\",\"region\":\"a\",\"name\":\"web\\u001b[2J\\u009b31m\\u202e\",\"status\":\"AVAILABLE\","
                + "\"progress\":100,\"disks\":[{\"sizeBytes\":1073741824,\"storedBytes\":1024}]}]}"));

    coordinator.replies.put(
        "GET /v1/families",
        new FakeCoordinator.Reply(
            200,
            "{\"families\":[{\"name\":\"web\\u001b[2J\\u009b31m\\u202e\",\"versions\":[{\"version\":1,\"sizeBytes\":1073741824,"
                + "\"createdAt\":\"2026-01-01T00:00:00Z\",\"regions\":[{\"region\":\"a\"}]}]}]}"));

    CliRun table = CliRun.of(coordinator.environment(), "image", "list", "--search", "a b");
    CliRun json = CliRun.of(coordinator.environment(), "image", "list", "--json");

    assertThat(table.out()).contains("1.0 GiB", "web?[2J?31m?");
    assertThat(coordinator.seen.get(0).pathAndQuery()).isEqualTo("/v1/families?search=a%20b");
    assertThat(json.json().path("images").path(0).path("imageId").asText()).isEqualTo("m-1");
    assertThat(json.json().at("/images/0/name").asText()).isEqualTo("web\u001b[2J\u009b31m\u202e");
    assertThat(json.out().lines()).hasSize(1);
    for (CliRun run : List.of(table, json)) {
      assertThat(run.out().strip().lines()).allMatch(ForeignText::isPrintable);
    }
  }

  @Test
  void aListOfJobsTellsThePlacesInTheQueue() {
    coordinator.replies.put(
        "GET /v1/jobs",
        new FakeCoordinator.Reply(
            200,
            "{\"jobs\":[{\"jobId\":\"j-1\",\"targets\":[{\"region\":\"b\",\"state\":\"WAITING\","
                + "\"progress\":0,\"queuePlace\":3}]}]}"));

    assertThat(CliRun.of(coordinator.environment(), "job", "list").out())
        .contains("b waiting (place 3)");
  }

  @Test
  void aVerificationThatFailsPrintsItsResultToo() {
    coordinator.replies.put(
        "POST /v1/images/m-1/verify", new FakeCoordinator.Reply(202, "{\"operationId\":\"o-1\"}"));
    coordinator.replies.put(
        "GET /v1/operations/o-1",
        new FakeCoordinator.Reply(200, "{\"state\":\"FAILED\",\"failure\":\"block 3 is bad\"}"));

    coordinator.replies.put(
        "GET /v1/images/m-1", new FakeCoordinator.Reply(200, "{\"imageId\":\"m-1\"}"));

    CliRun run = CliRun.of(coordinator.environment(), "image", "verify", "m-1", "--json");

    assertThat(run.exitCode()).isEqualTo(1);
    assertThat(run.out().strip())
        .isEqualTo("{\"imageId\":\"m-1\",\"verified\":false,\"failure\":\"block 3 is bad\"}");
    assertThat(run.err()).isEqualTo("sealift: block 3 is bad" + System.lineSeparator());
  }

  @Test
  void aCopySaysWhatItsUserSaid() {
    coordinator.replies.put(
        "GET /v1/images/m-1",
        new FakeCoordinator.Reply(200, "{\"imageId\":\"m-1\",\"region\":\"a\",\"name\":\"web\"}"));
    coordinator.replies.put("GET /v1/images", new FakeCoordinator.Reply(200, "{\"images\":[]}"));
    coordinator.replies.put(
        "GET /v1/keys/key-1", new FakeCoordinator.Reply(200, "{\"keyId\":\"key-1\"}"));
    coordinator.replies.put(
        "POST /v1/jobs",
        new FakeCoordinator.Reply(
            202,
            "{\"jobId\":\"j-1\",\"targets\":[{\"region\":\"b\",\"imageId\":\"m-2\",\"snapshotIds\":[]}]}"));

    CliRun run =
        CliRun.of(
            coordinator.environment(),
            ("image copy m-1 --region a --to b --to c=key-1 --to d=alias/acs/ecs --name copy --tag"
                    + " x=1 --tag y=2 --priority 7 --max-rate 50MiB --request-token t --json")
                .split(" ", -1));

    assertThat(run.exitCode()).as(run.err()).isZero();
    assertThat(run.json().path("jobId").asText()).isEqualTo("j-1");
    assertThat(coordinator.seen.get(coordinator.seen.size() - 1).body())
        .isEqualTo(
            "{\"requestToken\":\"t\",\"region\":\"a\",\"imageId\":\"m-1\",\"targets\":["
                + "{\"region\":\"b\",\"name\":\"copy\",\"tags\":{\"x\":\"1\",\"y\":\"2\"}},"
                + "{\"region\":\"c\",\"encrypt\":true,\"keyId\":\"key-1\",\"name\":\"copy\",\"tags\":{\"x\":\"1\",\"y\":\"2\"}},"
                + "{\"region\":\"d\",\"encrypt\":true,\"name\":\"copy\",\"tags\":{\"x\":\"1\",\"y\":\"2\"}}],"
                + "\"priority\":7,\"maxBytesPerSecond\":52428800}");
  }

  @Test
  void aDryRunSaysHowMuchIsSentAtMostWithoutAnEarlierCopy() {
    coordinator.replies.put(
        "GET /v1/images/m-1",
        new FakeCoordinator.Reply(200, "{\"imageId\":\"m-1\",\"region\":\"a\",\"name\":\"web\"}"));
    coordinator.replies.put("GET /v1/images", new FakeCoordinator.Reply(200, "{\"images\":[]}"));
    coordinator.replies.put(
        "POST /v1/jobs",
        new FakeCoordinator.Reply(
            200,
            """
            {"dryRun":true,"targets":[{"region":"b","bytes":2097152,"queuePlace":0},\
            {"region":"c","bytes":2097152,"queuePlace":0,"estimatedTransferBytes":1048576,\
            "estimatedSeconds":4,"estimatedFullSeconds":9,"waitingReason":"waits for hub b"}]}\
            """));

    CliRun run =
        CliRun.of(coordinator.environment(), "image", "copy", "m-1", "--to", "b,c", "--dry-run");

    assertThat(run.out().lines())
        .satisfiesExactly(
            first -> assertThat(first).startsWith("b: 2.0 MiB (at most 2.0 MiB to send), "),
            second ->
                assertThat(second)
                    .startsWith("c: 2.0 MiB (about 1.0 MiB to send, at most 2.0 MiB), about 4 s, ")
                    .contains("9 s if all data is sent"),
            third -> assertThat(third).isEqualTo("  waits for hub b"));
  }

  @ParameterizedTest
  @CsvSource({"50MiB, 52428800", "50M, 52428800", "1.5k, 1536", "50MB/s, 50000000", "none, 0"})
  void aLimitIsARateOrNone(String rate, long bytesPerSecond) {
    String job = "j-11111111111111111111";
    coordinator.replies.put(
        "POST /v1/jobs/%s/limit".formatted(job), new FakeCoordinator.Reply(200, "{}"));

    CliRun run = CliRun.of(coordinator.environment(), "job", "limit", job, "--max-rate", rate);

    assertThat(run.exitCode()).as(run.err()).isZero();
    assertThat(coordinator.seen.get(0).body())
        .isEqualTo("{\"maxBytesPerSecond\":%d}".formatted(bytesPerSecond));
  }

  @ParameterizedTest
  @CsvSource({"SUCCEEDED, 0", "PARTIALLY_SUCCEEDED, 1", "FAILED, 1", "CANCELLED, 5"})
  void watchingEndsAsTheJobDoes(String state, int exitCode) {
    coordinator.replies.put(
        "GET /v1/jobs/j-1",
        new FakeCoordinator.Reply(
            200,
            "{\"jobId\":\"j-1\",\"state\":\"%s\",\"targets\":[{\"region\":\"b\",\"state\":\"CREATE_FAILED\","
                    .formatted(state)
                + "\"failure\":{\"code\":\"KEY_DISABLED\",\"message\":\"key k\",\"advice\":\"enable"
                + " it\"}}]}"));

    CliRun run = CliRun.of(coordinator.environment(), "job", "watch", "j-1");

    assertThat(run.exitCode()).isEqualTo(exitCode);
    assertThat(run.err()).contains("b: KEY_DISABLED: key k (enable it)");
  }

  @Test
  void aClusterDirectoryNamesItsOwnEndpointAndKeys() throws IOException {
    StringBuilder file = new StringBuilder("# made by sealift up\n");
    coordinator
        .environment()
        .forEach((name, value) -> file.append(name).append('=').append(value).append('\n'));
    Files.writeString(directory.resolve("client.env"), file);
    coordinator.replies.put("GET /v1/regions", new FakeCoordinator.Reply(200, "{\"regions\":[]}"));
    Map<String, String> wrong = Map.of("SEALIFT_ENDPOINT", "http://127.0.0.1:1");

    assertThat(CliRun.of(wrong, "region", "list", "--dir", directory.toString()).exitCode())
        .isZero();
    assertThat(CliRun.of(Map.of("SEALIFT_DIR", directory.toString()), "region", "list").exitCode())
        .isZero();
    assertThat(CliRun.of(wrong, "region", "list").exitCode()).isEqualTo(2);
    CliRun missing =
        CliRun.of(Map.of(), "region", "list", "--dir", directory.resolve("no").toString());
    assertThat(missing.exitCode()).isEqualTo(2);
    assertThat(missing.err()).contains("client.env");
  }

  @Test
  void aSignedRequestIsALineForTheConsoleProducer() {
    String request =
        "{ \"version\": 1, \"requestToken\": \"t-1\", \"region\": \"a\", \"imageId\": \"m-1\",\n"
            + " \"targets\": [{\"region\": \"b\"}] }";

    CliRun run =
        CliRun.withInput(coordinator.environment(), request, "request", "sign", "--with-key");
    CliRun refused =
        CliRun.withInput(coordinator.environment(), "{\"version\":2}", "request", "sign");

    assertThat(run.exitCode()).as(run.err()).isZero();
    String[] parts = run.out().strip().split("\t", -1);
    assertThat(parts).hasSize(3);
    assertThat(parts[1]).isEqualTo("t-1");
    String[] headers = parts[0].split(",", -1);
    String date = headers[1].substring("sealift-date:".length());
    assertThat(headers[0]).isEqualTo("sealift-access-key-id:AKtest");
    assertThat(headers[2])
        .isEqualTo(
            "sealift-signature:"
                + RecordSignature.sign(
                    FakeCoordinator.KEY.secret(),
                    "sealift.copy-requests",
                    "AKtest",
                    date,
                    parts[2].getBytes(StandardCharsets.UTF_8)));
    assertThat(refused.exitCode()).isEqualTo(4);
    assertThat(refused.err()).contains("version");
  }
}
