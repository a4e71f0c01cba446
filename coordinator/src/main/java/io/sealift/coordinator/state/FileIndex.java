package io.sealift.coordinator.state;

import io.sealift.copy.CopyJobId;
import io.sealift.copy.RegionId;
import io.sealift.protocol.CopyMode;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Derived index: the imports and exports of files in each region, with and without a task, and the
 * imports that wait for uploads from their users.
 */
public final class FileIndex {
  private enum Stage {
    /** No task yet. */
    WAITING,
    WORKING,
    /** The user uploads the segments. */
    UPLOADING
  }

  private record Place(Stage stage, Timed<TargetId> work) {}

  private final ClusterState state;

  /** An import or export has only one region. */
  private final Map<CopyJobId, Place> places = new HashMap<>();

  private final Map<RegionId, NavigableSet<Timed<TargetId>>> waiting = new HashMap<>();
  private final Map<RegionId, Integer> working = new HashMap<>();
  private final NavigableSet<TargetId> uploading = new TreeSet<>();

  FileIndex(ClusterState state) {
    this.state = state;
  }

  void changed(@Nullable Entity before, @Nullable Entity after) {
    for (@Nullable Entity entity : new @Nullable Entity[] {before, after}) {
      if (entity instanceof TargetCopy target && mayHavePlace(target)) {
        lookAgain(target.id());
      } else if (entity instanceof ImportSource source) {
        lookAgain(source.jobId());
      } else if (entity instanceof Operation operation
          && operation.kind() instanceof Operation.Export) {
        lookAgain(new TargetId(operation.operationId(), operation.region()));
      } else if (entity instanceof CopyTask task) {
        lookAgain(task.jobId());
      }
    }
  }

  private boolean mayHavePlace(TargetCopy target) {
    return target.mode() == CopyMode.IMPORTED
        && (target.state() instanceof TargetState.Creating || places.containsKey(target.jobId()));
  }

  private void lookAgain(CopyJobId id) {
    Optional.ofNullable(places.get(id)).ifPresent(place -> lookAgain(place.work().id()));
  }

  private void lookAgain(TargetId id) {
    Optional<Place> place =
        state
            .target(id)
            .filter(target -> target.state() instanceof TargetState.Creating)
            .map(target -> new Place(ofImport(id), new Timed<>(target.createdAt(), id)))
            .or(
                () ->
                    state
                        .operation(id.jobId())
                        .filter(export -> export.state() == Operation.State.RUNNING)
                        .map(
                            export -> new Place(ofFiles(id), new Timed<>(export.createdAt(), id))));
    @Nullable Place before =
        place.isPresent() ? places.put(id.jobId(), place.get()) : places.remove(id.jobId());
    if (before != null) {
      leave(before);
    }
    place.ifPresent(this::enter);
  }

  private Stage ofImport(TargetId id) {
    return state.find(ImportSource.KIND + id.jobId()).isPresent() ? ofFiles(id) : Stage.UPLOADING;
  }

  private Stage ofFiles(TargetId id) {
    return state.work().tasksOf(id).isEmpty() ? Stage.WAITING : Stage.WORKING;
  }

  private void enter(Place place) {
    TargetId id = place.work().id();
    switch (place.stage()) {
      case WAITING ->
          waiting.computeIfAbsent(id.region(), region -> new TreeSet<>()).add(place.work());
      case WORKING -> working.merge(id.region(), 1, Integer::sum);
      case UPLOADING -> uploading.add(id);
    }
  }

  private void leave(Place place) {
    TargetId id = place.work().id();
    switch (place.stage()) {
      case WAITING -> Groups.remove(waiting, id.region(), place.work());
      case WORKING -> working.merge(id.region(), -1, Integer::sum);
      case UPLOADING -> uploading.remove(id);
    }
  }

  /** Returns the oldest import or export of files in the region that has no task yet. */
  public Optional<TargetId> next(RegionId region) {
    @Nullable NavigableSet<Timed<TargetId>> works = waiting.get(region);
    return works == null ? Optional.empty() : Optional.of(works.first().id());
  }

  /** Counts the imports and exports of files in the region that have a task. */
  public int working(RegionId region) {
    return working.getOrDefault(region, 0);
  }

  /** Returns the imports that wait for uploads, ordered by id. */
  public NavigableSet<TargetId> uploading() {
    return Collections.unmodifiableNavigableSet(uploading);
  }
}
