package io.sealift.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.cli.terminal.DoctorCheckFormatter;
import io.sealift.coordinator.api.MemoryCoordinator;
import io.sealift.model.FailureCode;
import io.sealift.protocol.api.DiagnosisApi;
import io.sealift.protocol.message.CheckResult;
import io.sealift.protocol.message.UntrustedText;
import io.sealift.security.signature.AccessKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** With a head office and thirty sites, each command that is no list fits on one screen. */
@Tag("gate")
class OneScreenTest extends WithTransfers {
  private static final List<String> SHOPS =
      IntStream.rangeClosed(1, 30).mapToObj("shop-%02d"::formatted).toList();

  @Override
  protected List<String> regions() {
    return Stream.concat(Stream.of("north"), SHOPS.stream()).toList();
  }

  /** Runs a command, which must name no more than a few sites in 24 rows of 80 columns. */
  private String screen(int exitCode, String line) {
    CliRun run = run(line);
    String text = run.out() + run.err();
    assertThat(run.exitCode()).as(text).isEqualTo(exitCode);
    assertThat(text.lines().mapToInt(each -> 1 + (each.length() - 1) / 80).sum())
        .as(text)
        .isLessThanOrEqualTo(24);
    assertThat(SHOPS.stream().filter(text::contains)).as(text).hasSizeLessThanOrEqualTo(12);
    return text;
  }

  private void replicated() {
    imported("web");
    screen(0, "image replicate web --to all");
  }

  @Test
  void statusCountsTheHealthyAndAsksForNoLinks() {
    replicated();
    engine.hold("shop-09");
    imported("web");
    assertThat(screen(0, "status"))
        .contains("31 of 31 online", "web:2 is in 30 of 31 regions, shop-09");
    assertThat(proxy.seen).noneMatch(request -> request.matches("GET /v1/links"));
    assertThat(run("status --all").out()).contains(SHOPS);
    assertThat(json("status").has("links")).isTrue();
  }

  @Test
  void statusFitsInAnOutageOfThreeHundredSitesWithManyProblems() {
    key = MemoryCoordinator.ADMINISTRATOR;
    coordinator.backUpWith("shop-01");
    json("backup new-key");
    SHOPS.forEach(engine::stop);
    screen(run("status").exitCode(), "status");
    proxy.alter(
        "GET /v1/regions",
        answer -> {
          ArrayNode all = answer.withArray("regions");
          for (int i = 0; i < 270; i++) {
            all.add(
                all.get(1).<ObjectNode>deepCopy().put("region", "a-site-with-a-long-name-" + i));
          }
        });
    proxy.alter(
        "GET /v1/problems",
        answer -> {
          ObjectNode real = (ObjectNode) answer.at("/problems/0");
          ArrayNode all = answer.putArray("problems");
          for (int i = 0; i < 300; i++) {
            all.add(
                real.deepCopy()
                    .put("code", "KIND_" + i / 30)
                    .put("message", "fault " + i)
                    .put("detail", "word ".repeat(40))
                    .put("severity", i < 30 ? "WARNING" : "NEEDS_PERSON"));
          }
        });

    assertThat(screen(1, "status"))
        .contains(
            "1 of 301 online",
            "fault 30 ",
            "fault 150 ",
            "265 problems and 30 warnings",
            "status --all");
    assertThat(run("status --all").out()).contains("fault 0 ", "fault 299 ");
  }

  @Test
  void anImportWaitsInAFewLinesAndAsksForOneVersion() throws IOException {
    replicated();
    SHOPS.forEach(engine::stop);
    List<Integer> versions = new CopyOnWriteArrayList<>();
    proxy.alter("GET /v1/names", answer -> versions.add(answer.at("/names/0/versions").size()));
    proxy.before(
        "GET /v1/names", poll -> SHOPS.stream().limit(10L * (poll - 1)).forEach(engine::recover));

    assertThat(
            screen(0, "image import %s --region north --wait".formatted(disk("web.raw", BLOCK, 0))))
        .contains("not connected", "web:2 is released: 31 of 31 regions");
    assertThat(versions).containsOnly(1);
  }

  @Test
  void changesOfVersionsAndRefusalsFit() {
    replicated();
    SHOPS.forEach(engine::stop);
    imported("web");
    proxy.alter(
        "GET /v1/sites",
        answer ->
            answer
                .get("sites")
                .forEach(site -> ((ObjectNode) site).put("behind", "its link is cut")));

    screen(4, "image release web:2");
    screen(0, "image release web:2 --force");
    screen(0, "image replicate web --keep 1 --dry-run --optional " + String.join(",", SHOPS));
    assertThat(screen(0, "image rollback web")).contains("each of 31 sites may still serve");
    screen(0, "image show web");
    screen(3, "image list --region nowhere");
    screen(3, "image replicate web --add nowhere");
    screen(0, "image replicate web --to north");
    screen(0, "image delete web --all-versions");
  }

  @Test
  void aCopyToAllAndItsJobFit() {
    imported("web");
    engine.hold("shop-09");
    screen(0, "image copy web --to all --dry-run");
    screen(0, "image copy web --to all");
    String job = json("job list --state running").findValue("jobId").asText();
    engine.fail("shop-09", FailureCode.NO_SPACE);

    assertThat(screen(0, "job show " + job)).contains("29 of 30 regions, shop-09 failed");
    assertThat(screen(1, "job watch " + job)).contains("shop-09: NO_SPACE");
    screen(0, "job retry " + job);
    assertThat(screen(0, "job cancel " + job)).contains("shop-09: cancel");
    assertThat(run("job list web:1").out()).contains(SHOPS);
  }

  @Test
  void aCopyThatJoinsTheJobsOfARuleFits() {
    SHOPS.forEach(engine::hold);
    replicated();
    proxy.before(
        "GET /v1/jobs/.*waitMillis.*",
        poll -> engine.recover(SHOPS.get(Math.max(0, SHOPS.size() - poll))));

    assertThat(screen(0, "image copy web --to all --wait")).contains("30 of 30 regions");
  }

  @Test
  void theCommandsOfAnAdministratorFit() {
    key = MemoryCoordinator.ADMINISTRATOR;
    screen(0, "rebuild");
    screen(0, "confirm-restore");
    screen(0, "region set %s --via north".formatted(String.join(",", SHOPS)));
    screen(0, "region remove north --dry-run");
    SHOPS.forEach(shop -> json("key create prod --region " + shop));
    screen(2, "key show prod");
  }

  @Test
  void backupsFit() throws IOException {
    key = MemoryCoordinator.ADMINISTRATOR;
    coordinator.backUpWith("shop-01");
    Path file =
        Files.writeString(
            directory.resolve("key"), json("backup new-key").path("recoveryKey").asText());
    proxy.alter(
        "GET /v1/backups",
        answer -> {
          ArrayNode all = answer.withArray("machines");
          SHOPS.stream()
              .skip(1)
              .forEach(shop ->
                  all.add(
                      all.get(1)
                          .<ObjectNode>deepCopy()
                          .put("region", shop)
                          .put("state", "FAILED")));
        });

    assertThat(screen(1, "backup create")).contains("2 safe, 29 failed");
    assertThat(screen(1, "backup check --recovery-key " + file)).contains("2 of 31 backups open");
  }

  @Test
  void theDoctorNamesAFailureAmongManyChecks() {
    List<DiagnosisApi.CheckJson> checks =
        Stream.concat(
                SHOPS.stream()
                    .flatMap(shop ->
                        Stream.of(
                            CheckResult.ok("name", shop), CheckResult.notChecked("port", shop))),
                Stream.of(CheckResult.failed("port", "Kafka", "open it")))
            .map(result -> DiagnosisApi.CheckJson.of(result, UntrustedText::text))
            .toList();

    assertThat(DoctorCheckFormatter.brief(checks))
        .hasSize(8)
        .anyMatch(line -> line.contains("Kafka"));
  }

  @Test
  void aVersionIsOneRowOfJobsOnEveryPage() {
    replicated();
    engine.hold("shop-09");
    imported("web");
    String job = json("job list --state running").findValue("jobId").asText();

    assertThat(screen(0, "job list"))
        .hasLineCount(3)
        .containsPattern("web:1 +succeeded +30 regions .* 31 jobs");
    assertThat(screen(0, "job list web --limit 1"))
        .hasLineCount(4)
        .contains("29 of 30 regions; shop-09", job, "archived after a day");
    assertThat(run("job list web:1").out()).hasLineCount(32).contains(SHOPS);
    assertThat(screen(0, "job list db")).contains("--state archived").doesNotContain("web");
    screen(2, "job list web:latest");
    assertThat(json("job list").get("jobs")).hasSize(62).noneMatch(each -> each.has("group"));

    json("job cancel " + job);
    engine.recover("shop-09");
    assertThat(screen(0, "job list")).contains("partially succeeded", "shop-09 cancelled");
    json("job retry " + job);
    assertThat(screen(0, "job list")).containsPattern("web:2 +succeeded +30 regions .* 32 jobs");
  }

  @Test
  void aPullKeyLearnsNothingOfOtherSites() {
    SHOPS.stream().skip(1).forEach(engine::hold);
    replicated();
    key = MemoryCoordinator.ADMINISTRATOR;
    JsonNode made = json("account key-create alice --allow pull --region shop-01");
    key = new AccessKey(made.get("accessKeyId").asText(), made.get("accessKeySecret").asText());

    assertThat(json("image list").toString()).contains("waitsFor").doesNotContain("shop-02");
    assertThat(run("job list web:1").err()).contains("may only pull");
  }

  @Test
  void theNotesOfTheImageListCountAbsentSites() {
    replicated();
    SHOPS.forEach(engine::stop);
    imported("web");

    assertThat(screen(0, "image list")).contains("and 25 more");
  }

  @Test
  void statusNeverShowsTheLastResortWithoutTheHarmlessCure() {
    SHOPS.forEach(engine::stop);
    proxy.alter(
        "GET /v1/problems",
        answer -> {
          ObjectNode real = (ObjectNode) answer.at("/problems/0");
          ArrayNode all = answer.putArray("problems");
          for (int i = 0; i < 5; i++) {
            ObjectNode problem =
                real.deepCopy()
                    .put("code", "KIND_" + i)
                    .put("message", "fault " + i)
                    .put("severity", "NEEDS_PERSON")
                    .put("detail", "Mount it. " + "word ".repeat(40));
            problem
                .putObject("remedy")
                .put("purpose", "if its disk is lost")
                .put("command", "region accept-store")
                .putArray("arguments")
                .add("north");
            all.add(problem);
          }
        });

    List<String> problems = List.of(screen(1, "status").split("fault "));

    assertThat(problems)
        .filteredOn(problem -> problem.contains("accept-store"))
        .isNotEmpty()
        .allMatch(problem -> problem.contains("Mount it."));
  }

  @Test
  void aRequestedCopyKeepsItsOwnRowAndARunningVersionHasOneProgress() {
    imported("web");
    engine.hold("shop-09");
    screen(0, "image copy web --to shop-01 --wait");
    String requested = json("job list").findValue("jobId").asText();
    screen(0, "image replicate web --to all");

    String all = run("job list").out();

    assertThat(all).contains(requested);
    assertThat(all.lines().filter(line -> line.contains("shop-09")))
        .singleElement()
        .asString()
        .contains("28 of 29");
    assertThat(run("job list --state running").out()).contains("28 of 29");
  }
}
