package io.sealift.system.simulation.workload;

import io.sealift.coordinator.state.AgentTask;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetId;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.state.Version;
import io.sealift.protocol.api.ApiRoute;
import io.sealift.protocol.api.JobApi;
import io.sealift.protocol.api.JobJson;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Users pause, cancel and retry copies. Each job must end, and its final state never changes. */
final class Jobs implements Feature {
  private final World world;
  private final Requests requests;
  private final Map<TargetId, TargetCopy> ended = new HashMap<>();
  private final Set<TargetId> abandoned = new HashSet<>();

  Jobs(World world, Requests requests) {
    this.world = world;
    this.requests = requests;
  }

  @Override
  public List<Action> actions() {
    return List.of(
        new Action("pause a copy", () -> controlAny("pause", JobApi.PAUSE_JOB)),
        new Action("cancel a copy", () -> controlAny("cancel", JobApi.CANCEL_JOB)));
  }

  private List<TargetCopy> targets(Predicate<TargetCopy> wanted) {
    return world.state().all(TargetCopy.class, TargetCopy.KIND).stream().filter(wanted).toList();
  }

  private boolean controlAny(String verb, ApiRoute<JobApi.JobControl, JobJson> route)
      throws InterruptedException {
    List<TargetCopy> open = targets(target -> !target.state().isTerminal() && !target.imported());
    return !open.isEmpty() && control(verb, route, world.simulation().pick(open));
  }

  private boolean control(
      String verb, ApiRoute<JobApi.JobControl, JobJson> route, TargetCopy target)
      throws InterruptedException {
    return requests
        .send(
            "job %s %s".formatted(verb, target.id()),
            route.of(target.jobId()),
            new JobApi.JobControl(Optional.empty()))
        .isPresent();
  }

  @Override
  public void check() {
    for (TargetCopy target : targets(any -> true)) {
      TargetCopy last = ended.get(target.id());
      if (last != null && last.round() == target.round() && !last.state().equals(target.state())) {
        throw new AssertionError("a final state has changed: %s, then %s".formatted(last, target));
      }
      if (target.state().isTerminal()) {
        ended.put(target.id(), target);
      }
    }
  }

  @Override
  public void stateWasRestored() {
    ended.clear();
  }

  @Override
  public void heal() throws InterruptedException {
    for (TargetCopy target : targets(any -> true)) {
      if (target.imported()
          && target.state() instanceof TargetState.Creating
          && abandoned.contains(target.id())) {
        // Skipped time restarts the engine, and so the day after which an import ends by itself.
        var _ = control("cancel", JobApi.CANCEL_JOB, target);
      } else if (target.imported()) {
        abandoned.add(target.id());
      } else if (target.state() instanceof TargetState.Paused) {
        var _ = control("resume", JobApi.RESUME_JOB, target);
      } else if (target.state() instanceof TargetState.Cancelled
          && Version.isCopiedByRule(world.state(), target.id())) {
        var _ = control("retry", JobApi.RETRY_JOB, target);
      }
    }
  }

  @Override
  public List<String> unfinished() {
    return Stream.concat(
            targets(target -> !target.state().isTerminal()).stream(),
            world.state().all(AgentTask.class, AgentTask.KIND).stream())
        .map(work -> "still open: " + work)
        .toList();
  }
}
