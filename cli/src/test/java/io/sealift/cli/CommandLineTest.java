package io.sealift.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.client.ClientSettings;
import io.sealift.model.FailureCode;
import io.sealift.protocol.message.TextSanitizer;
import io.sealift.security.signature.KafkaRecordSignature;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CommandLineTest extends WithCoordinator {
  @TempDir Path directory;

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

  @ParameterizedTest
  @ValueSource(
      strings = {
        "web",
        "--listen :443",
        "--socket nbd --url-file urls",
        "--socket nbd --plain-http"
      })
  void imageServeRefusesUrlsAndNamesTheCommandsToUse(String arguments) {
    CliRun run = CliRun.of(Map.of(), ("image serve " + arguments).split(" "));

    assertThat(run.exitCode()).isEqualTo(2);
    assertThat(run.err())
        .contains("offers no URLs", "--socket", "'image follow'", "'image export'");
  }

  @Test
  void aMistypedCommandIsAnsweredWithTheNearestOne() {
    assertThat(CliRun.of(Map.of(), "imag", "list").err()).contains("did you mean image?");
    assertThat(CliRun.of(Map.of(), "image", "list", "--regon", "a").err())
        .contains("did you mean --region?");
    assertThat(CliRun.of(Map.of(), "qwerty").err())
        .startsWith("sealift: unknown command \"qwerty\"")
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
    CliRun run = run(line);

    assertThat(run.exitCode()).isEqualTo(2);
    assertThat(run.err()).startsWith("sealift: ").doesNotContain("\tat ");
    assertThat(run.out()).isEmpty();
    assertThat(proxy.seen).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"400, 4", "401, 4", "403, 4", "404, 3", "409, 4", "413, 4", "500, 1"})
  void aRefusalIsOneLineAndAnExitCode(int status, int exitCode) {
    proxy.alterStatus("GET /v1/images/.*", status);

    CliRun run = run("image show m-11111111111111111111");

    assertThat(run.exitCode()).isEqualTo(exitCode);
    assertThat(run.err().lines())
        .singleElement()
        .asString()
        .startsWith("sealift: ")
        .contains("there is no m-11111111111111111111");
  }

  @ParameterizedTest
  @ValueSource(strings = {"../keys", "m%2f1", "", "m 1", "m-1?x=y", "m\u202e1"})
  void aHostileIdIsNeverSent(String id) {
    CliRun run = CliRun.of(environment(), "image", "show", id);

    assertThat(run.exitCode()).isEqualTo(3);
    assertThat(proxy.seen).isEmpty();
  }

  @Test
  void aListIsATableOrTheAnswerItself() {
    String id = imported("web");
    String hostile = "web\u001b[2J\u009b31m\u202e";
    proxy.alter(
        "GET /v1/(images|names)",
        answer ->
            answer.findParents("name").forEach(named -> ((ObjectNode) named).put("name", hostile)));

    CliRun table = run("image list");
    CliRun json = run("image list --json");

    assertThat(table.out()).contains("1.0 MiB", "web?[2J?31m?");
    assertThat(json.json().at("/images/0/imageId").asText()).isEqualTo(id);
    assertThat(json.json().at("/images/0/name").asText()).isEqualTo(hostile);
    assertThat(json.out().lines()).hasSize(1);
    for (CliRun run : List.of(table, json)) {
      assertThat(run.out().strip().lines()).allMatch(TextSanitizer::isPrintable);
    }
  }

  @Test
  void aQueryIsEscapedAsItsSignatureExpects() {
    CliRun run = CliRun.of(environment(), "image", "list", "--search", "a b");

    assertThat(run.exitCode()).as(run.err()).isZero();
    assertThat(proxy.seen.get(0).target()).isEqualTo("/v1/names?search=a%20b");
  }

  @Test
  void aListOfJobsTellsThePlacesInTheQueue() {
    engine.hold("south");
    // Five copies run at once.
    IntStream.range(0, 5 + 3).forEach(number -> copying("south"));

    assertThat(run("job list").out()).contains("south waiting (place 3)");
  }

  @Test
  void aVerificationThatFailsPrintsItsResultToo() {
    String id = imported("web");
    engine.hold("north");
    proxy.before("GET /v1/operations/.*", number -> engine.findDamage("north"));

    CliRun run = run("image verify web --json");

    String failure = run.json().path("failure").asText();
    assertThat(run.exitCode()).isEqualTo(1);
    assertThat(run.out().strip())
        .isEqualTo(
            "{\"imageId\":\"%s\",\"verified\":false,\"failure\":%s}",
            id, run.json().path("failure"));
    assertThat(failure)
        .contains(
            "is damaged (region north reports: \"block 1 does not open\")", "Sealift repairs");
    assertThat(run.err()).isEqualTo("sealift: web:1 in north: %s%n", failure);
  }

  @Test
  void aCopySaysWhatItsUserSaid() {
    String id = imported("web");
    String keyId = json("key create --region south").get("keyId").asText();

    JsonNode job =
        json(
            "image copy %s --region north --to south=%s --to west=alias/acs/ecs --name copy --tag x=1 --tag y=2 --priority 7 --max-rate 50MiB --request-token t"
                .formatted(id, keyId));

    assertThat(job.path("jobId").asText()).startsWith("j-");
    assertThat(proxy.bodies("POST /v1/jobs"))
        .containsExactly(
            CliRun.parse(
                """
                {"requestToken":"t","region":"north","imageId":"%s","targets":[
                {"region":"south","encrypt":true,"keyId":"%s","name":"copy","tags":{"x":"1","y":"2"}},
                {"region":"west","encrypt":true,"name":"copy","tags":{"x":"1","y":"2"}}],
                "priority":7,"maxBytesPerSecond":52428800}
                """
                    .formatted(id, keyId)));
  }

  @Test
  void aDryRunSaysHowMuchIsSentAtMostWithoutAnEarlierCopy() {
    imported("web");
    // Estimates come from earlier copies, which take no time here.
    proxy.alter(
        "POST /v1/jobs",
        plan ->
            plan.withObject("/targets/1")
                .put("estimatedTransferBytes", 100)
                .put("estimatedSeconds", 4)
                .put("estimatedFullSeconds", 9)
                .put("waitingReason", "waits for hub south"));

    CliRun run = run("image copy web --to south,west --dry-run");

    assertThat(run.out().lines())
        .satisfiesExactly(
            first -> assertThat(first).startsWith("south: 400 B (at most 400 B to send) "),
            second ->
                assertThat(second)
                    .startsWith("west: 400 B (about 100 B to send, at most 400 B) ")
                    .contains(", about 4 s, ", "9 s if all data is sent"),
            third -> assertThat(third).isEqualTo("  waits for hub south"));
  }

  @ParameterizedTest
  @CsvSource({
    "50MiB, 52428800",
    "50M, 52428800",
    "64.5k, 66048",
    "50MB/s, 50000000",
    "20Mbit, 2500000",
    "none, 0"
  })
  void aLimitIsARateOrNone(String rate, long bytesPerSecond) {
    engine.hold("south");

    json("job limit %s --max-rate %s".formatted(copying("south"), rate));

    assertThat(lastBody()).isEqualTo("{'maxBytesPerSecond':%d}", bytesPerSecond);
  }

  @ParameterizedTest
  @ValueSource(strings = {"south", "south,west"})
  void watchingFailsWithATarget(String regions) {
    engine.hold("south");
    String job = copying(regions);
    engine.fail("south", FailureCode.KEY_DISABLED);

    CliRun run = run("job watch " + job);

    assertEnded(run, 1, "south: KEY_DISABLED: region south reports: \"because\" (");
    assertThat(run.err()).contains(json("job show " + job).findValue("advice").asText());
  }

  @Test
  void watchingEndsAsTheJobDoes() {
    engine.hold("west");
    String cancelled = copying("west");
    json("job cancel " + cancelled);

    assertThat(run("job watch " + copying("south")).exitCode()).isZero();
    assertThat(run("job watch " + cancelled).exitCode()).isEqualTo(5);
  }

  @Test
  void aClusterDirectoryNamesItsOwnEndpointAndKeys() throws IOException {
    StringBuilder file = new StringBuilder("# made by sealift up\n");
    environment()
        .forEach((name, value) -> file.append(name).append('=').append(value).append('\n'));
    Files.writeString(directory.resolve("client.env"), file);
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

    CliRun run = CliRun.withInput(environment(), request, "request", "sign", "--with-key");
    CliRun refused = CliRun.withInput(environment(), "{\"version\":2}", "request", "sign");

    assertThat(run.exitCode()).as(run.err()).isZero();
    String[] parts = run.out().strip().split("\t", -1);
    assertThat(parts).hasSize(3);
    assertThat(parts[1]).isEqualTo("t-1");
    String[] headers = parts[0].split(",", -1);
    String date = headers[1].substring("sealift-date:".length());
    assertThat(headers[0]).isEqualTo("sealift-access-key-id:ak-alice");
    assertThat(headers[2])
        .isEqualTo(
            "sealift-signature:"
                + KafkaRecordSignature.sign(
                    key.secret(),
                    "sealift.copy-requests",
                    "ak-alice",
                    date,
                    parts[2].getBytes(StandardCharsets.UTF_8)));
    assertThat(refused.exitCode()).isEqualTo(4);
    assertThat(refused.err()).contains("version");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "region rename",
        "region remov",
        "image rename",
        "image details",
        "remove",
        "key display",
        "image delete web --for"
      })
  void noDestructiveCommandIsSuggested(String line) {
    assertThat(CliRun.of(Map.of(), line.split(" ", -1)).err())
        .doesNotContainPattern("did you mean.*(remove|delete|release|disable|force)");
  }
}
