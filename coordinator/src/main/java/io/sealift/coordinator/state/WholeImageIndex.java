package io.sealift.coordinator.state;

import io.sealift.copy.CopyJobId;
import io.sealift.copy.RegionId;
import io.sealift.protocol.CopyMode;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Derived index: each region's imports from files, exports and verifications, with and without a
 * task. It also has the imports that wait for uploads from their users.
 */
public final class WholeImageIndex {
  private enum Stage {
    /** No task yet. */
    WAITING,
    WORKING,
    /** The user uploads the segments. */
    UPLOADING
  }

  private record Place(Stage stage, Timed<TargetId> work) {}

  private final ClusterState state;

  /** Each of them has only one region. */
  private final Map<CopyJobId, Place> places = new HashMap<>();

  private final Map<RegionId, NavigableSet<Timed<TargetId>>> waiting = new HashMap<>();
  private final Map<RegionId, Set<TargetId>> working = new HashMap<>();
  private final NavigableSet<TargetId> uploading = new TreeSet<>();

  WholeImageIndex(ClusterState state) {
    this.state = state;
  }

  void changed(@Nullable Entity before, @Nullable Entity after) {
    for (@Nullable Entity entity : new @Nullable Entity[] {before, after}) {
      if (entity instanceof TargetCopy target && mayHavePlace(target)) {
        lookAgain(target.id());
      } else if (entity instanceof ImportSource source) {
        lookAgain(source.jobId());
      } else if (entity instanceof Operation operation && operation.readsImage()) {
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
                        .filter(operation -> operation.state() == Operation.State.RUNNING)
                        .map(
                            operation ->
                                new Place(ofTask(id), new Timed<>(operation.createdAt(), id))));
    @Nullable Place before =
        place.isPresent() ? places.put(id.jobId(), place.get()) : places.remove(id.jobId());
    if (before != null) {
      leave(before);
    }
    place.ifPresent(this::enter);
  }

  private Stage ofImport(TargetId id) {
    return state.find(ImportSource.KIND + id.jobId()).isPresent() ? ofTask(id) : Stage.UPLOADING;
  }

  private Stage ofTask(TargetId id) {
    return state.work().tasksOf(id).isEmpty() ? Stage.WAITING : Stage.WORKING;
  }

  private void enter(Place place) {
    TargetId id = place.work().id();
    switch (place.stage()) {
      case WAITING ->
          waiting.computeIfAbsent(id.region(), region -> new TreeSet<>()).add(place.work());
      case WORKING -> working.computeIfAbsent(id.region(), region -> new TreeSet<>()).add(id);
      case UPLOADING -> uploading.add(id);
    }
  }

  private void leave(Place place) {
    TargetId id = place.work().id();
    switch (place.stage()) {
      case WAITING -> Groups.remove(waiting, id.region(), place.work());
      case WORKING -> Groups.remove(working, id.region(), id);
      case UPLOADING -> uploading.remove(id);
    }
  }

  /** Returns the oldest work in the region that has no task yet. */
  public Optional<TargetId> next(RegionId region) {
    @Nullable NavigableSet<Timed<TargetId>> works = waiting.get(region);
    return works == null ? Optional.empty() : Optional.of(works.first().id());
  }

  /** Whether the work has no task yet. */
  public boolean isQueued(CopyJobId id) {
    @Nullable Place place = places.get(id);
    return place != null && place.stage() == Stage.WAITING;
  }

  /** Returns the work in the region that has a task. */
  public Set<TargetId> working(RegionId region) {
    return Groups.of(working, region);
  }

  /** Returns the imports that wait for uploads, ordered by id. */
  public NavigableSet<TargetId> uploading() {
    return Collections.unmodifiableNavigableSet(uploading);
  }
}
