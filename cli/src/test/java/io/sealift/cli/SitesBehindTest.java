package io.sealift.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.coordinator.api.MemoryCoordinator;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What commands say about sites that have not applied a change, and the offline limit. */
class SitesBehindTest extends WithCoordinator {
  private static final String BARRIER = "GET /v1/sites";

  /** North and south are behind. Only north has images. */
  private void cutLinks() {
    proxy.alter(
        BARRIER,
        answer -> {
          ((ObjectNode) answer.at("/sites/0")).put("behind", "its link is cut");
          ((ObjectNode) answer.at("/sites/1")).put("behind", "its link is cut");
        });
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "image copy web --to south --wait",
        "image replicate web --to north",
        "image share web bob",
        "key create --region north"
      })
  void aChangeEndsWithTheBarrierAndWarnsOfNoSite(String line) {
    imported("web");
    cutLinks();

    CliRun run = run(line);

    assertThat(run.exitCode()).as(run.err()).isZero();
    assertThat(run.err()).doesNotContain("warning");
    assertThat(proxy.seen).last().matches(request -> request.matches(BARRIER));
  }

  @ParameterizedTest
  @ValueSource(strings = {"image rollback web", "image withdraw web:2"})
  void aWithdrawnVersionNamesTheSitesThatHaveTheImage(String line) {
    imported("web");
    imported("web");
    cutLinks();

    CliRun run = run(line + " --json");

    assertEnded(run, 0, "site north may still serve a withdrawn version as web, because its link");
    assertThat(run.json().get("sitesBehind").findValuesAsText("region")).containsExactly("north");
  }

  @Test
  void aDeletionNamesTheSitesThatMayStillServeTheImage() {
    imported("web");
    cutLinks();

    CliRun run = run("image delete web --region north --json");

    assertEnded(run, 0, "site north still serves the image if it has it");
    assertThat(run.json().get("sitesBehind").findValuesAsText("region")).containsExactly("north");
  }

  @ParameterizedTest
  @ValueSource(strings = {"key-disable", "key-delete", "key-rotate"})
  void aWithdrawnAccessKeyNamesTheSitesOfItsScope(String action) {
    key = MemoryCoordinator.ADMINISTRATOR;
    String id =
        json("account key-create alice --allow pull --region south,west")
            .get("accessKeyId")
            .asText();
    cutLinks();

    CliRun run = run("account %s alice %s --json".formatted(action, id));

    assertEnded(run, 0, "warning: site south may still accept access key " + id);
    assertThat(run.json().get("sitesBehind").findValuesAsText("region")).containsExactly("south");
  }

  @Test
  void aFailedBarrierIsAWarning() {
    imported("web");
    json("image share web bob");
    proxy.refuse(BARRIER, 500, 1);

    CliRun run = run("image unshare web bob --json");

    assertEnded(run, 0, "warning: the change is made, but it is unknown whether all sites");
    assertThat(run.json().get("sitesUnknown").asBoolean()).isTrue();
  }

  @Test
  @Tag("gate")
  void aKeyOfAnAbsentSiteIsDisabledWhenTheSiteReturns() {
    json("key create prod --region south");
    engine.stop("south");

    CliRun run = run("key disable prod --json");

    assertEnded(run, 0, "warning: site south may still use the key");
    assertThat(run.json().get("pending").asBoolean()).isTrue();
    engine.recover("south");
    assertThat(json("key list --region south").findValuesAsText("state")).contains("DISABLED");
  }

  @Test
  void anOfflineLimitIsSetKeptAndRemoved() {
    key = MemoryCoordinator.ADMINISTRATOR;

    assertEnded(run("region set west --max-offline 59s"), 2, "must be none, or 1m to 366d");
    assertEnded(run("region set west --max-offline 2h"), 0, "after a restart, such a site refuses");
    JsonNode kept = json("region set west --via north").at("/regions/0");
    assertThat(kept.get("maxOfflineSeconds").asLong()).isEqualTo(7200);
    assertThat(run("region remove west").err()).contains("removal would lock its VMs");

    assertThat(run("region set west --max-offline none").out()).contains("region west: none");
    CliRun removal = run("region remove west --dry-run");
    assertThat(removal.err()).contains("its VMs still start", "destroys the disks of its VMs");
    assertThat(removal.out()).doesNotContain("--force");
  }

  @Test
  void aSendLimitIsSetKeptAndRemoved() {
    key = MemoryCoordinator.ADMINISTRATOR;

    assertThat(run("region set north --max-send-rate 1kbit").err())
        .contains("--max-send-rate 1kbit: a rate must be");
    assertEnded(run("region set north --send-during sun"), 2, "--send-during: must be HOURS=RATE");
    CliRun set = run("region set north --max-send-rate 20Mbit --send-during sun=off");
    assertThat(set.out()).contains("send limit of region north now", "at other times: 2.4 MiB/s");
    JsonNode kept = json("region set north --zone Asia/Tokyo").at("/regions/0");
    assertThat(kept.at("/sendLimit/calendar/maxBytesPerSecond").asLong()).isEqualTo(2_500_000);
    assertThat(kept.at("/sendLimit/calendar/zone").asText()).isEqualTo("Asia/Tokyo");
    assertThat(kept.at("/calendar/windows")).isEmpty();

    assertThat(
            json("region set north --max-send-rate none --send-during none").findValue("sendLimit"))
        .isNull();
  }

  @Test
  void aReleaseWaitsForASiteThatCatchesUp() {
    imported("web");
    AtomicInteger requests = new AtomicInteger();
    proxy.alter(
        BARRIER,
        answer -> {
          if (requests.incrementAndGet() < 3) {
            ((ObjectNode) answer.at("/sites/0"))
                .put("behind", "it has just returned")
                .put("catchingUp", true);
          }
        });

    CliRun run = run("image release web:1 --json");

    assertThat(run.json().get("sitesBehind")).isEmpty();
    assertThat(requests).hasValue(3);
  }

  @Test
  void aReleaseNamesASiteThatHasTheVersionButIsCutOff() {
    imported("web");
    cutLinks();

    CliRun run = run("image release web:1 --json");

    assertEnded(run, 0, "site north may still serve an older version as web, because its link");
    assertThat(run.json().get("sitesBehind").findValuesAsText("region")).containsExactly("north");
  }
}
