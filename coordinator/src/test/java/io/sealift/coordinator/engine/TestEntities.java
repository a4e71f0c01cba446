package io.sealift.coordinator.engine;

import io.sealift.coordinator.state.AcceptedRequest;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.ClockReading;
import io.sealift.coordinator.state.CommandOutcome;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.EngineClaim;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.ExtendedImageAttributes;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.KeyAlias;
import io.sealift.coordinator.state.KeyAttributes;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.PendingSnapshotDeletion;
import io.sealift.coordinator.state.RegionKey;
import io.sealift.coordinator.state.RegionTraffic;
import io.sealift.coordinator.state.ResourceGroup;
import io.sealift.coordinator.state.RosStack;
import io.sealift.coordinator.state.SealedSegment;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.SnapshotAttributes;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetHistory;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.state.TestDigests;
import io.sealift.coordinator.state.VersionId;
import io.sealift.model.AccountId;
import io.sealift.model.AttemptId;
import io.sealift.model.CopyJobId;
import io.sealift.model.EngineGeneration;
import io.sealift.model.FailureCode;
import io.sealift.model.ImageId;
import io.sealift.model.KeyId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.model.RequestToken;
import io.sealift.model.SealId;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.model.TraceParent;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.JobKind;
import io.sealift.protocol.api.JobState;
import io.sealift.protocol.api.OperationState;
import io.sealift.protocol.api.Refusal;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.message.CommittedSnapshot;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.protocol.message.KeyMask;
import io.sealift.protocol.message.KeyRotation;
import io.sealift.protocol.message.KeyState;
import io.sealift.protocol.message.PreparedSnapshot;
import io.sealift.protocol.message.SegmentReceipt;
import io.sealift.protocol.message.SourceSnapshot;
import io.sealift.protocol.message.TaskMessage.KeyAction;
import io.sealift.protocol.message.TransferMode;
import io.sealift.protocol.message.WrappedKey;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** One of each thing that the journal holds, by the name of its golden file. */
final class TestEntities {
  static final Instant AT = Instant.parse("2026-01-02T03:04:05.678Z");
  private static final RegionId NORTH = new RegionId("north-1");
  static final RegionId SOUTH = new RegionId("south-1");
  private static final AccountId ACCOUNT = new AccountId("acme");
  static final CopyJobId JOB = new CopyJobId("j-1");
  private static final TraceParent TRACE =
      new TraceParent("4bf92f3577b34da6a3ce929d0e0e4736", "00f067aa0ba902b7", true);
  private static final SnapshotId SOURCE = new SnapshotId("s-1");
  static final SnapshotId TARGET = new SnapshotId("s-2");
  private static final ImageId IMAGE = new ImageId("m-1");
  private static final KeyId KEY = new KeyId("key-1");

  private TestEntities() {}

  static Map<String, Entity> all() {
    Map<String, Entity> all = new LinkedHashMap<>();
    all.put("region-traffic", new RegionTraffic(SOUTH, Map.of("2027-01", 4096L)));
    all.put("clock-reading", new ClockReading(AT, AT.plusSeconds(600), AT.plusSeconds(60), 300));
    all.put("engine-claim", new EngineClaim(new EngineGeneration(7), "coordinator-1", AT));
    all.put(
        "account",
        new Account(
            ACCOUNT,
            AccountRole.ADMINISTRATOR,
            List.of(new Account.StoredAccessKey("LTAI1", "c2VhbGVk", true)),
            AT));
    all.put("image", image(Optional.of(new Image.Source(NORTH, IMAGE)), Optional.of("golden")));
    all.put("image-imported", image(Optional.empty(), Optional.empty()));
    all.put("snapshot", snapshot(true));
    all.put("snapshot-imported", snapshot(false));
    all.put("snapshot-linked", linkedSnapshot());
    all.put("segment-linked", linkedSegment());
    all.put(
        "segment",
        new SealedSegment(
            TARGET,
            new SegmentReceipt(
                3, new AttemptId("a-1"), 2, 1 << 20, (1 << 20) + 4096, "ab".repeat(32)),
            4096));
    all.put("job", job(JobKind.COPY, JobState.PARTIALLY_SUCCEEDED));
    all.put("job-traced", traced());
    all.put("job-import", importJob());
    targets().forEach((name, state) -> all.put("target-" + name, target(state)));
    all.put("target-history", new TargetHistory(JOB, SOUTH, List.copyOf(targets().values())));
    all.putAll(TestTasks.all());
    all.put("garbage", new PendingSnapshotDeletion(SOUTH, TARGET, false));
    all.putAll(TestRecovery.all());
    all.putAll(TestVersions.all());
    all.put(
        "key",
        new RegionKey(
            new KeyDescription(
                KEY,
                SOUTH,
                Optional.of(ACCOUNT),
                KeyState.PENDING_DELETION,
                2,
                "ours",
                AT,
                Optional.of(AT),
                Optional.empty(),
                0)));
    all.put("key-rotated", new RegionKey(rotated()));
    kinds().forEach((name, kind) -> all.put("operation-" + name, operation(kind)));
    all.put(
        "request", new AcceptedRequest(ACCOUNT, new RequestToken("t-1"), JOB, "cd".repeat(32), AT));
    all.put("outcome", new CommandOutcome("c-1", Optional.of("j-1"), Optional.empty(), AT));
    all.put(
        "outcome-refused",
        new CommandOutcome(
            "c-2",
            Optional.empty(),
            Optional.of(Refusal.of(RefusalReason.TOKEN_REUSED, "requestToken", JOB)),
            AT));
    profiles(all);
    return all;
  }

  private static void profiles(Map<String, Entity> all) {
    all.put(
        "image-profile",
        new ExtendedImageAttributes(
            IMAGE,
            ExtendedImageAttributes.Status.DEPRECATED,
            new ExtendedImageAttributes.Traits(
                Optional.of("family"),
                Optional.of("Ubuntu"),
                Optional.of("linux"),
                Optional.of("arm64"),
                Optional.of("UEFI"),
                Optional.of("BYOL"),
                Optional.of("supported"),
                Optional.of("v2"),
                Optional.of("7"),
                Optional.of("supported"),
                Optional.empty(),
                Optional.empty())));
    all.put("image-profile-empty", ExtendedImageAttributes.of(IMAGE));
    all.put(
        "snapshot-profile",
        new SnapshotAttributes(
            TARGET,
            Optional.of("a disk"),
            Optional.of("rg-1"),
            Map.of("team", "web"),
            Optional.of(30)));
    all.put("key-alias", new KeyAlias(SOUTH, ACCOUNT, "alias/backups", KEY));
    all.put(
        "key-profile",
        new KeyAttributes(KEY, Map.of("team", "web"), true, Optional.empty(), Optional.empty()));

    all.put("resource-group", new ResourceGroup(ACCOUNT, "rg-1", "web servers", AT));
    stacks(all);
  }

  private static void stacks(Map<String, Entity> all) {
    all.put(
        "stack",
        new RosStack(
            "c0ffee00-0000-3000-8000-000000000001",
            ACCOUNT,
            NORTH,
            "web-everywhere",
            JOB,
            Map.of("team", "web"),
            Optional.empty(),
            Optional.of(60),
            Optional.empty(),
            AT,
            Map.of(),
            Optional.empty(),
            Optional.empty()));
    all.put(
        "stack-rolled-back",
        new RosStack(
            "c0ffee00-0000-3000-8000-000000000002",
            ACCOUNT,
            NORTH,
            "web-nowhere",
            JOB,
            Map.of(),
            Optional.of("rg-1"),
            Optional.empty(),
            Optional.of(RosStack.Rollback.DONE),
            AT,
            Map.of(),
            Optional.empty(),
            Optional.empty()));
  }

  private static Image image(Optional<Image.Source> source, Optional<String> text) {
    return new Image(
        new ImageId("m-2"),
        SOUTH,
        ACCOUNT,
        new Image.Attributes("web", text, text, Map.of("team", "web")),
        ImageStatus.CREATE_FAILED,
        KeyReference.of(KEY),
        List.of(TARGET),
        JOB,
        source,
        AT,
        VersionId.unnamed(ACCOUNT, new ImageId("m-2")));
  }

  private static Snapshot snapshot(boolean copied) {
    PreparedSnapshot prepared =
        new PreparedSnapshot(TARGET, new SealId("c-2"), new WrappedKey(KEY, 2, "d3JhcHBlZA=="));
    Optional<SnapshotId> made = Optional.of(TARGET).filter(id -> copied);
    return new Snapshot(
        TARGET,
        SOUTH,
        ACCOUNT,
        "web",
        SnapshotGeometry.ofSize(100L << 20),
        KeyReference.SERVICE,
        copied ? Snapshot.Status.AVAILABLE : Snapshot.Status.CREATING,
        JOB,
        made.map(id -> new SourceSnapshot(NORTH, SOURCE, new SealId("c-1"))),
        made.map(id -> prepared),
        made.map(id -> new SnapshotId("s-older")),
        copied ? 12_345 : 0,
        made.map(id -> new CommittedSnapshot(id, "ab".repeat(32), "c0", 1 << 20, (1 << 20) + 8192)),
        AT,
        TARGET,
        TestDigests.of(TARGET),
        Optional.empty(),
        true,
        Optional.empty(),
        Optional.empty());
  }

  private static Snapshot linkedSnapshot() {
    Snapshot alone = snapshot(true);
    return alone
        .withCommitted(alone.committed().map(files -> files.adding(8192)))
        .withCheckedAt(Optional.of(AT));
  }

  private static SealedSegment linkedSegment() {
    return new SealedSegment(
        TARGET,
        new SegmentReceipt(
            3,
            new AttemptId("a-2"),
            2,
            1 << 20,
            (1 << 20) + 4096,
            "ab".repeat(32),
            Optional.of(
                new SegmentReceipt.Overlay(1 << 19, new AttemptId("a-1"), (1 << 20) + 4096)),
            Optional.of(new KeyMask("A".repeat(42) + "E="))),
        0);
  }

  private static CopyJob job(JobKind kind, JobState state) {
    return new CopyJob(
        JOB,
        ACCOUNT,
        kind,
        state,
        new RequestToken("t-1"),
        Optional.of(NORTH),
        Optional.of(IMAGE),
        List.of(SOURCE),
        List.of(SOUTH),
        7,
        Optional.of(1L << 20),
        AT,
        Optional.of(AT),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  private static CopyJob traced() {
    CopyJob plain = job(JobKind.COPY, JobState.RUNNING);
    return new CopyJob(
        plain.jobId(),
        plain.account(),
        plain.kind(),
        plain.state(),
        plain.requestToken(),
        plain.sourceRegion(),
        plain.sourceImage(),
        plain.sourceSnapshots(),
        plain.targets(),
        plain.priority(),
        plain.maxBytesPerSecond(),
        plain.createdAt(),
        Optional.empty(),
        Optional.of(TRACE),
        Optional.empty(),
        Optional.empty());
  }

  private static CopyJob importJob() {
    return new CopyJob(
        JOB,
        ACCOUNT,
        JobKind.IMPORT,
        JobState.RUNNING,
        new RequestToken("t-2"),
        Optional.empty(),
        Optional.empty(),
        List.of(),
        List.of(SOUTH),
        5,
        Optional.empty(),
        AT,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  private static Map<String, TargetState> targets() {
    Map<String, TargetState> states = new LinkedHashMap<>();
    states.put("waiting", new TargetState.Waiting(AT));
    states.put("preflight", new TargetState.Preflight(AT));
    states.put("creating", new TargetState.Creating(AT));
    states.put("committing", new TargetState.Committing(AT));
    states.put("paused", new TargetState.Paused(AT));
    states.put("available", new TargetState.Available(AT, 0));
    states.put(
        "create-failed",
        new TargetState.CreateFailed(AT, FailureCode.NO_SPACE, "the store is full", 1_048_576));
    states.put("cancelled", new TargetState.Cancelled(AT, 1_048_576));
    return states;
  }

  private static TargetCopy target(TargetState state) {
    return new TargetCopy(
        JOB,
        SOUTH,
        ACCOUNT,
        false,
        KeyReference.SERVICE,
        Optional.of(IMAGE),
        List.of(TARGET),
        state,
        1 << 20,
        3,
        2,
        AT,
        TransferMode.AUTO,
        Optional.empty());
  }

  private static Map<String, Operation.Kind> kinds() {
    Map<String, Operation.Kind> kinds = new LinkedHashMap<>();
    kinds.put(
        "key-change",
        new Operation.KeyChange(
            KeyAction.SCHEDULE_DELETION, KEY, "ours", Optional.of(30), Optional.empty()));
    kinds.put(
        "key-rotation",
        new Operation.KeyChange(
            KeyAction.SET_ROTATION, KEY, "", Optional.empty(), Optional.of(31_536_000L)));
    kinds.put("verification", new Operation.Verification(IMAGE, List.of(TARGET), Optional.empty()));

    kinds.put("rebuild", TestRecovery.REBUILD);
    kinds.put("store-replacement", new Operation.StoreReplacement(List.of("image m-1 is lost")));
    kinds.put(
        "key-ring-replacement",
        new Operation.KeyRingReplacement(Operation.Effect.TELL, List.of("m-1 is lost")));
    return kinds;
  }

  private static KeyDescription rotated() {
    return new KeyDescription(
        KEY,
        SOUTH,
        Optional.of(ACCOUNT),
        KeyState.ENABLED,
        2,
        "ours",
        AT,
        Optional.empty(),
        Optional.of(
            new KeyRotation(List.of(AT), Optional.of(31_536_000L), Optional.of(AT.plusSeconds(9)))),
        0);
  }

  private static Operation operation(Operation.Kind kind) {
    return new Operation(
        JOB,
        ACCOUNT,
        SOUTH,
        kind,
        OperationState.FAILED,
        Optional.empty(),
        Optional.of("the key is gone"),
        AT,
        kind instanceof Operation.Verification ? Optional.of(AT) : Optional.empty(),
        Optional.empty());
  }
}
