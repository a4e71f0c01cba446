package io.sealift.system.simulation.model;

import io.sealift.coordinator.command.CatalogCommand.CancelCopy;
import io.sealift.coordinator.command.CommandMessage;
import io.sealift.coordinator.state.CommandOutcome;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetId;
import io.sealift.coordinator.state.TargetState;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Cancels of copies that are being committed. A cancelled copy leaves nothing. If the cancel is too
 * late, the copy is available.
 */
final class CancelRaces {
  private static final String TOO_LATE = "The image copy has completed.";

  private final CheckedCluster cluster;
  private final Map<String, TargetCopy> asked = new HashMap<>();
  private int cancelled;

  CancelRaces(CheckedCluster cluster) {
    this.cluster = cluster;
  }

  /** What one batch made of the journal. */
  void accept(Map<String, Optional<Entity>> records) {
    for (Optional<Entity> record : records.values()) {
      if (record.isPresent() && record.get() instanceof TargetCopy target) {
        race(target);
      } else if (record.isPresent() && record.get() instanceof CommandOutcome outcome) {
        Optional.ofNullable(asked.remove(outcome.commandId()))
            .ifPresent(target -> check(target, outcome));
      }
    }
  }

  private void race(TargetCopy target) {
    boolean wanted =
        target.state() instanceof TargetState.Committing
            && !target.imported()
            && target.imageId().isPresent()
            && cluster.faulty()
            && cluster.simulation.chance(30);
    if (wanted) {
      CancelCopy cancel =
          new CancelCopy(target.region().value(), target.imageId().orElseThrow().value());
      String id = "c-" + cluster.ids.next();
      UserRequests.Input input =
          new UserRequests.FromApi(
              new CommandMessage(id, target.account(), cancel, Optional.empty()));
      asked.put(id, target);

      cluster.requests.send(input, cluster.between(0, 30));
    }
  }

  private void check(TargetCopy target, CommandOutcome outcome) {
    TargetState now = state(target.id());
    if (outcome.subject().isPresent()) {
      cancelled++;
      boolean image = target.imageId().flatMap(cluster.model.view::image).isPresent();
      require(now instanceof TargetState.Cancelled && !image, "cancelled, and yet", now);
    } else if (outcome.refusal().orElseThrow().message().equals(TOO_LATE)) {
      require(now instanceof TargetState.Available, "done, and yet", now);
    }
  }

  private TargetState state(TargetId id) {
    return cluster.model.view.target(id).orElseThrow().state();
  }

  private static void require(boolean holds, String told, TargetState state) {
    if (!holds) {
      throw new AssertionError("R9: told that it is " + told + ": " + state);
    }
  }

  /** How many were told that their copy is cancelled. */
  int cancelled() {
    return cancelled;
  }
}
