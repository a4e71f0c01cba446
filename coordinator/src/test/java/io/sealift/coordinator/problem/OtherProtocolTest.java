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
import io.sealift.model.release.ProtocolVersion;
import io.sealift.model.release.ReleaseHeader;
import io.sealift.model.release.ReleaseNumber;
import io.sealift.net.kafka.AgentRegistrationListener;
import io.sealift.net.kafka.Topics;
import io.sealift.protocol.api.HostReportApi;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.JsonMessageCodec;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Test;

/** What the head office says about, and to, programs with another protocol. */
final class OtherProtocolTest extends ProblemsFixture {
  private static final ProgramRelease OLD = release("0.3.0");
  private static final String CURRENT = ProgramRelease.CURRENT.version().text();

  private static ProgramRelease release(String version) {
    return new ProgramRelease(new ReleaseNumber(version), ProgramRelease.CURRENT.date());
  }

  private void registers(RegionId region, String agent, ProgramRelease program, String stamp) {
    byte[] plain =
        JsonMessageCodec.of(AgentMessage.class)
            .encode(TestAgents.agent(agent, region, 1, 1, api.now).withProgram(program));
    String text =
        new String(plain, StandardCharsets.UTF_8)
            .replaceFirst(",", stamp.isEmpty() ? "," : ",\"needsRelease\":\"" + stamp + "\",");
    new AgentRegistrationListener(api.agents, () -> api.now, () -> api.now)
        .handle(
            new ConsumerRecord<>(
                Topics.DEFAULT.agents(region), 0, 0, agent, text.getBytes(StandardCharsets.UTF_8)));
  }

  private List<String> ages() throws Exception {
    return api.get("/v1/regions").json().path("regions").findValuesAsText("age");
  }

  @Test
  void anOlderSiteIsOfflineAndNamedUntilItsUpgrade() throws Exception {
    pass(20, EAST);
    registers(WEST, "w", OLD, "");

    assertThat(api.agents.isAlive(WEST, api.now)).isFalse();
    assertThat(listed(ADMIN_KEY)).containsExactly("PROGRAM_TOO_OLD west");
    assertThat(problem(ADMIN_KEY, ProblemCode.PROGRAM_TOO_OLD).path("detail").asText())
        .contains("region west has Sealift 0.3.0", "upgrade it to Sealift " + CURRENT);
    assertThat(ages()).containsExactly("SAME", "TOO_OLD");

    registers(WEST, "w", ProgramRelease.CURRENT, ProtocolVersion.CURRENT.toString());

    assertThat(api.agents.isAlive(WEST, api.now)).isTrue();
    assertThat(listed(ADMIN_KEY)).isEmpty();
  }

  @Test
  void anOlderAgentIsNamedBesideAnUpgradedOne() throws Exception {
    registers(WEST, "second", OLD, "");
    registers(WEST, "w", ProgramRelease.CURRENT, ProtocolVersion.CURRENT.toString());

    assertThat(listed(ADMIN_KEY)).containsExactly("PROGRAM_TOO_OLD west");
  }

  @Test
  void aNewerSiteNamesTheReleaseForTheHeadOfficeUntilItFallsSilent() throws Exception {
    pass(20, EAST);
    registers(WEST, "w", release("99.1.0"), "99.0.0");

    assertThat(listed(ADMIN_KEY)).containsExactly("PROGRAM_TOO_NEW west");
    assertThat(problem(ADMIN_KEY, ProblemCode.PROGRAM_TOO_NEW).path("detail").asText())
        .contains("the head office has Sealift " + CURRENT, "upgrade it to Sealift 99.1.0");

    pass(151, EAST);
    assertThat(listed(ADMIN_KEY)).containsExactly("NO_AGENT west");
  }

  @Test
  void aNewerSiteWithTheSameProtocolIsNoProblem() throws Exception {
    registers(WEST, "w", release("99.0.0"), ProtocolVersion.CURRENT.toString());

    assertThat(listed(ADMIN_KEY)).isEmpty();
  }

  @Test
  void anOfflineSiteShowsItsLastRelease() throws Exception {
    pass(600, EAST);
    api.cluster.put(new RegionAbsence(WEST, api.now, Optional.empty(), 0, Optional.of(OLD)));

    assertThat(ages()).containsExactly("SAME", "TOO_OLD");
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
        .contains("pve1 in east", "Upgrade them to Sealift " + CURRENT);
    assertThat(listed(BOB_KEY)).isEmpty();
  }

  private ApiFixture.Reply listImages(Map<String, String> extra) throws Exception {
    return api.send(
        ALICE_KEY,
        "GET",
        "/v1/images",
        new byte[0],
        headers -> {
          Map<String, String> all = new HashMap<>(headers);
          all.putAll(extra);
          return all;
        });
  }

  @Test
  void anOlderCommandLineIsRefusedAsInAnOutage() throws Exception {
    ApiFixture.Reply reply = listImages(Map.of(ReleaseHeader.NAME, "0.3.0"));

    assertThat(reply.status()).isEqualTo(503);
    assertThat(reply.json().path("field").asText()).isEqualTo("coordinator");
    assertThat(reply.text())
        .contains("this command line has Sealift 0.3.0", "upgrade it to Sealift " + CURRENT);
  }

  @Test
  void aNewerCommandLineIsRefusedAndLearnsTheProtocol() throws Exception {
    ApiFixture.Reply reply =
        listImages(Map.of(ReleaseHeader.NAME, "99.1.0", ReleaseHeader.PROTOCOL, "99.0.0"));

    assertThat(reply.status()).isEqualTo(503);
    assertThat(reply.headers().get(ReleaseHeader.PROTOCOL))
        .containsExactly(ProtocolVersion.CURRENT.toString());
  }

  @Test
  void aUsersOwnClientIsNotCheckedAndLearnsNoRelease() throws Exception {
    ApiFixture.Reply reply = listImages(Map.of());

    assertThat(reply.status()).isEqualTo(200);
    assertThat(reply.headers()).doesNotContainKeys(ReleaseHeader.NAME, ReleaseHeader.PROTOCOL);
  }
}
