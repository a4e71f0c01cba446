package io.sealift.coordinator.problem;

import static io.sealift.coordinator.api.ApiFixture.ADMIN_KEY;
import static io.sealift.coordinator.api.ApiFixture.ALICE_KEY;
import static io.sealift.coordinator.api.ApiFixture.BOB_KEY;
import static io.sealift.coordinator.api.FakeJournal.ALICE;
import static io.sealift.coordinator.api.FakeJournal.EAST;
import static io.sealift.coordinator.api.FakeJournal.NOW;
import static io.sealift.coordinator.api.FakeJournal.WEST;
import static java.util.Optional.empty;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.coordinator.TestAgents;
import io.sealift.coordinator.api.ApiFixture;
import io.sealift.coordinator.api.ProblemsFixture;
import io.sealift.coordinator.backup.ClusterBackupService;
import io.sealift.coordinator.certificate.CertificateInUse.Holder;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameRecord;
import io.sealift.coordinator.state.KeyRingRecord;
import io.sealift.coordinator.state.MissingStoreKeys;
import io.sealift.coordinator.state.PreexistingSnapshotsMarker;
import io.sealift.coordinator.state.Region;
import io.sealift.coordinator.state.RegionAbsence;
import io.sealift.coordinator.state.RegionSettings;
import io.sealift.coordinator.state.RegionStore;
import io.sealift.coordinator.state.ReplicationRule;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.state.Version;
import io.sealift.model.AgentId;
import io.sealift.model.ClusterId;
import io.sealift.model.FailureCode;
import io.sealift.model.KeyReference;
import io.sealift.model.KeyRingId;
import io.sealift.model.RegionId;
import io.sealift.model.SealId;
import io.sealift.model.SnapshotId;
import io.sealift.model.StoreId;
import io.sealift.protocol.api.BandwidthCalendar;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.JobKind;
import io.sealift.protocol.api.JobState;
import io.sealift.protocol.api.KeyPermission;
import io.sealift.protocol.api.KeyRingCondition;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.LinkProbeResult;
import io.sealift.protocol.message.SourceSnapshot;
import io.sealift.protocol.message.TunnelAccess;
import io.sealift.protocol.message.UntrustedText;
import io.sealift.security.authority.CertificateAuthority;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The list of problems: its content, its times, and who sees what. */
final class ProblemsTest extends ProblemsFixture {
  private static final KeyRingId RING = new KeyRingId(KeyRingId.PREFIX + "1");

  private Instant since(ProblemCode code) throws Exception {
    return Instant.parse(problem(ADMIN_KEY, code).path("since").asText());
  }

  private String remedy(ProblemCode code) throws Exception {
    JsonNode remedy = problem(ADMIN_KEY, code).path("remedy");
    return Stream.concat(Stream.of(remedy.path("command")), remedy.path("arguments").valueStream())
        .map(JsonNode::asText)
        .collect(Collectors.joining(" "));
  }

  /** Alice's rule for web cannot copy to the west, because that store is unknown. */
  private void stuckRule() {
    Image web = api.cluster.image("web", ALICE, ImageStatus.AVAILABLE, KeyReference.DEFAULT);
    ReplicationRule all =
        new ReplicationRule(
            true,
            List.of(),
            List.of(),
            empty(),
            Map.of(),
            Optional.empty(),
            0,
            false,
            empty(),
            List.of(),
            List.of(),
            Optional.empty());
    api.cluster.put(
        new ImageNameRecord(
            web.version().nameId(), 1, Optional.of(all), List.of(), Optional.empty()));
    api.cluster.put(new PreexistingSnapshotsMarker(WEST));
  }

  private void ring(RegionId region, Optional<KeyRingRecord.Problem> problem) {
    api.cluster.put(
        new KeyRingRecord(region, Optional.of(RING), empty(), problem, MissingStoreKeys.NONE));
  }

  @Test
  void theReferenceExplainsEveryCode() throws Exception {
    String page = Files.readString(Path.of("../docs/reference/alerts.md"));

    assertThat(ProblemCode.values())
        .allSatisfy(code -> assertThat(page).contains("\n### %s\n".formatted(code)));
  }

  @Test
  void aFailedCopyIsNoProblemButProposesItsRetry() throws Exception {
    TargetState failed = new TargetState.CreateFailed(NOW, FailureCode.NO_SPACE, "it is full", 0);
    api.cluster.job("j-full", ALICE, JobKind.COPY, JobState.FAILED, failed);

    JsonNode remedy = api.get("/v1/jobs/j-full").json().at("/targets/0/failure/remedy");

    assertThat(remedy.path("command").asText()).isEqualTo("job retry");
    assertThat(remedy.path("arguments")).hasToString("[\"j-full\",\"--region\",\"east\"]");
    assertThat(listed(ALICE_KEY)).isEmpty();
  }

  @Test
  void aHealthyClusterHasNoProblem() throws Exception {
    assertThat(listed(ADMIN_KEY)).isEmpty();
  }

  @Test
  void aStuckRuleIsShownToItsOwnerAndToAdministrators() throws Exception {
    stuckRule();

    JsonNode own = problem(ALICE_KEY, ProblemCode.STORE_UNKNOWN).at("/consequences/0");

    assertThat(own.path("subject").asText()).isEqualTo("alice/m-web");
    assertThat(own.path("code").asText()).isEqualTo("RULE_STUCK");
    assertThat(own.path("message").asText()).isEqualTo("m-web:1 cannot reach west");
    assertThat(own.at("/remedy/command").asText()).isEqualTo("rebuild");
    assertThat(own.at("/remedy/arguments")).hasToString("[\"--region\",\"west\"]");
    assertThat(own.path("image").asText()).isEqualTo("m-web");
    assertThat(problem(ADMIN_KEY, ProblemCode.STORE_UNKNOWN).at("/consequences/0/image").asText())
        .isEqualTo("alice/m-web");
    assertThat(listed(BOB_KEY)).containsExactly("STORE_UNKNOWN west");
    assertThat(consequences(BOB_KEY, ProblemCode.STORE_UNKNOWN)).isEmpty();
  }

  @Test
  void aReleaseThatWaitsForAnAbsentRegionIsAProblemUntilItIsLeftOut() throws Exception {
    Image web = api.cluster.image("web", ALICE, ImageStatus.AVAILABLE, KeyReference.DEFAULT);
    ReplicationRule all = ReplicationRule.DEFAULTS.withAllRegions(true);
    api.cluster.put(
        new ImageNameRecord(
            web.version().nameId(), 1, Optional.of(all), List.of(), Optional.empty()));
    api.cluster.put(
        new Version(
            web.version(),
            Version.Status.CANDIDATE,
            empty(),
            empty(),
            empty(),
            false,
            Map.of(),
            List.of(),
            List.of(),
            empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            false));
    assertThat(listed(ALICE_KEY)).isEmpty();
    var off = new BandwidthCalendar(Optional.of(0L), List.of(), "UTC");
    api.cluster.put(new RegionSettings(WEST, empty(), off, empty(), Optional.empty()));
    assertThat(problem(ALICE_KEY, ProblemCode.RELEASE_BLOCKED).path("detail").asText())
        .contains("until its bandwidth limit is changed");
    api.cluster.put(new RegionAbsence(WEST, NOW, empty(), 0, Optional.empty()));

    JsonNode own = problem(ALICE_KEY, ProblemCode.RELEASE_BLOCKED);

    assertThat(own.path("message").asText()).isEqualTo("m-web:1 waits for west");
    assertThat(own.path("detail").asText()).isEqualTo("In west: the region is offline.");
    assertThat(own.path("until").asText()).isEqualTo("2026-03-02T12:00:00Z");
    assertThat(remedy(ProblemCode.RELEASE_BLOCKED))
        .isEqualTo("image release m-web:1 --force --account alice");
    api.cluster.put(new RegionAbsence(WEST, NOW, empty(), 86_400, Optional.empty()));
    assertThat(listed(ALICE_KEY)).isEmpty();
  }

  @Test
  void aKeyWithAScopeSeesOnlyItsRegionsAndNames() throws Exception {
    stuckRule();
    api.cluster.image("gone", ALICE, ImageStatus.LOST, KeyReference.DEFAULT);

    assertThat(listed(scoped(KeyPermission.PULL, EAST, "m-web"))).isEmpty();
    assertThat(listed(scoped(KeyPermission.PUSH, EAST, "mail"))).isEmpty();
    assertThat(listed(scoped(KeyPermission.PUSH, EAST, "m-web")))
        .containsExactly("RULE_STUCK alice/m-web");
    assertThat(listed(scoped(KeyPermission.PULL, WEST, "m-web")))
        .containsExactly("STORE_UNKNOWN west");
    assertThat(consequences(scoped(KeyPermission.PULL, WEST, "m-web"), ProblemCode.STORE_UNKNOWN))
        .containsExactly("m-web:1 cannot reach west");
  }

  @Test
  void damagedAndLostImagesAreHiddenFromOtherAccounts() throws Exception {
    api.cluster.image("gone", ALICE, ImageStatus.LOST, KeyReference.DEFAULT);
    api.cluster.put(
        api.cluster.snapshot("s-bad", ALICE, KeyReference.DEFAULT, Snapshot.Status.DAMAGED));

    assertThat(listed(ALICE_KEY))
        .containsExactly("DISKS_DAMAGED alice/east", "IMAGES_LOST alice/east");
    assertThat(listed(BOB_KEY)).isEmpty();
    JsonNode lost = problem(ADMIN_KEY, ProblemCode.IMAGES_LOST);
    assertThat(lost.path("detail").asText()).contains("1 lost image: m-gone:1 (m-gone)");
    assertThat(remedy(ProblemCode.IMAGES_LOST)).isEqualTo("image delete m-gone --account alice");

    Version gone =
        api.replica.read(state -> Version.of(state, state.image("m-gone").orElseThrow().version()));
    api.cluster.put(gone.withStatus(Version.Status.WITHDRAWN));
    assertThat(listed(ALICE_KEY))
        .containsExactly("DISKS_DAMAGED alice/east", "NO_USABLE_VERSION alice/m-gone");
  }

  @Test
  void aProblemKeepsItsStartWhileItLastsAndGetsANewOneWhenItReturns() throws Exception {
    PreexistingSnapshotsMarker unknown = new PreexistingSnapshotsMarker(WEST);
    api.cluster.put(unknown);
    assertThat(since(ProblemCode.STORE_UNKNOWN)).isEqualTo(NOW);
    pass(60, EAST, WEST);
    assertThat(since(ProblemCode.STORE_UNKNOWN)).isEqualTo(NOW);

    api.replica.apply(unknown.key(), null);
    assertThat(listed(ADMIN_KEY)).isEmpty();
    api.cluster.put(unknown);

    assertThat(since(ProblemCode.STORE_UNKNOWN)).isEqualTo(NOW.plusSeconds(60));
  }

  @Test
  void anOutageFromBeforeARestartEndsWithTheSitesHeartbeat(@TempDir Path directory)
      throws Exception {
    Instant earlier = NOW.minusSeconds(3600);
    new ProblemStartTimes(directory.resolve("problems.json"), earlier)
        .save(Map.of("NO_AGENT west", earlier));
    api.close();
    api = new ApiFixture(directory);

    pass(0, EAST, WEST);
    pass(150, EAST);

    assertThat(since(ProblemCode.NO_AGENT)).isEqualTo(NOW);
  }

  @Test
  void aRecordedStartCountsEvenIfNobodyHasLooked() throws Exception {
    Instant earlier = NOW.minusSeconds(3600);
    StoreId store = new StoreId(StoreId.PREFIX + "1");
    ClusterId cluster = new ClusterId(ClusterId.PREFIX + "1");
    api.cluster.put(
        new RegionStore(EAST, store, cluster, empty(), Optional.empty()).missing(empty(), earlier));

    pass(300, EAST);

    assertThat(since(ProblemCode.STORE_MISSING)).isEqualTo(earlier);
    assertThat(since(ProblemCode.NO_AGENT)).isEqualTo(NOW);
  }

  @Test
  void onlyAdministratorsReadWhyAKeyRingDoesNotOpen() throws Exception {
    ring(
        WEST,
        Optional.of(
            new KeyRingRecord.Problem(
                KeyRingCondition.MISSING, new AgentId("a-west"), "/etc/ring is empty")));

    assertThat(problem(ADMIN_KEY, ProblemCode.KEY_RING_MISSING).toString()).contains("/etc/ring");
    assertThat(problem(BOB_KEY, ProblemCode.KEY_RING_MISSING).toString()).doesNotContain("/etc");
  }

  @Test
  void backupsAndRestoresAreForAdministratorsAndWarningsComeLast() throws Exception {
    api.backups.runRound(
        new ClusterBackupService.SiteChannel(() -> true, region -> true, (region, message) -> {}));
    api.cluster.put(new Restore(NOW, List.of(EAST), false, 0, Optional.empty()));

    assertThat(problems(ADMIN_KEY))
        .extracting(one -> one.path("code").asText() + " " + one.path("severity").asText())
        .containsExactly(
            "RESTORE_UNCONFIRMED NEEDS_PERSON",
            "RESTORE_COMPARING WARNING",
            "RECOVERY_KEY_UNCHECKED WARNING");
    assertThat(listed(ALICE_KEY)).isEmpty();
  }

  @Test
  void aSealedVaultAndAFullStoreAreProblemsOfTheirRegions() throws Exception {
    api.agents.recordRegistration(
        TestAgents.withVault("a-east", EAST, Optional.of("sealed"), NOW), NOW);
    api.agents.recordRegistration(
        TestAgents.agent("a-west", WEST, 1, 1, new TestAgents.Store(9, 100), NOW), NOW);

    assertThat(listed(BOB_KEY)).containsExactly("KEYS_UNAVAILABLE east", "STORE_NEARLY_FULL west");
  }

  @Test
  void anUnavailableStoreNamesItsServerAndEndsWithTheOutage() throws Exception {
    api.agents.recordRegistration(
        TestAgents.withBucket("a-east", EAST, Optional.of("no answer"), empty(), NOW), NOW);

    assertThat(listed(BOB_KEY)).containsExactly("STORE_UNAVAILABLE east");
    assertThat(problem(BOB_KEY, ProblemCode.STORE_UNAVAILABLE).path("detail").asText())
        .contains("no answer", "S3 server");
    pass(1, EAST);
    assertThat(listed(BOB_KEY)).isEmpty();
  }

  @Test
  void anOutdatedKeyRingProposesACompleteRestoreCommand() throws Exception {
    ring(
        WEST,
        Optional.of(
            new KeyRingRecord.Problem(
                KeyRingCondition.OUTDATED, new AgentId("a-west"), "it lacks keys")));

    assertThat(listed(BOB_KEY)).containsExactly("KEY_RING_OUTDATED west");
    assertThat(remedy(ProblemCode.KEY_RING_OUTDATED))
        .isEqualTo("region add west --recovery-key KEYFILE");
  }

  @Test
  void anExpiringCertificateIsAProblemSinceItsWarningPeriodBegan() throws Exception {
    Instant issued = NOW.minus(Duration.ofDays(355));
    Duration year = Duration.ofDays(365);
    X509Certificate certificate =
        new CertificateAuthority(CertificateAuthority.create("other", issued, year))
            .issue("api", List.of("a-host"), issued, year)
            .certificate();
    api.certificates.watch(Holder.API, () -> certificate);

    assertThat(listed(ADMIN_KEY)).containsExactly("CERTIFICATE_EXPIRING the API");
    assertThat(since(ProblemCode.CERTIFICATE_EXPIRING)).isEqualTo(NOW.minus(Duration.ofDays(20)));
    assertThat(listed(ALICE_KEY)).isEmpty();
  }

  @Test
  void aRegionThatNeverHadAnAgentMustBeJoined() throws Exception {
    RegionId far = new RegionId("far");
    api.cluster.put(new Region(far, 1, Region.Status.ADDED, Optional.empty()));
    assertThat(remedy(ProblemCode.NO_AGENT)).isEqualTo("region add far");

    api.cluster.put(
        new RegionStore(
            far,
            new StoreId(StoreId.PREFIX + "1"),
            new ClusterId(ClusterId.PREFIX + "1"),
            empty(),
            Optional.empty()));

    assertThat(remedy(ProblemCode.NO_AGENT)).isEqualTo("region logs far");
  }

  @Test
  void aClosedLinkIsAProblemOnlyWhileACopyWaitsForIt() throws Exception {
    probeWest(EAST, Optional.of("no answer"));
    assertThat(listed(ADMIN_KEY)).isEmpty();

    api.cluster.put(
        api.cluster
            .snapshot("s-web", ALICE, KeyReference.DEFAULT, Snapshot.Status.CREATING)
            .withSource(
                Optional.of(
                    new SourceSnapshot(WEST, new SnapshotId("s-source"), new SealId("c-1")))));
    api.cluster.job("j-web", ALICE, JobKind.COPY, JobState.RUNNING, new TargetState.Preflight(NOW));

    assertThat(listed(ALICE_KEY)).isEmpty();
    pass(60, EAST, WEST);
    assertThat(listed(ALICE_KEY)).containsExactly("LINK_CLOSED west/east");
    assertThat(listed(BOB_KEY)).isEmpty();
    JsonNode closed = problem(ALICE_KEY, ProblemCode.LINK_CLOSED);
    assertThat(closed.path("severity").asText()).isEqualTo("NEEDS_PERSON");
    assertThat(closed.path("detail").asText()).contains("east cannot reach west at 127.0.0.1:7002");
    assertThat(remedy(ProblemCode.LINK_CLOSED))
        .isEqualTo("image import FILE --name NAME:VERSION --region east");
    RegionId hub = new RegionId("hub");
    pass(0, hub);
    probeWest(hub, empty());
    assertThat(remedy(ProblemCode.LINK_CLOSED)).isEqualTo("region set east --via HUB");
    for (RegionId end : List.of(EAST, WEST)) {
      api.agents
          .links()
          .onAgentMessage(
              TestAgents.agent("a-" + end, end, 1, 1, api.now)
                  .withTunnel(Optional.of(new TunnelAccess(false))));
    }
    assertThat(problem(ALICE_KEY, ProblemCode.LINK_CLOSED).path("detail").asText())
        .contains("east cannot reach west through the head office's port")
        .doesNotContain("7002");
    assertThat(remedy(ProblemCode.LINK_CLOSED)).startsWith("doctor");

    probeWest(EAST, empty());
    pass(30, EAST, WEST);
    assertThat(listed(ADMIN_KEY)).isEmpty();
    probeWest(EAST, Optional.of("no answer"));
    api.cluster.target("j-web", ALICE, JobKind.COPY, new TargetState.Paused(NOW));
    assertThat(listed(ADMIN_KEY)).isEmpty();
    pass(60, EAST, WEST);
    assertThat(listed(ADMIN_KEY)).isEmpty();
  }

  @Test
  void aSourceThatIsClosedToItsSitesIsOneProblem() throws Exception {
    RegionId far = new RegionId("far");
    pass(0, far);
    api.cluster.put(
        api.cluster
            .snapshot("s-web", ALICE, KeyReference.DEFAULT, Snapshot.Status.CREATING)
            .withSource(
                Optional.of(
                    new SourceSnapshot(WEST, new SnapshotId("s-source"), new SealId("c-1")))));
    api.cluster.job("j-web", ALICE, JobKind.COPY, JobState.RUNNING, new TargetState.Preflight(NOW));
    TargetCopy toEast = api.replica.read(state -> state.openWork().openTargets().iterator().next());
    api.cluster.put(toEast.withRegion(far));
    probeWest(EAST, Optional.of("no answer"));
    probeWest(far, Optional.of("no answer"));
    assertThat(listed(ALICE_KEY)).isEmpty();

    pass(60, EAST, WEST, far);

    assertThat(listed(ALICE_KEY)).containsExactly("SOURCE_CLOSED west");
    assertThat(consequences(ALICE_KEY, ProblemCode.SOURCE_CLOSED))
        .containsExactlyInAnyOrder("east cannot reach west", "far cannot reach west");
    assertThat(listed(BOB_KEY)).isEmpty();
  }

  private void probeWest(RegionId from, Optional<String> problem) {
    TestAgents.ControlPort port = TestAgents.ControlPort.UNUSED;
    LinkProbeResult probe =
        new LinkProbeResult(
            WEST,
            port.certificateSha256(),
            port.endpoint(),
            problem.map(UntrustedText::new),
            0,
            empty(),
            false);
    api.agents
        .links()
        .onAgentMessage(
            new AgentMessage.LinksProbed(new AgentId("a-" + from), from, List.of(probe)));
  }

  @Test
  void theGaugeCountsTheProblemsOfAllAccounts() throws Exception {
    stuckRule();
    api.cluster.image("gone", ALICE, ImageStatus.LOST, KeyReference.DEFAULT);
    URI metrics = URI.create("http://127.0.0.1:%d/metrics".formatted(api.metricsPort));

    String scraped =
        api.client
            .send(HttpRequest.newBuilder(metrics).build(), HttpResponse.BodyHandlers.ofString())
            .body();

    assertThat(scraped)
        .contains(
            "sealift_problems{code=\"IMAGES_LOST\",severity=\"NEEDS_PERSON\"} 1",
            "sealift_problems{code=\"STORE_UNKNOWN\",severity=\"NEEDS_PERSON\"} 1",
            "sealift_problems{code=\"RULE_STUCK\",severity=\"NEEDS_PERSON\"} 0",
            "sealift_problems{code=\"NO_AGENT\",severity=\"NEEDS_PERSON\"} 0");
  }
}
