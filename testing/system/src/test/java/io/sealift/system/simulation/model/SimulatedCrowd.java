package io.sealift.system.simulation.model;

import static io.sealift.coordinator.TestCommands.submitImport;

import io.sealift.coordinator.command.CatalogCommand.CreateImage;
import io.sealift.coordinator.command.CatalogCommand.CreateImageRequest;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.CommandMessage;
import io.sealift.coordinator.policy.catalog.CreateImageValidator;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.ExtendedImageAttributes.Traits;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.VersionId;
import io.sealift.model.AccountId;
import io.sealift.model.ImageId;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.ImportRequest;
import io.sealift.protocol.api.JobState;
import io.sealift.protocol.message.CopyRequest;
import io.sealift.protocol.message.CopyTargetRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * An account with far more copies than can run at once. It cancels them when everything is
 * repaired, because they would take hours.
 */
final class SimulatedCrowd {
  private static final AccountId CROWD = new AccountId("crowd");

  /** The start of the ids of the further images. They follow all other ids. */
  static final String LIBRARY = ImageId.PREFIX + "zzzzzzzz";

  private static final int TARGETS_PER_JOB = 5;
  private static final int JOBS_AT_ONCE = 2_000;
  private final CheckedCluster cluster;
  private final int jobs;
  private int made;
  private int copied;
  private boolean cancelled;

  /** The largest number of unfinished targets so far. */
  int openTargets;

  SimulatedCrowd(CheckedCluster cluster) {
    this.cluster = cluster;
    this.jobs = cluster.size.waiting() / TARGETS_PER_JOB;
    if (jobs > 0) {
      command(
          submitImport(
              new ImportRequest(
                  "import",
                  source().value(),
                  "crowd",
                  Optional.empty(),
                  List.of(cluster.model.newDisk(0)),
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
                  Optional.empty(),
                  Optional.empty(),
                  Optional.empty(),
                  false,
                  Optional.empty())));
    }
  }

  private RegionId source() {
    return cluster.size.regions().get(0);
  }

  private void command(Command command) {
    UserRequests.FromApi input =
        new UserRequests.FromApi(
            new CommandMessage("c-" + cluster.ids.next(), CROWD, command, Optional.empty()));

    cluster.requests.send(input);
  }

  /** Makes images of one disk, and copies each of them to other regions. */
  void act() {
    openTargets = Math.max(openTargets, cluster.model.openTargets().size());
    if (!cluster.faulty()) {
      if (!cancelled) {
        cancelled = true;

        cluster
            .model
            .all(CopyJob.class, CopyJob.KIND)
            .filter(job -> job.account().equals(CROWD) && job.state() == JobState.RUNNING)
            .forEach(job ->
                command(
                    new Command.ControlJob(job.jobId(), Optional.empty(), Command.Action.CANCEL)));
      }
      return;
    }
    while (copied < made && cluster.model.view.image(image(copied)).isPresent()) {
      copy(copied++);
    }
    imported()
        .ifPresent(image -> {
          if (made == 0) {
            addLibrary(image);
          }
          for (int i = 0; i < JOBS_AT_ONCE && made < jobs; i++) {
            make(image.snapshots().get(0), made++);
          }
        });
  }

  private static ImageId image(int number) {
    return CreateImageValidator.idOf(CROWD, "make-" + number);
  }

  /** Adds the further images. They share one disk, and belong to 100 accounts. */
  private void addLibrary(Image model) {
    List<Image> images = new ArrayList<>();
    for (int i = 0; i < cluster.size.images(); i++) {
      Image image =
          new Image(
              new ImageId(LIBRARY + i),
              model.region(),
              new AccountId("library-" + i % 100),
              model.attributes(),
              model.status(),
              model.keyReference(),
              model.snapshots(),
              model.jobId(),
              model.source(),
              model.createdAt().plusNanos(i),
              VersionId.unnamed(new AccountId("library-" + i % 100), new ImageId(LIBRARY + i)));
      images.add(image);
    }
    cluster.office.put(images);
  }

  private Optional<Image> imported() {
    return made >= jobs
        ? Optional.empty()
        : cluster
            .model
            .all(Image.class, Image.KIND)
            .filter(image -> image.account().equals(CROWD))
            .filter(image -> image.status() == ImageStatus.AVAILABLE)
            .findFirst();
  }

  private void make(SnapshotId disk, int number) {
    command(
        new CreateImage(
            new CreateImageRequest(
                source().value(),
                List.of(disk.value()),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Map.of(),
                Traits.NONE,
                "make-" + number)));
  }

  private void copy(int number) {
    List<RegionId> others = cluster.size.regions().subList(1, cluster.size.regions().size());
    List<CopyTargetRequest> targets =
        IntStream.range(0, TARGETS_PER_JOB)
            .mapToObj(i -> others.get((number * TARGETS_PER_JOB + i) % others.size()))
            .map(CopyTargetRequest::to)
            .toList();
    command(
        new Command.SubmitCopy(
            new CopyRequest(
                "copy-" + number,
                source().value(),
                Optional.of(image(number).value()),
                Optional.empty(),
                targets,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty())));
  }
}
