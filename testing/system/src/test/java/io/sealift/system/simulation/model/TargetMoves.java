package io.sealift.system.simulation.model;

import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetState;
import io.sealift.protocol.api.JobState;
import io.sealift.protocol.message.JobEventMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** The changes of state that a target may make, by the names in events. */
final class TargetMoves {
  private static final Map<String, Set<String>> MOVES =
      Map.of(
          "waiting", Set.of("preflight", "creating", "paused", "createfailed", "cancelled"),
          "preflight", Set.of("creating", "paused", "createfailed", "cancelled"),
          "creating", Set.of("committing", "paused", "createfailed", "cancelled"),
          "committing", Set.of("creating", "available", "createfailed", "cancelled"),
          "paused", Set.of("waiting", "createfailed", "cancelled"),
          "createfailed", Set.of("waiting"),
          "available", Set.of(),
          "cancelled", Set.of());

  private TargetMoves() {}

  static boolean isAllowed(String from, String to) {
    return MOVES.getOrDefault(from, Set.of()).contains(to);
  }

  /** Returns the new states of each target, by its key. */
  static Map<String, List<String>> announced(List<JobEventMessage> expected) {
    Map<String, List<String>> moves = new HashMap<>();
    for (JobEventMessage event : expected) {
      String type = event.type().substring("io.sealift.".length());
      if (type.startsWith("target.")) {
        String target = TargetCopy.KIND + event.subject() + "/" + event.data().get("region");
        moves
            .computeIfAbsent(target, key -> new ArrayList<>())
            .add(type.substring("target.".length()).replace("-", ""));
      }
    }
    return moves;
  }

  /** Returns the state that a job with these targets must have. */
  static JobState outcome(List<TargetState> targets) {
    long available = targets.stream().filter(TargetState.Available.class::isInstance).count();
    if (!targets.stream().allMatch(TargetState::isTerminal)) {
      return JobState.RUNNING;
    }
    if (available > 0) {
      return available == targets.size() ? JobState.SUCCEEDED : JobState.PARTIALLY_SUCCEEDED;
    }
    return targets.stream().anyMatch(TargetState.CreateFailed.class::isInstance)
        ? JobState.FAILED
        : JobState.CANCELLED;
  }

  static String name(TargetState state) {
    return state.getClass().getSimpleName().toLowerCase(Locale.ROOT);
  }
}
