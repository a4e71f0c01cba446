package io.sealift.coordinator.problem;

import static io.sealift.coordinator.api.ApiFixture.ADMIN_KEY;
import static io.sealift.coordinator.api.ApiFixture.ALICE_KEY;
import static io.sealift.coordinator.api.ApiFixture.BOB_KEY;
import static io.sealift.coordinator.api.FakeJournal.ALICE;
import static io.sealift.coordinator.api.FakeJournal.EAST;
import static io.sealift.coordinator.api.FakeJournal.WEST;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.TestAgents;
import io.sealift.coordinator.api.ApiFixture;
import io.sealift.coordinator.api.ProblemsFixture;
import io.sealift.coordinator.state.FollowingHost;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.RegionAbsence;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.model.release.ProgramRelease;
import io.sealift.model.release.ReleaseHeader;
import io.sealift.model.release.ReleaseNumber;
import io.sealift.protocol.api.HostReportApi;
import io.sealift.protocol.api.ImageStatus;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the head office says about, and to, other releases. */
final class MixedReleasesTest extends ProblemsFixture {
  private static final ProgramRelease SUPPORTED = release("0.0.2", -12);
  private static final ProgramRelease OLD = release("0.0.1", -13);
  private static final ProgramRelease NEWER = release("99.0.0", 1);

  private static ProgramRelease release(String version, int months) {
    return new ProgramRelease(
        new ReleaseNumber(version), ProgramRelease.CURRENT.date().plusMonths(months));
  }

  private void runs(RegionId region, ProgramRelease program) {
    api.agents.recordRegistration(
        TestAgents.agent("second", region, 1, 1, api.now).withProgram(program), api.now);
  }

  private List<String> ages() throws Exception {
    return api.get("/v1/regions").json().path("regions").findValuesAsText("age");
  }

  @Test
  void aSiteShowsItsOldestAgentWhichIsTooOldAfterTwelveMonths() throws Exception {
    runs(EAST, SUPPORTED);
    assertThat(listed(ADMIN_KEY)).isEmpty();

    runs(WEST, OLD);

    assertThat(ages()).containsExactly("OLDER", "TOO_OLD");
    assertThat(problem(ADMIN_KEY, ProblemCode.PROGRAM_TOO_OLD).path("detail").asText())
        .contains("but region west has 0.0.1.");
  }

  @Test
  void anOfflineSiteShowsItsLastRelease() throws Exception {
    pass(600, EAST);
    api.cluster.put(new RegionAbsence(WEST, api.now, Optional.empty(), 0, Optional.of(OLD)));

    assertThat(ages()).containsExactly("SAME", "TOO_OLD");
  }

  @Test
  void newerSitesAreOneWarning() throws Exception {
    runs(EAST, NEWER);
    runs(WEST, NEWER);

    assertThat(listed(ADMIN_KEY)).containsExactly("PROGRAM_TOO_NEW cluster");
    assertThat(problem(ADMIN_KEY, ProblemCode.PROGRAM_TOO_NEW).path("severity").asText())
        .isEqualTo("WARNING");
  }

  @Test
  void onlyItsAccountSeesAnOldHost() throws Exception {
    ImageNameId web = new ImageNameId(ALICE, "web");
    api.cluster.put(
        api.cluster
            .image("w", ALICE, ImageStatus.AVAILABLE, KeyReference.DEFAULT)
            .withVersion(web.version(1)));
    var report =
        new HostReportApi.HostReport(
            "web", EAST, "pve1", "e", true, Optional.of(1), Optional.empty(), Optional.of(OLD));
    api.cluster.put(new FollowingHost(web, ALICE, report, api.now));

    assertThat(api.get("/v1/names").json().findValuesAsText("age")).containsExactly("TOO_OLD");
    assertThat(problem(ALICE_KEY, ProblemCode.PROGRAM_TOO_OLD).path("detail").asText())
        .contains("host pve1 in east has 0.0.1");
    assertThat(listed(BOB_KEY)).isEmpty();
  }

  private ApiFixture.Reply asNewer(String method, String target, String body) throws Exception {
    return api.send(
        ALICE_KEY,
        method,
        target,
        body.getBytes(StandardCharsets.UTF_8),
        headers -> {
          Map<String, String> all = new HashMap<>(headers);
          all.put(ReleaseHeader.NAME, "99.0.0");
          return all;
        });
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "GET | /v1/later | ''",
        "DELETE | /v1/agents | ''",
        "GET | /v1/images?later=1 | ''",
        "GET | /v1/jobs?state=LATER | ''",
        "POST | /v1/join | {\"token\":\"a\",\"publicKey\":\"b\",\"later\":1}"
      })
  void aNewerClientIsRefusedAndLearnsWhoNeedsAnUpgrade(String method, String target, String body)
      throws Exception {
    ApiFixture.Reply reply = asNewer(method, target, body);

    assertThat(reply.status()).isEqualTo(400);
    assertThat(reply.text())
        .contains(
            "the head office has Sealift " + ReleaseHeader.CURRENT_VALUE, "upgrade to 99.0.0");
    assertThat(reply.headers().get(ReleaseHeader.NAME))
        .containsExactly(ReleaseHeader.CURRENT_VALUE);
  }

  @Test
  void theHeaderChangesNoOtherAnswer() throws Exception {
    assertThat(asNewer("GET", "/v1/images/m-none", "").status()).isEqualTo(404);
    assertThat(
            api.sendRaw("GET", "/v1/images", new byte[0], Map.of(ReleaseHeader.NAME, "99.0.0"))
                .status())
        .isEqualTo(401);
    assertThat(api.get("/health/live").headers()).doesNotContainKey(ReleaseHeader.NAME);
  }
}
