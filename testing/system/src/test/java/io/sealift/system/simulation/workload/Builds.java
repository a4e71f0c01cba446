package io.sealift.system.simulation.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetState;
import io.sealift.model.ImageId;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotGeometry;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.JobJson;
import io.sealift.system.simulation.SimulatedImages;
import io.sealift.system.simulation.runtime.SimulatedProcess;
import io.sealift.system.simulation.runtime.Simulation;
import io.sealift.system.simulation.site.SimulatedSite;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/** A CI job imports new builds. Each available image must have the bytes of its build. */
final class Builds implements Feature {
  private static final int PAGE = 4096;
  private static final int PAGES = 24;

  private final World world;
  private final SimulatedImages images;

  /** Half of the seeds begin each disk with a block that stays, so that versions share a file. */
  private final int steadyBytes;

  /** Each disk has its index in this list after the steady bytes. */
  private final List<byte[]> disks = new ArrayList<>();

  private final Map<Integer, Integer> buildByVersion = new HashMap<>();
  private final Set<ImageId> checked = new HashSet<>();
  private Optional<SimulatedProcess> job = Optional.empty();

  Builds(World world) {
    this.world = world;
    this.images = new SimulatedImages(world.cluster());
    this.steadyBytes =
        world.simulation().chance(50) ? SnapshotGeometry.ofSize(1).blockSizeBytes() : 0;
  }

  /** Starts an import, and returns when it has ended, or at a random moment before that. */
  boolean publish() {
    if (isImporting()) {
      return false;
    }
    Simulation simulation = world.simulation();
    SimulatedSite site = world.cluster().sites().get(0);
    int build = disks.size();
    disks.add(nextDisk());
    SimulatedProcess process = simulation.start(site.machine(), "ci");
    job = Optional.of(process);
    simulation.note("import build " + build);
    process
        .worker("import")
        .execute(() -> {
          try {
            JobJson accepted = images.importDisk(World.IMAGE, site.region(), disks.get(build));
            requireBuild(
                world
                    .state()
                    .job(accepted.jobId())
                    .flatMap(CopyJob::imageVersion)
                    .orElseThrow()
                    .number(),
                disks.get(build));
          } catch (IOException e) {
            simulation.note("the import fails: " + e.getMessage());
          }
          process.kill();
        });
    var _ =
        simulation.runUntil(
            () -> !isImporting() && !isCommitting(),
            simulation.between(Duration.ZERO, Duration.ofSeconds(5)));
    return true;
  }

  private boolean isCommitting() {
    return world.state().all(TargetCopy.class, TargetCopy.KIND).stream()
        .anyMatch(target -> target.imported() && target.state() instanceof TargetState.Committing);
  }

  private boolean isImporting() {
    return job.filter(SimulatedProcess::isAlive).isPresent();
  }

  /** Changes one page and moves another, so that copies reuse blocks and send patches. */
  private byte[] nextDisk() {
    RandomGenerator random = world.simulation().random();
    byte[] disk = disks.isEmpty() ? new byte[steadyBytes + PAGES * PAGE] : disks.getLast().clone();
    if (disks.isEmpty()) {
      random.nextBytes(disk);
    } else {
      byte[] page = new byte[PAGE];
      random.nextBytes(page);
      System.arraycopy(disk, anyPage(), disk, anyPage(), PAGE);
      System.arraycopy(page, 0, disk, anyPage(), PAGE);
    }
    return ByteBuffer.wrap(disk).putInt(steadyBytes, disks.size()).array();
  }

  private int anyPage() {
    return steadyBytes + world.simulation().random().nextInt(PAGES) * PAGE;
  }

  /** Checks that the disk is an imported build, and returns the index of that build. */
  int identify(byte[] disk) {
    int build = ByteBuffer.wrap(disk).getInt(steadyBytes);
    assertThat(build >= 0 && build < disks.size() && Arrays.equals(disk, disks.get(build)))
        .as("the disk equals its source")
        .isTrue();
    return build;
  }

  /** Checks that the disk is the only build that this version has ever meant. */
  void requireBuild(int version, byte[] disk) {
    int build = identify(disk);
    assertThat(build)
        .as("the build of version %d", version)
        .isEqualTo(buildByVersion.computeIfAbsent(version, any -> build));
  }

  private List<Image> available() {
    return world.state().all(Image.class, Image.KIND).stream()
        .filter(image -> image.status() == ImageStatus.AVAILABLE)
        .toList();
  }

  @Override
  public void check() {
    for (Image image : available()) {
      if (checked.add(image.imageId())) {
        read(image);
        if (image.disks(world.state()).anyMatch(Snapshot::usesOlderFiles)) {
          world.happened("a version shares a file");
        }
      }
    }
  }

  private void read(Image image) {
    try {
      requireBuild(image.version().number(), images.readDisk(image.region(), image.imageId()));
    } catch (IOException e) {
      throw new AssertionError("cannot read the available " + image, e);
    }
  }

  @Override
  public void checkAtEnd() {
    available().forEach(this::read);
  }

  @Override
  public void stateWasRestored() {
    job.ifPresent(SimulatedProcess::kill);
    // A number may be used again if neither the backup nor a reachable site knows it.
    buildByVersion.clear();
  }

  @Override
  public void siteWasReplaced(RegionId region) {
    // The old machine's last report may still be on its way.
    world.state().images().unorderedIn(region).forEach(image -> checked.add(image.imageId()));
  }

  @Override
  public void heal() {
    VersionList versions = VersionList.of(world.state());
    boolean isMissing =
        versions
            .waiting()
            .findFirst()
            .or(() -> versions.released().findFirst())
            .filter(row -> !row.stored().isEmpty())
            .isEmpty();
    if (isMissing && !versions.isHeld()) {
      var _ = publish();
    }
  }

  @Override
  public List<String> unfinished() {
    return isImporting() ? List.of("an import runs") : List.of();
  }
}
