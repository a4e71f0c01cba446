package io.sealift.coordinator.api;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.Conditions;
import io.sealift.coordinator.engine.CommandSender;
import io.sealift.coordinator.engine.EngineUnavailableException;
import io.sealift.coordinator.state.CommandOutcome;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.TraceParent;
import io.sealift.protocol.api.ImportAnswer;
import io.sealift.protocol.api.Refusal;
import io.sealift.protocol.api.RefusalReason;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;

/** Decides as a test has told it to, on a thread of its own, and remembers what it was sent. */
public final class FakeEngine implements CommandSender {
  public record Sent(
      AccountId account,
      Command command,
      TraceParent trace,
      String thread,
      Conditions conditions) {}

  @FunctionalInterface
  public interface Decision {
    CommandOutcome decide(AccountId account, Command command) throws EngineUnavailableException;

    default CommandOutcome decide(AccountId account, Command command, Conditions conditions)
        throws EngineUnavailableException {
      return decide(account, command);
    }
  }

  /** A decision that depends on the sender's access key. */
  @FunctionalInterface
  interface KeyedDecision {
    CommandOutcome decide(
        AccountId account, Command command, Optional<String> accessKeyId, Conditions conditions)
        throws EngineUnavailableException;
  }

  private final List<Sent> sent = new CopyOnWriteArrayList<>();
  private volatile KeyedDecision decision =
      (account, command, key, conditions) -> accepted("nothing-was-planned");

  public void decides(Decision planned) {
    decidesWithKey(
        (account, command, key, conditions) -> planned.decide(account, command, conditions));
  }

  void decidesWithKey(KeyedDecision planned) {
    decision = planned;
  }

  public List<Sent> sent() {
    return List.copyOf(sent);
  }

  public static CommandOutcome accepted(String subject) {
    return new CommandOutcome("c-1", Optional.of(subject), Optional.empty(), Instant.EPOCH);
  }

  public static CommandOutcome accepted(ImportAnswer answer) {
    return new CommandOutcome(
        "c-1",
        answer.jobId().map(CopyJobId::value),
        Optional.empty(),
        Optional.of(answer),
        Optional.empty(),
        Instant.EPOCH);
  }

  public static CommandOutcome refused(RefusalReason reason, String field, Object... details) {
    return new CommandOutcome(
        "c-1", Optional.empty(), Optional.of(Refusal.of(reason, field, details)), Instant.EPOCH);
  }

  @Override
  public CompletableFuture<CommandOutcome> send(
      AccountId account,
      TraceParent trace,
      Command command,
      Optional<String> accessKeyId,
      Conditions conditions) {
    sent.add(new Sent(account, command, trace, Thread.currentThread().getName(), conditions));
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return decision.decide(account, command, accessKeyId, conditions);
          } catch (EngineUnavailableException e) {
            throw new CompletionException(e);
          }
        },
        task -> new Thread(task).start());
  }
}
