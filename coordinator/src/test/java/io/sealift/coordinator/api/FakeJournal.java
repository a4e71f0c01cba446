package io.sealift.coordinator.api;

import io.sealift.coordinator.TestAgents;
import io.sealift.coordinator.query.ClusterStateReplica;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.RegionKey;
import io.sealift.coordinator.state.SealedSegment;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.state.TestDigests;
import io.sealift.coordinator.state.VersionId;
import io.sealift.model.AccountId;
import io.sealift.model.AttemptId;
import io.sealift.model.CopyJobId;
import io.sealift.model.ImageId;
import io.sealift.model.KeyId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.model.RequestToken;
import io.sealift.model.SealId;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.JobKind;
import io.sealift.protocol.api.JobState;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.protocol.message.CommittedSnapshot;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.protocol.message.KeyState;
import io.sealift.protocol.message.PreparedSnapshot;
import io.sealift.protocol.message.SegmentReceipt;
import io.sealift.protocol.message.TransferMode;
import io.sealift.protocol.message.WrappedKey;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Entities with valid defaults, put into a view as the journal would. */
public final class FakeJournal {
  public static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");
  public static final RegionId EAST = new RegionId("east");
  public static final RegionId WEST = new RegionId("west");
  public static final AccountId ALICE = new AccountId("alice");
  public static final AccountId BOB = new AccountId("bob");
  public static final long MIB = 1 << 20;

  private final ClusterStateReplica replica;

  FakeJournal(ClusterStateReplica replica) {
    this.replica = replica;
  }

  public void put(Entity entity) {
    replica.apply(entity.key(), entity);
  }

  public void account(AccountId id, AccountRole role, Account.StoredAccessKey... keys) {
    put(new Account(id, role, List.of(keys), NOW));
  }

  public Image image(String id, AccountId owner, ImageStatus status, KeyReference key) {
    return image(id, owner, status, key, "web server");
  }

  public Image image(
      String id, AccountId owner, ImageStatus status, KeyReference key, String name) {
    Image image =
        new Image(
            new ImageId("m-" + id),
            EAST,
            owner,
            new Image.Attributes(name, Optional.of("a test"), Optional.empty(), Map.of("k", "v")),
            status,
            key,
            List.of(new SnapshotId("s-" + id)),
            new CopyJobId("j-" + id),
            Optional.empty(),
            NOW,
            VersionId.unnamed(owner, new ImageId("m-" + id)));
    put(image);
    put(snapshot("s-" + id, owner, key, Snapshot.Status.AVAILABLE));
    return image;
  }

  public Snapshot snapshot(String id, AccountId owner, KeyReference key, Snapshot.Status status) {
    return new Snapshot(
        new SnapshotId(id),
        EAST,
        owner,
        "disk",
        SnapshotGeometry.ofSize(256 * MIB),
        key,
        status,
        new CopyJobId("j-made"),
        Optional.empty(),
        Optional.of(
            new PreparedSnapshot(
                new SnapshotId(id),
                new SealId("c-1"),
                new WrappedKey(new KeyId("key-1"), 1, "d3JhcHBlZA=="))),
        Optional.empty(),
        0,
        status == Snapshot.Status.CREATING
            ? Optional.empty()
            : Optional.of(
                new CommittedSnapshot(
                    new SnapshotId(id), "0".repeat(64), "90", 2 * MIB, 100 * MIB)),
        NOW,
        new SnapshotId(id),
        TestDigests.of(new SnapshotId(id)),
        Optional.empty(),
        true,
        Optional.empty(),
        Optional.empty());
  }

  public void sealed(String snapshot, int segment, long plainBytes) {
    put(
        new SealedSegment(
            new SnapshotId(snapshot),
            new SegmentReceipt(
                segment, new AttemptId("a-1"), 1, plainBytes, plainBytes + 4096, "0".repeat(64)),
            plainBytes));
  }

  public void key(String id, Optional<AccountId> owner) {
    put(
        new RegionKey(
            new KeyDescription(
                new KeyId(id),
                EAST,
                owner,
                KeyState.ENABLED,
                1,
                "",
                NOW,
                Optional.empty(),
                Optional.empty(),
                0)));
  }

  /** A job with one target in the east. */
  public void job(String id, AccountId owner, JobKind kind, JobState state, TargetState target) {
    put(
        new CopyJob(
            new CopyJobId(id),
            owner,
            kind,
            state,
            new RequestToken("token-" + id),
            Optional.of(WEST),
            Optional.of(new ImageId("m-source")),
            List.of(),
            List.of(EAST),
            5,
            Optional.empty(),
            NOW,
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty()));
    target(id, owner, kind, target);
  }

  public void target(String job, AccountId owner, JobKind kind, TargetState state) {
    put(
        new TargetCopy(
            new CopyJobId(job),
            EAST,
            owner,
            kind == JobKind.IMPORT,
            KeyReference.DEFAULT,
            Optional.of(new ImageId("m-" + job.substring(2))),
            List.of(new SnapshotId("s-" + job.substring(2))),
            state,
            100 * MIB,
            0,
            1,
            NOW,
            TransferMode.AUTO,
            Optional.empty()));
  }

  public static AgentRegistered agent(String id, RegionId region, int freeSlots) {
    return TestAgents.agent(
        id, region, 4, freeSlots, new TestAgents.Store(50 * MIB, 100 * MIB), NOW);
  }
}
