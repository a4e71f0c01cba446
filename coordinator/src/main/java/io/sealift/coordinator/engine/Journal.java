package io.sealift.coordinator.engine;

import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.EngineGeneration;
import io.sealift.protocol.message.JournalPosition;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.Lock;

/**
 * The durable sequence of entity states from which the cluster state is rebuilt. When the owner of
 * the engine claims it, all earlier owners lose write access. Confined to the engine's thread.
 */
public interface Journal extends AutoCloseable {
  /**
   * Claims the journal: blocks earlier writers, reads their last records, and starts the next
   * generation.
   *
   * @return the state at the time of the claim
   * @throws JournalAccessLostException if another owner claims the journal at the same time, or
   *     Kafka fails; an {@link UnusableJournalException} if records are lost or need a newer
   *     release
   */
  ClaimResult claim(String coordinatorId) throws JournalAccessLostException;

  /**
   * Appends records and messages as a whole or not at all. Returns when they are durable. The tasks
   * have been handed to Kafka's client by then.
   *
   * @param records by key; an empty value is a tombstone
   * @throws AppendRefusedException if the batch itself is the problem. Nothing was appended, and
   *     the owner may continue.
   * @throws JournalAccessLostException if this coordinator is no longer the owner, or the outcome
   *     is unknown. The owner must undo the changes in the state.
   */
  void append(Map<String, Optional<Entity>> records, Outbox outbox)
      throws AppendRefusedException, JournalAccessLostException;

  @Override
  void close();

  /**
   * The data that a coordinator gets when it takes over the journal as the engine's new owner.
   *
   * @param state contains all records of the journal. The owner changes it with each decision.
   * @param lock must be held while the state is read or has changes that the journal has not stored
   * @param highWaterPosition the newest journal position that this coordinator has seen, including
   *     before a restart
   */
  record ClaimResult(
      EngineGeneration generation,
      ClusterState state,
      Lock lock,
      JournalPosition highWaterPosition) {}
}
