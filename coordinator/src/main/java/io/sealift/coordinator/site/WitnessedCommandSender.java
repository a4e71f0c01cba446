package io.sealift.coordinator.site;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.Conditions;
import io.sealift.coordinator.engine.CommandSender;
import io.sealift.coordinator.progress.ViewSyncTracker;
import io.sealift.coordinator.query.StateReader;
import io.sealift.coordinator.state.CommandOutcome;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import io.sealift.model.TraceParent;
import io.sealift.runtime.schedule.Scheduler;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * During an unconfirmed restore, delays the answer to a command until the online sites know the
 * journal's new position. They can then prove the loss of that command, even if the head office is
 * rolled back again at once. Copies and imports do not wait, because losing one revives no right
 * and no version.
 */
public record WitnessedCommandSender(
    CommandSender sender, StateReader journal, ViewSyncTracker viewSync, Scheduler scheduler)
    implements CommandSender {
  @Override
  public CompletableFuture<CommandOutcome> send(
      AccountId account,
      TraceParent trace,
      Command command,
      Optional<String> accessKeyId,
      Conditions conditions) {
    CompletableFuture<CommandOutcome> decided =
        sender.send(account, trace, command, accessKeyId, conditions);
    if (command.addsData() || conditions.dryRun()) {
      return decided;
    }
    return decided.thenCompose(outcome -> {
      Set<RegionId> witnesses = journal.read(WitnessedCommandSender::witnesses);
      return witnesses.isEmpty() || outcome.refusal().isPresent()
          ? decided
          : viewSync.whenWitnessed(witnesses, scheduler).thenApply(_ -> outcome);
    });
  }

  private static Set<RegionId> witnesses(ClusterState state) {
    return Restore.of(state).map(Restore::confirmed).orElse(true)
        ? Set.of()
        : Set.copyOf(state.regions());
  }
}
