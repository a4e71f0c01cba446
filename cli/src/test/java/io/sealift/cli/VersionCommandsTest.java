package io.sealift.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.cli.command.JobWatcher;
import io.sealift.cli.terminal.Waits;
import io.sealift.client.ClientSettings;
import io.sealift.client.RestClient;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class VersionCommandsTest {
  private static final String PLAN =
      "{'family':{'name':'web','rule':{'regions':[]},'versions':[]}}";

  private final FakeCoordinator coordinator = new FakeCoordinator();

  @AfterEach
  void stop() {
    coordinator.close();
  }

  private void reply(String request, String json) {
    coordinator.replies.put(request, new FakeCoordinator.Reply(200, json.replace('\'', '"')));
  }

  private CliRun run(String line) {
    return CliRun.of(coordinator.environment(), line.split(" ", -1));
  }

  private String lastBody() {
    return coordinator.seen.get(coordinator.seen.size() - 1).body().replace('"', '\'');
  }

  @Test
  void aCommandEndsAtItsTimeout() {
    reply(
        "GET /v1/jobs/j-1",
        "{'jobId':'j-1','state':'RUNNING','targets':[{'region':'west','state':'PAUSED'}]}");

    CliRun run = run("job watch j-1 --timeout 1s");

    assertThat(run.exitCode()).isEqualTo(1);
    assertThat(run.err()).contains("sealift: timed out after 1 s");
    assertThat(Thread.interrupted()).isFalse();
  }

  @Test
  void aPauseSaysWhatIsSentAgain() {
    reply("GET /v1/jobs/j-1", "{'jobId':'j-1'}");
    reply("POST /v1/jobs/j-1/pause", "{'targets':[{'region':'west','state':'PAUSED'}]}");

    assertThat(run("job pause j-1").out()).contains("Unfinished segments are sent again");
  }

  @Test
  void aTimeoutNeedsAUnit() {
    assertThat(run("job watch j-1 --timeout 30").exitCode()).isEqualTo(2);
  }

  @Test
  void aJobThatCannotStartSaysWhyAndATimeoutRepeatsIt() throws Exception {
    reply(
        "GET /v1/jobs/j-1",
        "{'state':'RUNNING','targets':[{'region':'west','state':'WAITING','queuePlace':2,'waitingReason':{'code':'NO_AGENT','message':'no"
            + " agent'}}]}");
    List<String> notes = new ArrayList<>();
    Waits waits =
        new Waits(
            line -> {
              notes.add(line);
              Thread.currentThread().interrupt();
            });
    RestClient client =
        new RestClient(
            new ClientSettings(URI.create(coordinator.endpoint()), FakeCoordinator.KEY),
            Duration.ofSeconds(30),
            line -> {});

    assertThatThrownBy(new JobWatcher(client, "j-1", waits)::untilStarted)
        .isInstanceOf(InterruptedException.class);

    assertThat(notes).containsExactly("waiting for west: no agent");
    assertThat(waits.timedOut(Duration.ofSeconds(5)))
        .hasMessage("timed out after 5 s; waiting for west: no agent");
  }

  @Test
  void aKeyForAllRegionsGoesToThoseThatNameNoOther() {
    reply("GET /v1/regions", "{'regions':[{'region':'north'},{'region':'west'}]}");
    reply("GET /v1/keys?region=north", "{'keys':[{'keyId':'key-1','name':'prod'}]}");
    reply("GET /v1/families", "{'families':[]}");
    reply("POST /v1/families/replicate", PLAN);

    CliRun run = run("image replicate web --to all=prod,west=default");

    assertThat(run.err()).contains("a region that is added later gets its default key");
    assertThat(lastBody())
        .contains(
            "'allRegions':true,'targets':[{'region':'west','keyId':'default'},{'region':'north','keyId':'key-1'}]");
  }

  @Test
  void aRuleWithoutGraceNamesWhatItDeleted() {
    reply("POST /v1/families/replicate", PLAN.replace("}}", "},'deletions':[1]}"));

    CliRun run = run("image replicate web --keep 1 --grace 0s");

    assertThat(lastBody()).contains("'graceSeconds':0");
    assertThat(run.out()).contains("deleted web:1");
  }

  @Test
  void aRuleSaysWhenItDeletes() {
    String version = "{'version':1,'deleteAt':'2999-01-01T00:00:00Z'}";
    reply(
        "POST /v1/families/replicate",
        PLAN.replace("[]}}", "[%s]},'deletions':[1]}".formatted(version)));

    assertThat(run("image replicate web --keep 1").out()).contains("will delete web:1 in ");
  }

  @Test
  void statusWarnsOfAVersionThatNeedsItsUser() {
    reply("GET /v1/sessions/current", "{'accountId':'ci','role':'OPERATOR'}");
    reply("GET /v1/links", "{}");
    reply("GET /v1/operations", "{}");
    reply("GET /v1/jobs", "{'jobs':[],'total':0}");
    reply(
        "GET /v1/families",
        "{'families':[{'name':'web','versions':[{'version':4,'needsUser':true}]}]}");

    assertThat(run("status").out()).contains("Warning: the replication of web:4 needs you.");
  }

  @Test
  void aShortBeginningOfAnIdDeletesNoImage() {
    reply("GET /v1/images", "{'images':[{'imageId':'m-e1111111111111111111'}]}");

    assertThat(run("image delete m-e").exitCode()).isEqualTo(3);
    assertThat(coordinator.seen).noneMatch(request -> request.method().equals("DELETE"));
  }

  @Test
  void aLongNameWidensOnlyItsOwnRow() {
    String family =
        "{'name':'%s','versions':[{'version':1,'createdAt':'2020-01-01T00:00:00Z','regions':[{'region':'a','state':'AVAILABLE'}]}]}";
    reply(
        "GET /v1/families",
        "{'families':[%s,%s]}"
            .formatted(family.replace("%s", "web"), family.replace("%s", "x".repeat(90))));

    assertThat(run("image list").out())
        .startsWith("NAME  VERSION")
        .contains("\nweb   1", "x".repeat(90) + "  1");
  }

  @Test
  void aRegionThatLeavesTheRuleIsNamed() {
    reply(
        "GET /v1/families",
        "{'families':[{'rule':{'regions':[{'region':'south'},{'region':'west'}]}}]}");
    reply("POST /v1/families/replicate", "{'family':{'rule':{'regions':[{'region':'south'}]}}}");

    assertThat(run("image replicate web --to south").err())
        .isEqualTo("west is no longer in the rule, and gets no new copies\n");
  }

  @Test
  void aCommandThatEndsBeforeItsOperationSaysThatItContinues() {
    reply("POST /v1/regions/shop/rebuild", "{'operationId':'j-1'}");
    coordinator.replies.put("GET /v1/operations/j-1", new FakeCoordinator.Reply(500, "{}"));

    assertThat(run("rebuild --region shop").err()).contains("it continues");
  }

  @Test
  void aRebuildSaysWhenRulesWait() {
    String done = "{'operationId':'j-1','state':'SUCCEEDED','result':'4 added'}";
    reply("POST /v1/regions/shop/rebuild", done);
    reply("GET /v1/operations/j-1", done);
    reply("GET /v1/restore", "{'confirmed':false}");
    assertThat(run("rebuild --region shop").out()).endsWith("sealift confirm-restore\n");
    assertThat(run("rebuild --region shop --json").json().path("needsConfirmation").asBoolean())
        .isTrue();

    reply("GET /v1/restore", "{'confirmed':true}");
    assertThat(run("rebuild --region shop").out()).endsWith("4 added\n");
  }

  @Test
  void aDryRunSaysWhatKeepsARegion() {
    reply("GET /v1/regions/shop/removal", "{'onlyCopies':['web:1']}");
    assertThat(run("region remove shop --dry-run").out()).contains("needs --force");

    reply("GET /v1/regions/shop/removal", "{'hubOf':['west']}");
    assertThat(run("region remove shop --dry-run --force").out()).contains("cannot be removed");
  }

  @Test
  void aCopyToAllLeavesOutItsSource() {
    reply("GET /v1/regions", "{'regions':[{'region':'a'},{'region':'b'},{'region':'c'}]}");
    reply("GET /v1/images/m-1", "{'imageId':'m-1','region':'a','name':'web'}");
    reply("GET /v1/images", "{'images':[]}");
    reply("POST /v1/jobs", "{'targets':[]}");

    assertThat(run("image copy m-1 --to all --dry-run").exitCode()).isZero();
    assertThat(lastBody()).contains("'targets':[{'region':'b'},{'region':'c'}]");
  }

  @Test
  void aRuleTakesAndShowsItsTransfer() {
    reply("POST /v1/families/replicate", "{'family':{'rule':{'transfer':'compact'}}}");

    assertThat(run("image replicate web --transfer compact").out()).contains("; compact transfer");
    assertThat(lastBody()).contains("'transfer':'compact'");
  }

  @Test
  void aListTakesOneName() {
    reply("GET /v1/families", "{'families':[]}");

    assertThat(run("image list web").err()).contains("no image is named \"web\"");
    assertThat(run("image list web db").exitCode()).isEqualTo(2);
  }

  @Test
  void aRunningCopyShowsNoSentBytes() {
    reply(
        "GET /v1/jobs/j-1",
        "{'jobId':'j-1','targets':[{'state':'CREATING','bytesDone':9,'bytesTransferred':0}]}");

    assertThat(run("job show j-1").out()).contains("Copied").doesNotContain("Sent");
  }

  @Test
  void aCopyToAllRegionsTakesKeys() {
    String id = "m-e1111111111111111111";
    String image = "{'imageId':'%s','region':'a'}".formatted(id);
    reply("GET /v1/images/" + id, image);
    reply("GET /v1/regions", "{'regions':[{'region':'a'},{'region':'b'},{'region':'c'}]}");
    reply("POST /v1/jobs", "{}");

    run("image copy %s --to all=service,c=default --dry-run".formatted(id));

    assertThat(lastBody()).contains("'targets':[{'region':'c'", "{'region':'b','encrypt':true}]");
  }

  @Test
  void aWaitingOperationIsListedAndCancelled() {
    reply(
        "GET /v1/operations",
        "{'operations':[{'operationId':'j-1','kind':'VERIFICATION','subject':'web:2','region':'shop','waitingReason':'no"
            + " agent'}]}");

    assertThat(run("operation list").out()).contains("verification  web:2  shop    waiting");
    assertThat(run("operation cancel j-1").out()).isEqualTo("cancelled j-1\n");
    assertThat(coordinator.cancelled).containsExactly("j-1");
  }

  @Test
  void aJobWithOnlyPausedTargetsLeftIsListedAsPaused() {
    reply("GET /v1/jobs", "{'jobs':[{'state':'RUNNING','paused':true}]}");

    assertThat(run("job list").out()).contains("paused").doesNotContain("running");
  }

  @Test
  void aRetryNamesTheNewJobOfARule() {
    reply("GET /v1/jobs/j-old", "{'jobId':'j-old','state':'CANCELLED'}");
    reply("POST /v1/jobs/j-old/retry", "{'jobId':'j-new'}");

    assertThat(run("job retry j-old").out()).contains("a new job: j-new");

    reply("POST /v1/jobs/j-old/cancel", "{'jobId':'j-old'}");
    assertThat(run("job cancel j-old").out()).contains("had already ended");
  }
}
