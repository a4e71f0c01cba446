package io.sealift.cli.command.version;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.cli.CliRun;
import io.sealift.cli.WithCoordinator;
import io.sealift.cli.command.JobWatcher;
import io.sealift.cli.terminal.CommandHintFormatter;
import io.sealift.cli.terminal.WaitReasonTracker;
import io.sealift.client.ApiClient;
import io.sealift.client.ClientSettings;
import io.sealift.coordinator.api.MemoryCoordinator;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VersionCommandsTest extends WithCoordinator {
  private String pausedJob() {
    engine.hold("west");
    String job = copying("west");
    json("job pause " + job);
    return job;
  }

  @Test
  void aCommandEndsAtItsTimeout() {
    CliRun run = run("job watch %s --timeout 1s".formatted(pausedJob()));

    assertThat(run.exitCode()).isEqualTo(1);
    assertThat(run.err()).contains("sealift: timed out after 1 s");
    assertThat(Thread.interrupted()).isFalse();
  }

  @Test
  void aPauseSaysThatTheDataIsKept() {
    engine.hold("west");

    assertThat(run("job pause " + copying("west")).out())
        .contains("The data that has arrived is kept");
  }

  @Test
  void aTimeoutNeedsAUnit() {
    assertThat(run("job watch j-1 --timeout 30").exitCode()).isEqualTo(2);
  }

  @Test
  void aJobThatCannotStartSaysWhyAndATimeoutRepeatsIt() throws Exception {
    engine.stop("west");
    String job = copying("west");
    List<String> notes = new ArrayList<>();
    WaitReasonTracker waits =
        new WaitReasonTracker(line -> {
          notes.add(line);
          Thread.currentThread().interrupt();
        });
    ApiClient client =
        new ApiClient(
            new ClientSettings(URI.create(proxy.endpoint()), key),
            Duration.ofSeconds(30),
            line -> {});

    assertThatThrownBy(
            new JobWatcher(
                    client,
                    job,
                    waits,
                    new CommandHintFormatter(
                        "sealift", List.of(), false, Optional.empty(), Optional.empty()))
                ::awaitStart)
        .isInstanceOf(InterruptedException.class);

    assertThat(notes).containsExactly("waiting for west: region west is offline");
    assertThat(waits.timedOut(Duration.ofSeconds(5)))
        .hasMessage("timed out after 5 s; waiting for west: region west is offline");
  }

  @Test
  void anImportWithJsonSaysWhatItWaitsFor(@TempDir Path files) throws Exception {
    engine.stop("west");
    Path file = Files.writeString(files.resolve("web.raw"), "x".repeat(4096));

    Thread command = Thread.currentThread();
    proxy.before(
        "GET /v1/jobs/.*",
        look -> {
          if (look == 5) {
            command.interrupt();
          }
        });

    CliRun run = run("image import %s --region west --json".formatted(file));

    assertThat(run.err().lines()).contains("waiting for west: region west is offline");
  }

  @Test
  void aKeyForAllRegionsGoesToThoseThatNameNoOther() {
    imported("web");
    String keyId = json("key create prod --region north").get("keyId").asText();

    CliRun run = run("image replicate web --to all=prod,south=default,west=default");

    assertEnded(run, 0, "a region that is added later gets its default key");
    assertThat(lastBody())
        .contains(
            "'allRegions':true,",
            "{'region':'west','keyId':'default'},{'region':'north','keyId':'%s'}]"
                .formatted(keyId));
  }

  @Test
  void aRuleWithoutGraceNamesWhatItDeleted() {
    imported("web");
    imported("web");

    CliRun run = run("image replicate web --to north --keep 1 --grace 0s");

    assertThat(lastBody()).contains("'graceSeconds':0");
    assertThat(run.out()).contains("deleted web:1");
  }

  @Test
  void aRuleSaysWhenItDeletes() {
    imported("web");
    imported("web");

    assertThat(run("image replicate web --to north --keep 1").out())
        .contains("will delete web:1 in ");
  }

  @Test
  void aRuleNamesItsNumbersItsWaitAndTheRegionsThatDelete() {
    imported("web");
    imported("web");

    assertThat(run("image replicate web --to south --keep 12,north=1 --max-wait forever").out())
        .contains(
            "keeps 12,north=1, deletes",
            "waits forever for an absent region",
            "will delete web:1 in north");
    assertThat(run("image replicate web --keep all --max-wait 24h").out())
        .contains("web goes to south; keeps all versions\n");
  }

  @Test
  void onlyARuleThatKeepsAllSaysWhatAVersionCosts() {
    imported("web");

    assertThat(run("image replicate web --to south --dry-run").out())
        .contains(
            "each version adds up to 16.4 KiB per region (2 regions); --keep N",
            "10.0 KiB of memory and 520 B of backup");
    assertThat(run("image replicate web --to south --keep 3").out()).doesNotContain("each version");
  }

  @Test
  void badNumbersToKeepAreRefused() {
    imported("web");

    assertEnded(run("image replicate web --to south --keep south=2"), 2, "as 3 or 12,shop-1=2");
    assertEnded(run("image replicate web --to south --keep 3,south=2,south=1"), 2, "south twice");
    assertThat(run("image replicate web --to south --keep 3,moon=2").err()).contains("moon");
    assertThat(run("image replicate web --to south --keep 3,south=0").err())
        .contains("must be 1 to");
  }

  @Test
  void theListNamesTheRegionsThatAreBehind() {
    imported("web");
    engine.stop("south");
    json("image replicate web --to south");

    assertThat(run("image list").out()).contains("web is behind in south (1 version)");
  }

  @Test
  void statusFailsWhileAVersionNeedsItsUser() {
    imported("web");
    engine.hold("south");
    json("image replicate web --to south");
    json("job cancel " + json("job list --state running").findValue("jobId").asText());

    CliRun text = run("status");
    CliRun json = run("status --json");

    assertThat(text.out()).contains("Problem: web:1 cannot reach ");
    assertThat(json.out()).contains("\"code\":\"RULE_STUCK\"", "web:1 cannot reach ");
    assertThat(text.exitCode()).isEqualTo(json.exitCode()).isEqualTo(1);
  }

  @Test
  void aShortBeginningOfAnIdDeletesNoImage() {
    assertThat(run("image delete " + imported("web").substring(0, 3)).exitCode()).isEqualTo(3);
    assertThat(json("image list").path("images")).hasSize(1);
  }

  @Test
  void aLongNameWidensOnlyItsOwnRow() {
    imported("web");
    imported("x".repeat(90));

    assertThat(run("image list").out())
        .startsWith("NAME  VERSION")
        .contains("\nweb   1", "x".repeat(90) + "  1");
  }

  @Test
  void aRegionThatLeavesTheRuleIsNamed() {
    imported("web");
    json("image replicate web --to south,west");

    assertThat(run("image replicate web --to south").err())
        .isEqualTo("west is no longer in the rule, and gets no new copies\n");
  }

  @Test
  void aDryRunSaysWhatKeepsARegion() {
    imported("web");
    key = MemoryCoordinator.ADMINISTRATOR;
    assertThat(run("region remove north --dry-run").out()).contains("needs --force");

    json("region set west --via north");
    assertThat(run("region remove north --dry-run --force").out()).contains("cannot be removed");
  }

  @Test
  void aCopyToAllLeavesOutItsSource() {
    imported("web");

    assertThat(run("image copy web --to all --dry-run").exitCode()).isZero();
    assertThat(lastBody()).contains("'targets':[{'region':'south'},{'region':'west'}]");
  }

  @Test
  void aRuleTakesAndShowsItsTransfer() {
    imported("web");

    assertThat(run("image replicate web --to south --transfer compact").out())
        .contains("; compact transfer");
    assertThat(lastBody()).contains("'transfer':'compact'");
  }

  @Test
  void aDigestStandsForAVersion() {
    String first = imported("web");
    imported("web");
    String named = "web@" + json("image show web:1").get("digest").asText();

    assertThat(json("image show " + named).get("imageId").asText()).isEqualTo(first);
    assertThat(run("image pin " + named).out()).startsWith("web:1 is pinned");
    assertThat(run("image show web@sl1-abc").err()).contains("64 lower-case", "image digest FILE");
  }

  @Test
  void aWithdrawnVersionIsReleasedAlsoAfterItsDeletion() {
    imported("web");
    imported("web");
    String named = "web@" + json("image show web:2").get("digest").asText();
    json("image withdraw web:2");
    assertThat(run("image delete " + named).out()).startsWith("deleted web:2: ");

    assertThat(run("image release " + named).out()).contains("its build may be imported again");
    assertThat(run("image release web:2").err()).contains("no such version");

    assertThat(run("image withdraw " + named).err()).contains("no such version");
    assertThat(run("image withdraw " + named + " --force").out()).contains("its import is refused");
  }

  @Test
  void aListTakesOneName() {
    assertThat(run("image list web").err()).contains("no image is named \"web\"");
    assertThat(run("image list web db").exitCode()).isEqualTo(2);
  }

  @Test
  void aRunningCopyShowsNoSentBytes() {
    engine.hold("south");
    String job = copying("south");
    engine.finish("south", 2);

    assertThat(run("job show " + job).out()).contains("Copied").doesNotContain("Sent");
  }

  @Test
  void aCopyToAllRegionsTakesKeys() {
    imported("web");

    json("image copy web --to all=service,west=default --dry-run");

    assertThat(lastBody())
        .contains("'targets':[{'region':'west'", "{'region':'south','encrypt':true}]");
  }

  @Test
  void aJobWithOnlyPausedTargetsLeftIsListedAsPaused() {
    pausedJob();

    assertThat(run("job list").out()).contains("paused").doesNotContain("running");
  }

  @Test
  void aRetryNamesTheNewJobOfARule() {
    imported("web");
    engine.hold("south");
    json("image replicate web --to south");
    String old = json("job list --state running").findValue("jobId").asText();
    json("job cancel " + old);

    String retried = run("job retry " + old).out();

    assertThat(retried)
        .contains("a new job: " + json("job list --state running").findValue("jobId").asText());
    assertThat(run("job cancel " + old).out()).contains("had already ended");
  }

  @Test
  void aRemovalWhoseAnswerIsLostIsRepeated() {
    key = MemoryCoordinator.ADMINISTRATOR;
    proxy.loseAnswer("DELETE /v1/regions/west");

    assertThat(run("region remove west").out()).contains("Removed region west");
    assertThat(proxy.seen).filteredOn(request -> request.method().equals("DELETE")).hasSize(2);
  }

  @Test
  void withJsonOnlyWarningsArePrinted() {
    key = MemoryCoordinator.ADMINISTRATOR;

    assertThat(run("region remove west --dry-run --json").err().lines())
        .singleElement()
        .asString()
        .startsWith("warning: rights can then no longer be withdrawn");
  }

  @Test
  @Tag("gate")
  void singleRegionsJoinAndLeaveARule() {
    imported("web");
    json("image replicate web --to south");

    assertThat(run("image replicate web --add west").out()).contains("goes to south, west;");
    assertEnded(run("image replicate web --remove south"), 0, "south is no longer in the rule");
    assertEnded(run("image replicate web --add nowhere"), 3, "--add nowhere: unknown region");
    assertThat(run("image replicate web --to all --remove west").out())
        .contains("goes to all regions (except west);");
  }

  @Test
  void aWaitingVersionIsReleasedByForce() {
    imported("web");
    engine.stop("west");
    json("image replicate web --to west");
    imported("web");

    assertEnded(run("image release web:2"), 4, "sealift image release web:2 --force");
    assertEnded(run("image release web:2 --force"), 0, "it is not in west");
  }
}
