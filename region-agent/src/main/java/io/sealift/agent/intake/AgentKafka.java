package io.sealift.agent.intake;

import io.sealift.net.kafka.KafkaHealth;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** What an agent needs from Kafka apart from reading and writing topics. */
public interface AgentKafka {
  /**
   * Blocks until Kafka admits the agent. {@code waitListener} receives each new reason for the
   * wait.
   */
  void awaitAccess(Consumer<String> waitListener) throws InterruptedException;

  /** Joins the region's queue of tasks. {@link #awaitAccess} must have returned. */
  TaskQueue joinQueue(int tasksPerFetch);

  /**
   * Starts to report Kafka's state to {@code health}, and returns the action that stops this.
   *
   * @param onTopicRecreated receives each topic that was deleted and created again
   */
  Runnable monitor(
      KafkaHealth health, BooleanSupplier isResting, Consumer<String> onTopicRecreated);

  /** Looks for a fault of the network that Kafka's clients do not name. */
  Optional<String> findNetworkFault();
}
