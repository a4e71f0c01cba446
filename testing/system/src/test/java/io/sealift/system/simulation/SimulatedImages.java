package io.sealift.system.simulation;

import io.sealift.agent.kms.local.KeyRingLocator;
import io.sealift.agent.kms.local.KeyRingReader;
import io.sealift.agent.snapshot.CommittedSnapshots;
import io.sealift.agent.store.StoreLayout;
import io.sealift.agent.store.file.FileStore;
import io.sealift.blocks.disk.Disk;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.FailureException;
import io.sealift.model.ImageId;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.ImportAnswer;
import io.sealift.protocol.api.ImportRequest;
import io.sealift.protocol.api.ImportRequestBuilder;
import io.sealift.protocol.api.JobApi;
import io.sealift.protocol.api.JobJson;
import io.sealift.protocol.api.TransferApi;
import io.sealift.protocol.api.TransferApi.UploadComplete;
import io.sealift.protocol.api.TransferApi.UploadJson;
import io.sealift.runtime.schedule.ManualRuntime;
import io.sealift.security.signature.AccessKey;
import io.sealift.system.simulation.network.ByteArrayFile;
import io.sealift.system.simulation.network.SiteCalls;
import io.sealift.system.simulation.office.SimulatedHeadOffice;
import io.sealift.system.simulation.runtime.SimulatedProcess;
import io.sealift.system.simulation.runtime.Simulation;
import io.sealift.system.simulation.site.MemoryVault;
import io.sealift.system.simulation.site.SimulatedSite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Imports images of one small disk, and reads them back. */
public record SimulatedImages(SimulatedCluster cluster) {
  private static final int CONFIRMATION_POLLS = 100;

  /** Imports as the administrator. */
  public JobJson importDisk(String name, RegionId region, byte[] disk)
      throws IOException, InterruptedException {
    return importDisk(cluster.office().administratorKey(), name, region, disk);
  }

  public JobJson importDisk(AccessKey key, String name, RegionId region, byte[] disk)
      throws IOException, InterruptedException {
    return importDisk(key, request(name, region, disk), disk);
  }

  /** Uploads the disk, and returns before the image is available. Fails at the first outage. */
  public JobJson importDisk(AccessKey key, ImportRequest request, byte[] disk)
      throws IOException, InterruptedException {
    Simulation simulation = cluster.simulation();
    SimulatedHeadOffice office = cluster.office();
    ImportAnswer answer = office.call(key, TransferApi.CREATE_IMPORT, request);
    String job =
        answer.jobId().orElseThrow(() -> new IOException("no job: " + answer.outcome())).value();
    if (answer.outcome() != ImportAnswer.Outcome.COPIES
        && answer.outcome() != ImportAnswer.Outcome.UP_TO_DATE) {
      SimulatedProcess user =
          simulation
              .currentProcess()
              .orElseGet(() -> simulation.start(cluster.site(request.region()).machine(), "user"));
      UploadJson offer = awaitOffer(key, job, 0);
      UploadComplete done =
          new SiteCalls(cluster.network(), user, offer.endpoint()).upload(offer, disk);
      var unusedOffer = awaitOffer(key, job, done.disks().get(0).dataSegments().size());
      var _ = office.call(key, TransferApi.COMPLETE_IMPORT.of(job), done);
    }
    return office.call(key, JobApi.GET_JOB.of(job));
  }

  /** Waits until the target is prepared, and the journal knows this many of its segments. */
  private UploadJson awaitOffer(AccessKey key, String job, int segments)
      throws IOException, InterruptedException {
    boolean _ = cluster.simulation().runUntil(() -> isPrepared(job), Duration.ofSeconds(30));
    cluster.run(Duration.ofMillis(100)); // The API reads a replica, which follows the journal.
    cluster.run(Duration.ofMillis(100)); // The API reads the journal a little later.
    for (int poll = 0; poll < CONFIRMATION_POLLS; poll++) {
      UploadJson offer = cluster.office().call(key, TransferApi.UPLOAD_IMPORT.of(job));
      if (offer.disks().get(0).sealedSegments().size() >= segments) {
        return offer;
      }
      cluster.run(Duration.ofMillis(300));
    }
    throw new IOException("the agent has not confirmed the last segments");
  }

  private boolean isPrepared(String job) {
    ClusterState state = cluster.office().state();
    return state
        .job(job)
        .map(state::targets)
        .flatMap(targets -> state.snapshot(targets.get(0).snapshots().get(0)))
        .flatMap(Snapshot::prepared)
        .isPresent();
  }

  /** Returns a request with the disk's digest, and with no options. */
  public ImportRequest request(String name, RegionId region, byte[] disk) throws IOException {
    try {
      return ImportRequestBuilder.builder()
          .requestToken("import-" + cluster.simulation().random().nextLong(Long.MAX_VALUE))
          .region(region.value())
          .name(name)
          .disks(List.of(new ByteArrayFile(disk).describe(SnapshotGeometry.ofSize(disk.length))))
          .build();
    } catch (FailureException e) {
      throw new IOException(e);
    }
  }

  /**
   * Decrypts the image's first disk from the site's files. It takes no virtual time, and no outage
   * affects it.
   */
  public byte[] readDisk(RegionId region, ImageId image) throws IOException {
    return readDisk(region, cluster.office().state().image(image).orElseThrow().snapshots().get(0));
  }

  public byte[] readDisk(RegionId region, SnapshotId snapshot) throws IOException {
    SimulatedSite site = cluster.site(region);
    if (!Files.exists(directory(region, snapshot))) {
      throw new IOException("region %s has no files of %s".formatted(region, snapshot));
    }
    var runtime = new ManualRuntime(cluster.simulation()::now, cluster.simulation()::now);
    var keys =
        new KeyRingReader(
            new KeyRingLocator(
                site.settings().keys(),
                Optional::empty,
                site.hasVault() ? Optional.of(new MemoryVault()) : Optional.empty(),
                runtime));
    try (Disk disk =
        new CommittedSnapshots(
                runtime, region, new FileStore(site.storeDirectory(), 0), keys, (id, segment) -> {})
            .disk(snapshot)) {
      SnapshotGeometry geometry = disk.geometry();
      byte[] plain = new byte[Math.toIntExact(geometry.sizeBytes())];
      byte[] buffer = new byte[geometry.blockSizeBytes()];
      for (int segment = 0; segment < geometry.segmentCount(); segment++) {
        for (int block : disk.dataBlocks(segment).numbers()) {
          int length = disk.read(segment, block, buffer);
          System.arraycopy(buffer, 0, plain, (int) geometry.blockOffset(segment, block), length);
        }
      }
      return plain;
    } catch (FailureException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /** Returns the real directory of a snapshot. */
  public Path directory(RegionId region, SnapshotId snapshot) {
    return cluster
        .site(region)
        .storeDirectory()
        .resolve(StoreLayout.SNAPSHOTS_DIRECTORY)
        .resolve(snapshot.value());
  }
}
