package io.sealift.protocol.message;

import io.sealift.model.AccessRight;
import io.sealift.model.AccountId;
import io.sealift.model.AgentId;
import io.sealift.model.AttemptId;
import io.sealift.model.ClusterId;
import io.sealift.model.CopyJobId;
import io.sealift.model.FailureCode;
import io.sealift.model.KeyId;
import io.sealift.model.KeyReference;
import io.sealift.model.KeyRingId;
import io.sealift.model.RegionId;
import io.sealift.model.SealId;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.model.StoreId;
import io.sealift.model.TaskId;
import io.sealift.model.digest.DiskDigest;
import io.sealift.model.release.ProgramRelease;
import io.sealift.model.release.ReleaseNumber;
import io.sealift.protocol.api.KeyJson;
import io.sealift.protocol.view.HostAccessKey;
import io.sealift.protocol.view.SignedImage;
import io.sealift.protocol.view.SiteMessage;
import io.sealift.protocol.view.ViewMessage;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** One message of each type, with every field set. The golden files are these. */
final class TestMessages {
  private static final Instant NOON = Instant.parse("2026-01-02T12:00:00.250Z");
  private static final RegionId NORTH = new RegionId("north");
  private static final RegionId SOUTH = new RegionId("south");
  private static final AccountId ACCOUNT = new AccountId("acme");
  private static final CopyJobId JOB = new CopyJobId("j-4hk2m9");
  private static final SnapshotId SNAPSHOT = new SnapshotId("s-t1");
  private static final AttemptId ATTEMPT = new AttemptId("a-77");
  private static final AgentId AGENT = new AgentId("south-1");
  private static final KeyId KEY = new KeyId("key-9");
  private static final TaskHeader HEAD = new TaskHeader(new TaskId("t-1"), 2, JOB, SOUTH);
  static final StoreIdentity STORE =
      new StoreIdentity(new StoreId("st-70"), Optional.of(new ClusterId("cl-1")));
  private static final SealId SEAL = new SealId("c-5eal");
  private static final DiskDigest DIGEST = new DiskDigest("sld1-" + "ef".repeat(32));
  private static final SnapshotPlan PLAN =
      new SnapshotPlan(
          SNAPSHOT,
          new SnapshotGeometry(100L << 20, 512 << 10, 64L << 20),
          DIGEST,
          true,
          Optional.of(new SourceSnapshot(NORTH, new SnapshotId("s-s1"), SEAL)));
  private static final PreparedSnapshot PREPARED =
      new PreparedSnapshot(SNAPSHOT, SEAL, new WrappedKey(KEY, 1, "d3JhcHBlZA=="));
  private static final SegmentReceipt RECEIPT =
      new SegmentReceipt(1, ATTEMPT, 72, 37_748_736, 37_756_928, "ab".repeat(32));
  private static final SegmentReceipt LINKED =
      new SegmentReceipt(
          1,
          ATTEMPT,
          72,
          37_748_736,
          37_756_928,
          "ab".repeat(32),
          Optional.of(new SegmentReceipt.Overlay(531_104, new AttemptId("a-70"), 37_756_928)),
          Optional.of(new KeyMask("A".repeat(42) + "E=")));
  private static final CommittedSnapshot COMMITTED =
      new CommittedSnapshot(SNAPSHOT, "cd".repeat(32), "40", 37_748_736, 37_757_728);
  private static final KeyDescription DESCRIBED =
      new KeyDescription(
          KEY,
          SOUTH,
          Optional.of(ACCOUNT),
          KeyState.PENDING_DELETION,
          1,
          "payroll",
          NOON,
          Optional.of(NOON.plusSeconds(604_800)),
          Optional.empty(),
          0);

  private static final UntrustedText BAD_BLOCK = new UntrustedText("block 3 does not open");

  private TestMessages() {}

  static List<TaskMessage> tasks() {
    return List.of(
        new TaskMessage.PrepareTarget(
            HEAD, ACCOUNT, KeyReference.of(KEY), 104_857_600, List.of(PLAN), List.of("k.p.s")),
        new TaskMessage.CopySegment(
            HEAD,
            PLAN,
            PREPARED,
            7,
            "cd".repeat(32),
            "k.pull.s",
            "k.grant.s",
            TransferMode.AUTO,
            Optional.of(new SnapshotId("s-older")),
            Optional.of(new TaskMessage.Patch(true, false)),
            Optional.empty()),
        new TaskMessage.CommitTarget(
            HEAD,
            List.of(
                new SnapshotToCommit(
                    PLAN,
                    PREPARED,
                    List.of(
                        new SegmentToCommit(0, new AttemptId("a-76"), Optional.empty()),
                        new SegmentToCommit(1, ATTEMPT, Optional.empty())),
                    new SerializedCatalogEntry("{}")))),
        new TaskMessage.LinkSegments(
            HEAD,
            List.of(
                new TaskMessage.DiskToLink(
                    PLAN,
                    PREPARED,
                    "cd".repeat(32),
                    "k.pull.s",
                    "k.grant.s",
                    Optional.of(new SnapshotId("s-older")),
                    Optional.of(FileSharing.AT_ONCE)))),
        new TaskMessage.DeleteSnapshots(HEAD, List.of(SNAPSHOT), List.of()),
        new TaskMessage.VerifySnapshots(
            HEAD, List.of(SnapshotVerificationRange.of(COMMITTED, DIGEST)), Optional.of(50L << 20)),
        new TaskMessage.ChangeKey(
            HEAD,
            TaskMessage.KeyAction.SCHEDULE_DELETION,
            KEY,
            ACCOUNT,
            "payroll",
            Optional.of(30),
            Optional.empty()),
        new TaskMessage.ReadManifests(HEAD, Optional.of(SNAPSHOT)));
  }

  static List<ReportMessage> progress() {
    return List.of(
        new ReportMessage.AttemptsRunning(
            AGENT,
            HEAD.region(),
            List.of(new ReportMessage.RunningAttempt(HEAD, ATTEMPT, 4_194_304))),
        new ReportMessage.AttemptFailed(
            HEAD,
            ATTEMPT,
            AGENT,
            FailureCode.NO_SPACE,
            new UntrustedText("store of south is full")),
        new ReportMessage.TargetPrepared(HEAD, ATTEMPT, AGENT, List.of(PREPARED)),
        new ReportMessage.SegmentSealed(
            HEAD,
            ATTEMPT,
            AGENT,
            SNAPSHOT,
            RECEIPT,
            4096,
            Optional.of(new StageTimes(1, 2, 3, 4, 5, 0, 6, 7, 8, 9))),
        new ReportMessage.SegmentsLinked(HEAD, ATTEMPT, AGENT, SNAPSHOT, List.of(LINKED)),
        new ReportMessage.LinkingEnded(HEAD, ATTEMPT, AGENT),
        new ReportMessage.TargetCommitted(HEAD, ATTEMPT, AGENT, List.of(COMMITTED)),
        new ReportMessage.SnapshotsDeleted(HEAD, ATTEMPT, AGENT, List.of(SNAPSHOT)),
        new ReportMessage.SnapshotsVerified(
            HEAD,
            ATTEMPT,
            AGENT,
            72,
            37_748_736,
            List.of(new SnapshotVerificationProblem(SNAPSHOT, true, BAD_BLOCK))),
        new ReportMessage.DamageSuspected(AGENT, SOUTH, SNAPSHOT, 3),
        new ReportMessage.KeyChanged(HEAD, ATTEMPT, AGENT, DESCRIBED),
        new ReportMessage.StoreInventory(AGENT, SOUTH, List.of(SNAPSHOT)),
        new ReportMessage.ManifestPage(
            HEAD,
            ATTEMPT,
            AGENT,
            Optional.of(new SnapshotId("s-0")),
            List.of(DESCRIBED),
            List.of(
                new DiscoveredSnapshot(
                    PLAN.geometry(),
                    PLAN.digest(),
                    PREPARED,
                    KeyReference.of(KEY),
                    Optional.of(ACCOUNT),
                    COMMITTED,
                    new SerializedCatalogEntry("{}"),
                    Optional.of(new UntrustedText("segment 1 is missing")))),
            List.of(
                new ManifestProblem(
                    new SnapshotId("s-t2"),
                    FailureCode.KEY_DISABLED,
                    new UntrustedText("the key is disabled"),
                    Optional.of(KEY),
                    Optional.of(2)))),
        new ReportMessage.NumberSeen(AGENT, SOUTH, "{}", "c2lnbmVk"),
        new ReportMessage.ViewEntriesSeen(
            AGENT, SOUTH, List.of(new ReportMessage.ViewEntry("{}", "c2lnbmVk"))),
        new ReportMessage.RevocationsSeen(
            AGENT, SOUTH, new SignedRevocations("{}", "c2lnbmVk"), false),
        new ReportMessage.ManifestsRead(HEAD, ATTEMPT, AGENT, Optional.of(SNAPSHOT)),
        new ReportMessage.KeyRingChecked(
            AGENT,
            SOUTH,
            Optional.of(NOON),
            Optional.of(keyRingDifferences()),
            Optional.empty(),
            false,
            Optional.of("MCowBQYDK2VwAyEA"),
            true));
  }

  private static KeyRingDifferences keyRingDifferences() {
    return new KeyRingDifferences(
        new KeyRingId("kr-1"),
        List.of(new KeyRingDifferences.MissingKey(KEY, List.of(2))),
        List.of(KEY),
        List.of(DESCRIBED));
  }

  static List<DirectiveMessage> control() {
    return List.of(
        new DirectiveMessage.JobDirectives(
            JOB,
            Map.of(
                SOUTH, new TargetDirective(TargetDirective.State.PAUSED, Optional.of(1_048_576L)))),
        new DirectiveMessage.TicketKey(
            "c1",
            "MCowBQYDK2VwAyEA",
            NOON,
            Optional.empty(),
            Optional.empty(),
            new ReleaseNumber("0.1.0")),
        new DirectiveMessage.StoreAccepted(SOUTH, new StoreId("st-70"), new ClusterId("cl-1")),
        new DirectiveMessage.KeyRingAccepted(
            SOUTH,
            Optional.of(new KeyRingId("kr-1")),
            Optional.of(NOON),
            true,
            false,
            true,
            List.of(KEY),
            true),
        new DirectiveMessage.KeyKnown(DESCRIBED.withDescription(""), List.of(1), Optional.of(NOON)),
        new DirectiveMessage.CertificateRenewed(SOUTH, "-----BEGIN CERTIFICATE-----"),
        new DirectiveMessage.RegionRemoved(SOUTH),
        new DirectiveMessage.AgentAddress((AgentMessage.AgentRegistered) agents().get(0), false),
        new DirectiveMessage.RegionDirective(
            SOUTH, Optional.of(65_536L), Optional.of(NORTH), Optional.empty()),
        new DirectiveMessage.RightWithdrawn(AccessRight.accessKey("ak-1")));
  }

  static List<AgentMessage> agents() {
    return List.of(
        new AgentMessage.AgentRegistered(
            AGENT,
            SOUTH,
            STORE,
            new ProgramRelease(new ReleaseNumber("0.1.0"), LocalDate.of(2027, 1, 1)),
            new Endpoint("10.0.0.7", 7101),
            new Endpoint("[fd00::7]", 7102),
            Optional.of(new Endpoint("192.168.0.7", 9102)),
            "ef".repeat(32),
            "Z3JhbnQ=",
            "c2lnbg==",
            4,
            3,
            false,
            1L << 40,
            2L << 40,
            "bc-lts-native",
            7_500_000_000L,
            StoreStatus.directory("/store"),
            KeyProtection.DEFAULT,
            NOON,
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty()),
        new AgentMessage.CertificateHeld(AGENT, SOUTH, "-----BEGIN CERTIFICATE-----"),
        new AgentMessage.IdClaimed(
            AGENT,
            SOUTH,
            "boot-2",
            new Endpoint("10.0.0.8", 7102),
            Optional.of(new Endpoint("10.0.0.7", 7102))),
        new AgentMessage.LinksProbed(
            AGENT,
            SOUTH,
            List.of(
                new LinkProbeResult(
                    NORTH,
                    "ab12",
                    new Endpoint("north.example", 9102),
                    Optional.of(new UntrustedText("no answer")),
                    0,
                    Optional.of(65_536L),
                    false))),
        new AgentMessage.ViewApplied(
            AGENT,
            SOUTH,
            new Endpoint("10.0.0.7", 7102),
            "c2lnbg==",
            Optional.of("ab12"),
            List.of("ak-1"),
            Optional.empty(),
            Optional.empty(),
            Optional.empty()),
        new AgentMessage.StoreOffered(AGENT, SOUTH, Optional.of(STORE), NOON));
  }

  static List<SiteMessage> views() {
    AccountId acme = new AccountId("acme");
    return List.of(
        new ViewMessage.ViewPage(
            7,
            "cd34",
            List.of(
                new HostAccessKey(
                    "ak-1", acme, "c2lnbg==", List.of("web"), Optional.of(NOON), "auto")),
            List.of(
                new KeyJson(
                    new KeyId(KeyId.PREFIX + "1"),
                    "vms",
                    SOUTH,
                    KeyState.ENABLED,
                    1,
                    Optional.empty(),
                    List.of("alias/vms"),
                    "",
                    NOON,
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.of(acme),
                    Optional.empty())),
            List.of(
                new ViewMessage.ImageWithReaders(
                    List.of(acme), new SignedImage("{}", "c2lnbmVk")))),
        new SiteMessage.RollCall(NOON),
        new SiteMessage.PositionReached(
            new SignedJournalPosition(new JournalPosition(2, "third", 43), "c2lnbmVk"),
            List.of(new JournalHistory.Term("second", 42)),
            List.of(new SignedRevocations("{}", "c2lnbmVk"))),
        new SiteMessage.TunnelWanted("ab".repeat(32), true, new RegionId("north"), "call"),
        new SiteMessage.ClaimAnswered(AGENT, "boot-2", Optional.of(new Endpoint("10.0.0.7", 7102))),
        new ViewMessage.ViewHead(
            new SignedJournalPosition(new JournalPosition(1, "second", 42), "c2lnbmVk"),
            List.of(new JournalHistory.Term("first", 40)),
            "ab12",
            Map.of(7, "cd34"),
            Optional.of(3600L)));
  }

  static List<CopyRequest> requests() {
    return List.of(
        new CopyRequest(
            "token-1",
            "north",
            Optional.of("m-1"),
            Optional.empty(),
            List.of(
                new CopyTargetRequest(
                    "south",
                    Optional.of(true),
                    Optional.of("key-9"),
                    Optional.of("web"),
                    Optional.of("web server"),
                    Optional.of("rg-1"),
                    Optional.of(Map.of("team", "web")),
                    Optional.of(30),
                    Optional.of("m-older"))),
            Optional.of(7),
            Optional.of(52_428_800L),
            Optional.of(false),
            Optional.of("compact")));
  }

  static List<JobEventMessage> events() {
    return List.of(
        JobEventMessage.of(
            "e-1",
            "io.sealift.target.available",
            JOB.value(),
            NOON,
            Map.of("region", "south", "progress", 100)));
  }
}
