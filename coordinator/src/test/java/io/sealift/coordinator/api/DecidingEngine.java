package io.sealift.coordinator.api;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.CommandMessage;
import io.sealift.coordinator.command.Conditions;
import io.sealift.coordinator.decision.EngineDecider;
import io.sealift.coordinator.decision.TestPolicies;
import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.query.ClusterStateReplica;
import io.sealift.coordinator.state.CommandOutcome;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.Operation.KeyChange;
import io.sealift.coordinator.state.RegionKey;
import io.sealift.coordinator.state.TestSigner;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.RandomIdSource;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.protocol.message.KeyState;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Decides by the real rules, tells what was written, and takes it back. Operations of keys end well
 * at once, as if an agent had carried them out.
 */
public final class DecidingEngine implements FakeEngine.Decision {
  private final ClusterStateReplica replica;
  private final EngineDecider decider =
      new EngineDecider(
          TestPolicies.defaults(Set.of(FakeJournal.EAST, FakeJournal.WEST)),
          new RandomIdSource(),
          TestSigner.SIGNER.verifier());
  private final AtomicInteger commands = new AtomicInteger();
  private final Map<String, Entity> seeds = new HashMap<>();
  private final Set<String> written = new TreeSet<>();

  /** Begins with what the view holds now. */
  public DecidingEngine(ClusterStateReplica replica) {
    this.replica = replica;
    replica.visit(state -> seeds.putAll(state.entities()));
  }

  @Override
  public CommandOutcome decide(AccountId account, Command command) {
    return decide(account, command, Conditions.NONE);
  }

  @Override
  public CommandOutcome decide(AccountId account, Command command, Conditions conditions) {
    String id = "c-" + commands.incrementAndGet();
    return replica.read(state -> {
      BatchChanges changes = new BatchChanges(state, FakeJournal.NOW);
      CommandMessage message =
          new CommandMessage(id, account, command, Optional.empty(), Optional.of(conditions));
      decider.command(changes, message, FakeJournal.NOW.plusSeconds(1));
      changes.records().forEach((key, entity) -> wrote(state, key, entity));
      return state.find(CommandOutcome.class, CommandOutcome.key(id)).orElseThrow();
    });
  }

  private void wrote(ClusterState state, String key, Optional<Entity> entity) {
    if (entity.filter(CommandOutcome.class::isInstance).isPresent()) {
      return;
    }
    written.add(key);
    if (entity.orElse(null) instanceof Operation operation
        && operation.kind() instanceof KeyChange change) {
      state.apply(key, operation.succeeded("done", FakeJournal.NOW));
      RegionKey made =
          new RegionKey(
              new KeyDescription(
                  change.keyId(),
                  operation.region(),
                  Optional.of(operation.account()),
                  KeyState.ENABLED,
                  1,
                  change.description(),
                  FakeJournal.NOW,
                  Optional.empty(),
                  Optional.empty(),
                  0));
      if (state.find(made.key()).isEmpty()) {
        state.apply(made.key(), made);
      }
    }
  }

  /** The keys of what was written since the last call, which is all as it was again. */
  @SuppressWarnings("ReferenceEquality") // An entity that nothing has written is the same object.
  public Set<String> takeBack() {
    return replica.read(state -> {
      Set<String> touched = new TreeSet<>(state.entities().keySet());
      touched.addAll(seeds.keySet());
      touched.stream()
          .filter(key -> state.find(key).orElse(null) != seeds.get(key))
          .forEach(key -> state.apply(key, seeds.get(key)));
      Set<String> taken = new TreeSet<>(written);
      written.clear();
      return taken;
    });
  }
}
