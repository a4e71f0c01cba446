package io.sealift.coordinator.decision;

import io.sealift.coordinator.command.CatalogCommand.CreateSnapshot;
import io.sealift.coordinator.command.CatalogCommand.CreateSnapshotRequest;
import io.sealift.coordinator.policy.copy.DiskIds;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TestDigests;
import io.sealift.coordinator.state.VersionId;
import io.sealift.model.ImageId;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.ImportRequest;
import io.sealift.protocol.message.CopyTargetRequest;
import io.sealift.protocol.message.SourceSnapshot;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Images that no job created. */
public final class TestImages {
  private TestImages() {}

  /** Adds another image of the same snapshots, so that both can be copied to a region at once. */
  public static Image twin(FakeRegions cluster, Image image) {
    ImageId id = new ImageId("m-twin" + cluster.state.all(Image.class, Image.KIND).size());
    Image twin =
        new Image(
            id,
            image.region(),
            image.account(),
            image.attributes(),
            image.status(),
            image.keyReference(),
            image.snapshots(),
            image.jobId(),
            image.source(),
            image.createdAt(),
            VersionId.unnamed(image.account(), id));
    cluster.state.apply(twin.key(), twin);
    return twin;
  }

  /** Adds a snapshot like this one, with this source. */
  static SnapshotId twin(FakeRegions cluster, Snapshot like, Optional<SourceSnapshot> source) {
    SnapshotId id = new SnapshotId(SnapshotId.PREFIX + cluster.next());
    Snapshot twin =
        new Snapshot(
            id,
            like.region(),
            like.account(),
            like.name(),
            like.geometry(),
            like.keyReference(),
            like.status(),
            like.jobId(),
            source,
            like.prepared(),
            like.base(),
            like.transferredBytes(),
            like.committed(),
            like.createdAt(),
            id,
            source
                .flatMap(from -> cluster.state.snapshot(from.snapshotId()))
                .map(Snapshot::digest)
                .orElse(TestDigests.of(id)),
            Optional.empty(),
            like.compressed(),
            Optional.empty(),
            Optional.empty());
    cluster.state.apply(twin.key(), twin);
    return twin.snapshotId();
  }

  /** Returns the command that takes a snapshot of an imported disk. */
  public static CreateSnapshot snapshotOf(FakeRegions cluster, SnapshotId imported, String name) {
    String disk =
        cluster
            .state
            .snapshot(imported)
            .flatMap(found -> DiskIds.of(cluster.state, found))
            .orElseThrow();
    return new CreateSnapshot(
        new CreateSnapshotRequest(
            disk,
            Optional.of(name),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Map.of(),
            cluster.next()));
  }

  /** Returns a target whose copy gets a name, and the service key if it is encrypted. */
  public static CopyTargetRequest named(RegionId region, String name, Optional<Boolean> encrypt) {
    return new CopyTargetRequest(
        region.value(),
        encrypt,
        Optional.empty(),
        Optional.of(name),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  /** The import of a disk of 200 MiB into the north. */
  static ImportRequest upload(String token, Optional<Boolean> encrypt, Optional<String> key) {
    return new ImportRequest(
        token,
        FakeRegions.NORTH.value(),
        "web",
        Optional.empty(),
        List.of(TestDigests.disk(200L << 20, token)),
        Optional.empty(),
        encrypt,
        key,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        false,
        Optional.empty());
  }
}
