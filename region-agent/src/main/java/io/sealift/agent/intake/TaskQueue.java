package io.sealift.agent.intake;

import java.util.Optional;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** An agent's membership in its region's queue of tasks. Confined to one thread. */
public interface TaskQueue extends AutoCloseable {
  /** Commits the acknowledgements, and waits a short time for the next few tasks. */
  Iterable<ConsumerRecord<String, byte[]>> poll() throws InterruptedException;

  void acknowledge(ConsumerRecord<String, byte[]> record, AcknowledgeType outcome);

  /** Sends the acknowledgements now, without waiting for an answer. */
  void commit();

  /**
   * Whether no broker has been connected for two seconds, as sampled by the calls of this method.
   */
  boolean isLost();

  /** Returns why polls have not reached the queue for a long time, although none has failed. */
  default Optional<String> stallReason() throws InterruptedException {
    return Optional.empty();
  }

  /** Leaves without waiting for a broker. */
  void abort();

  @Override
  void close();
}
