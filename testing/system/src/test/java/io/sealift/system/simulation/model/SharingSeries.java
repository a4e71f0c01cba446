package io.sealift.system.simulation.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.agent.store.StoreLayout;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.SealedSegment;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.TransferApi;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.SegmentReceipt;
import io.sealift.system.cluster.FileTree;
import io.sealift.system.simulation.network.SiteCalls;
import io.sealift.system.simulation.office.SimulatedCoordinator;
import io.sealift.system.simulation.runtime.Simulation;
import io.sealift.system.simulation.site.SimulatedSite;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * The run of one seed: rounds of imports, copies, deletions, key changes, damage and crashes on the
 * versions of one name. The actions of a round overlap, and all work must end before the next one.
 * The {@link ReferenceModel} decrypts each file that the journal names.
 */
public final class SharingSeries {
  static final CheckedCluster.Size SIZE =
      new CheckedCluster.Size(CheckedCluster.Size.USUAL.regions(), 1, 2, 0, 0, 0);

  private static final String OLDER_DELETED = "the older version is deleted during a transfer";

  /** What the seeds must reach, so that a product that shares nothing cannot pass. */
  static final Set<String> SITUATIONS =
      Set.of(
          "an import links a segment",
          "an import writes an overlay",
          "a copy links a segment",
          "a copy writes an overlay",
          "an import links by its segment list",
          OLDER_DELETED,
          SharedDamage.REPORTED,
          SharedDamage.MENDED,
          SharedDamage.SHARED_AGAIN);

  private static final int ROUNDS = 12;
  private static final Duration QUIET_LIMIT = Duration.ofMinutes(20);

  private final CheckedCluster cluster;
  private final Simulation simulation;
  private final ReferenceModel model;
  private final SeriesUser user;
  private final Set<String> seen = new TreeSet<>();
  private Optional<SharedDamage> damage = Optional.empty();

  SharingSeries(CheckedCluster cluster) {
    this.cluster = cluster;
    this.simulation = cluster.simulation;
    this.model = cluster.model;
    this.user = new SeriesUser(cluster);
  }

  /** Runs a seed, and returns the situations that it has reached. */
  public static Set<String> run(long seed) {
    Set<String> seen = new TreeSet<>();
    CheckedCluster.simulate(seed, SIZE, cluster -> seen.addAll(new SharingSeries(cluster).run()));
    return seen;
  }

  public static String command(long seed) {
    return "./sealift test SharingSimulationTest -Dsealift.simulation.seed=" + seed;
  }

  Set<String> run() {
    cluster.observer = this::observe;
    cluster.roles.broker().observe(this::observeReport);
    cluster.every(500, new Uploads(cluster)::startDue);
    if (simulation.chance(50)) {
      cluster.office.setCommitFaultPercent(1);
      cluster.roles.sites().forEach(site -> site.setTaskFaultPercent(3));
    }
    user.importVersion();
    await(model::openWork);
    for (int round = 0; round < ROUNDS; round++) {
      simulation.note("round " + round);
      runRound(round >= 2 && simulation.chance(40));
    }
    cluster.office.setCommitFaultPercent(0);
    cluster.roles.sites().forEach(site -> site.setTaskFaultPercent(0));
    await(() -> Stream.concat(model.unfinished().stream(), otherFiles()).toList());
    user.images()
        .filter(image -> image.status() == ImageStatus.AVAILABLE)
        .forEach(this::requireEqualExport);
    if (cluster.olderVersions.seen.contains(OlderVersionReads.Result.DELETED)) {
      seen.add(OLDER_DELETED);
    }
    return seen;
  }

  private void runRound(boolean damages) {
    damage = damages ? SharedDamage.cause(cluster, user) : Optional.empty();
    for (int i = cluster.between(damage.isPresent() ? 0 : 2, 4); i > 0; i--) {
      act();
      simulation.run(Duration.ofMillis(cluster.between(0, simulation.chance(50) ? 500 : 4_000)));
    }
    await(() -> {
      List<String> open = model.openWork();
      return open.isEmpty() && damage.isPresent() ? damage.get().advance() : open;
    });
    damage.ifPresent(handled -> seen.addAll(handled.requireOutcome()));
    model.audit.requireSharingWithinKeys();
  }

  private void act() {
    switch (cluster.between(0, 15)) {
      case 0, 1, 2, 3 -> user.importVersion();
      case 4, 5, 6, 7 -> user.copy();
      case 8 -> disturb(user::deleteAny);
      case 9, 10 -> disturb(user::deleteOlderVersionOfTransfer);
      case 11 -> disturb(user::changeKey);
      case 12, 13 -> damage.ifPresentOrElse(SharedDamage::verify, user::disableKeyBriefly);
      default -> crash();
    }
  }

  private void disturb(Runnable action) {
    damage.ifPresent(SharedDamage::disturb);
    action.run();
  }

  private void crash() {
    int millis = cluster.between(300, 8_000);
    if (simulation.chance(25)) {
      SimulatedCoordinator coordinator = simulation.pick(cluster.coordinators);
      simulation.note(coordinator.process() + " crashes");
      coordinator.kill();
      cluster.after(millis, coordinator::start);
    } else {
      cluster.faults.crash(simulation.pick(cluster.roles.sites()).agents().getFirst(), millis);
    }
  }

  private void await(Supplier<List<String>> unfinished) {
    BooleanSupplier isQuiet =
        () ->
            cluster.office.isReady()
                && cluster.roles.sites().stream().allMatch(SimulatedSite::isReady)
                && !user.hasDisabledKey()
                && unfinished.get().isEmpty();
    if (!simulation.runUntil(isQuiet, QUIET_LIMIT)) {
      throw new AssertionError("R32: never quiet: " + unfinished.get());
    }
  }

  private void observe(Map<String, Optional<Entity>> records) {
    for (Optional<Entity> record : records.values()) {
      if (record.orElse(null) instanceof SealedSegment sealed) {
        model
            .view
            .openWork()
            .openTargetOf(sealed.snapshotId())
            .ifPresent(target -> count(target, sealed.receipt()));
      } else if (record.orElse(null) instanceof Snapshot snapshot
          && snapshot.damage().isPresent()) {
        assertThat(model.audit.rotten)
            .as("the snapshots that may count as damaged")
            .contains(snapshot.snapshotId());
        simulation.note("damaged: " + snapshot.snapshotId());
      } else if (record.orElse(null) instanceof TargetCopy target && target.state().isTerminal()) {
        simulation.note(
            "ends: %s %s %s".formatted(target.snapshots(), target.imageId(), target.state()));
      }
    }
    damage.ifPresent(SharedDamage::observe);
  }

  private void count(TargetCopy target, SegmentReceipt receipt) {
    String work =
        target.imported() ? "an import" : target.imageId().isPresent() ? "a copy" : "a repair";
    if (receipt.keyMask().isPresent()) {
      seen.add(work + " links a segment");
    } else if (receipt.overlay().isPresent()) {
      seen.add(work + " writes an overlay");
    }
  }

  private void observeReport(ConsumerRecord<String, byte[]> record) {
    if (record.topic().startsWith("sealift.reports.")
        && DenseFaults.decode(record) instanceof ReportMessage.SegmentsLinked linked
        && model
            .view
            .openWork()
            .openTargetOf(linked.snapshotId())
            .filter(TargetCopy::imported)
            .isPresent()) {
      seen.add("an import links by its segment list");
    }
  }

  /** Returns the files, also in the caches, that no snapshot of the journal explains. */
  private Stream<String> otherFiles() {
    return cluster.roles.sites().stream()
        .flatMap(
            site -> FileTree.files(site.storeDirectory()).map(site.storeDirectory()::relativize))
        .filter(file -> !isExplained(file))
        .map(file -> "R10: left over: " + file);
  }

  private boolean isExplained(Path file) {
    String name = String.valueOf(file.getFileName());
    if (!file.startsWith(StoreLayout.SNAPSHOTS_DIRECTORY)) {
      return Stream.of(name.split("\\.", -1))
          .flatMap(part -> StoreLayout.parseSnapshotId(part).stream())
          .allMatch(id -> model.view.snapshot(id).isPresent());
    }
    return model.view.snapshot(new SnapshotId(file.getName(1).toString())).stream()
        .flatMap(snapshot ->
            Stream.concat(
                Stream.of(StoreLayout.MANIFEST_FILE),
                cluster.files(snapshot.region()).manifest(snapshot.snapshotId()).files().stream()
                    .map(StoreLayout::nameOf)))
        .anyMatch(name::equals);
  }

  private void requireEqualExport(Image image) {
    UserDisk disk = model.disk(image.snapshots().getFirst());
    List<Integer> equalBlocks = new ArrayList<>();
    try {
      var offer =
          cluster.office.call(
              cluster.requests.key(image.account()),
              TransferApi.DOWNLOAD_IMAGE.of(image.imageId().value()));
      var offered = offer.disks().getFirst();
      new SiteCalls(cluster.roles.network(), cluster.user, offer.endpoint())
          .download(
              offered.ticket(),
              offered.snapshotId(),
              offered.geometry(),
              (block, position) ->
                  equalBlocks.add(
                      disk.has(block, position) ? (int) (position / UserDisk.BLOCK_BYTES) : -1));
    } catch (IOException | InterruptedException e) {
      throw new AssertionError("cannot export " + image, e);
    }
    assertThat(equalBlocks)
        .as("the export of %s", image)
        .containsExactlyInAnyOrderElementsOf(disk.marks().keySet());
  }
}
