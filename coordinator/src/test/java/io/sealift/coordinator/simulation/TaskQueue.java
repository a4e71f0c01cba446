package io.sealift.coordinator.simulation;

import io.sealift.protocol.message.TaskMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A region's share group. An agent accepts a task as soon as it has started it. If the
 * acknowledgement is lost, another agent gets the task, too, when the lock has expired.
 */
final class TaskQueue {
  private static final int DELIVERY_LIMIT = 5;
  private static final long LOCK_MILLIS = 15_000;
  private final EventScheduler scheduler;
  private final List<Delivery> deliveries = new ArrayList<>();

  TaskQueue(EventScheduler scheduler) {
    this.scheduler = scheduler;
  }

  /** One record of the topic, until it is accepted or archived. */
  private static final class Delivery {
    final TaskMessage message;
    int count;
    long lockEnd = -1;

    Delivery(TaskMessage message) {
      this.message = message;
    }
  }

  void publish(TaskMessage message) {
    deliveries.add(new Delivery(message));
  }

  Optional<TaskMessage> take(boolean isAcknowledged) {
    List<Delivery> free =
        deliveries.stream().filter(d -> d.lockEnd < scheduler.millis()).limit(3).toList();
    if (free.isEmpty()) {
      return Optional.empty();
    }
    Delivery delivery = scheduler.pick(free);
    if (isAcknowledged || ++delivery.count == DELIVERY_LIMIT) {
      deliveries.remove(delivery);
    }
    delivery.lockEnd = scheduler.millis() + LOCK_MILLIS;
    return Optional.of(delivery.message);
  }
}
