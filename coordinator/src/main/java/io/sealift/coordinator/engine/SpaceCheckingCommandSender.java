package io.sealift.coordinator.engine;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.Conditions;
import io.sealift.coordinator.state.CommandOutcome;
import io.sealift.model.AccountId;
import io.sealift.model.TraceParent;
import io.sealift.protocol.api.Refusal;
import io.sealift.protocol.api.RefusalReason;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Refuses new copies and imports before Kafka's disks are full. All other commands are accepted,
 * because some of them free space.
 *
 * @param shortage returns which disk is almost full, if there is one
 */
public record SpaceCheckingCommandSender(
    CommandSender sender, Supplier<Optional<String>> shortage, InstantSource clock)
    implements CommandSender {
  @Override
  public CompletableFuture<CommandOutcome> send(
      AccountId account,
      TraceParent trace,
      Command command,
      Optional<String> accessKeyId,
      Conditions conditions) {
    Optional<Refusal> noSpaceRefusal =
        command.addsData()
            ? shortage.get().map(SpaceCheckingCommandSender::refusal)
            : Optional.empty();
    if (noSpaceRefusal.isEmpty()) {
      return sender.send(account, trace, command, accessKeyId, conditions);
    }
    if (command instanceof Command.SubmitImport submit) {
      return sender.send(
          account,
          trace,
          new Command.SubmitImport(submit.request(), submit.accessKeyId(), noSpaceRefusal),
          accessKeyId,
          conditions);
    }
    return CompletableFuture.completedFuture(
        new CommandOutcome("refused", Optional.empty(), noSpaceRefusal, clock.instant()));
  }

  private static Refusal refusal(String reason) {
    return Refusal.of(
        RefusalReason.NO_SPACE,
        "cluster",
        "no new copies and imports: %s; free some space and try again".formatted(reason));
  }
}
