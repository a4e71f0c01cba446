package io.sealift.benchmark.scale;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.sealift.agent.intake.ShareGroup;
import io.sealift.agent.intake.TaskConsumer;
import io.sealift.benchmark.product.BenchCluster;
import io.sealift.copy.CopyJobId;
import io.sealift.copy.IdSource;
import io.sealift.copy.RandomIdSource;
import io.sealift.copy.RegionId;
import io.sealift.copy.TaskId;
import io.sealift.kafka.KafkaHealth;
import io.sealift.kafka.KafkaSettings;
import io.sealift.kafka.Topics;
import io.sealift.protocol.JsonMessageCodec;
import io.sealift.protocol.TaskHead;
import io.sealift.protocol.TaskMessage;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;

/**
 * Measures how long the agents of one region wait for their first task. Only the part that takes
 * tasks runs. Each agent keeps its tasks, so that the next agents must get others. Runs in its own
 * process.
 */
final class AgentIntake {
  private static final RegionId REGION = BenchCluster.TARGET;
  private static final int SLOTS = 16;

  /** An agent takes one task more than it has slots. Some tasks remain for the last agent. */
  private static final int TASKS_PER_AGENT = SLOTS + 2;

  /** Agents that join each second. All of them share this machine. */
  private static final int JOINING = 25;

  private static final long PATIENCE_SECONDS = 60;

  private AgentIntake() {}

  /**
   * Needs the addresses of Kafka and the number of agents. The result is the longest wait in
   * seconds.
   */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    KafkaSettings kafka = KafkaSettings.of(arguments[0]);
    int agents = Integer.parseInt(arguments[1]);
    ShareGroup group = new ShareGroup(REGION);
    group.configure(kafka);
    publish(kafka, TASKS_PER_AGENT * agents);
    CountDownLatch working = new CountDownLatch(agents);
    CountDownLatch end = new CountDownLatch(1);
    AtomicLong longest = new AtomicLong();
    for (int agent = 0; agent < agents; agent++) {
      long start = System.nanoTime();
      AtomicBoolean works = new AtomicBoolean();
      TaskConsumer consumer =
          new TaskConsumer(
              kafka,
              group,
              (task, trace) -> {
                if (works.compareAndSet(false, true)) {
                  longest.accumulateAndGet(System.nanoTime() - start, Math::max);
                  working.countDown();
                }
                await(end);
              },
              new TaskConsumer.Capacity(SLOTS, job -> false),
              new KafkaHealth(new SimpleMeterRegistry()),
              new SimpleMeterRegistry());
      consumer.start();
      TimeUnit.MILLISECONDS.sleep(TimeUnit.SECONDS.toMillis(1) / JOINING);
    }
    boolean all = working.await(PATIENCE_SECONDS, TimeUnit.SECONDS);
    double seconds = all ? longest.get() / 1e9 : Double.POSITIVE_INFINITY;
    // The consumers would need a minute to leave the group one after the other.
    ChildProcess.finish(Double.toString(seconds));
  }

  private static void await(CountDownLatch end) {
    try {
      end.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static void publish(KafkaSettings kafka, int tasks) {
    IdSource ids = new RandomIdSource();
    JsonMessageCodec<TaskMessage> codec = JsonMessageCodec.of(TaskMessage.class);
    try (KafkaProducer<String, byte[]> producer = new KafkaProducer<>(kafka.spreadingProducer())) {
      for (int i = 0; i < tasks; i++) {
        TaskHead head =
            new TaskHead(
                new TaskId(TaskId.PREFIX + ids.next()),
                1,
                new CopyJobId(CopyJobId.PREFIX + ids.next()),
                REGION);
        TaskMessage task = new TaskMessage.DeleteSnapshots(head, List.of());
        Future<RecordMetadata> unused =
            producer.send(
                new ProducerRecord<>(
                    Topics.copyTasks(REGION), head.taskId().value(), codec.encode(task)));
      }
    }
  }
}
