package io.sealift.benchmark.scale;

import static java.util.stream.Collectors.joining;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.sealift.agent.intake.IdleState;
import io.sealift.agent.intake.ShareGroup;
import io.sealift.agent.intake.TaskFetcher;
import io.sealift.benchmark.measure.ChildProcess;
import io.sealift.benchmark.product.BenchCluster;
import io.sealift.model.CopyJobId;
import io.sealift.model.IdSource;
import io.sealift.model.RandomIdSource;
import io.sealift.model.RegionId;
import io.sealift.model.TaskId;
import io.sealift.net.kafka.KafkaHealth;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.net.kafka.Topics;
import io.sealift.protocol.message.JsonMessageCodec;
import io.sealift.protocol.message.TaskHeader;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.runtime.schedule.SystemRuntime;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Measures how long the agents of one region wait for their first task. Only the part that takes
 * tasks runs. Each agent keeps its tasks, so that the next agents must get others. Runs in its own
 * process.
 */
final class TaskIntakeBenchmark {
  private static final RegionId REGION = BenchCluster.TARGET;

  /** The tasks that one agent holds: one for each of its 16 slots, and one prefetched. */
  private static final int PLACES = 17;

  /** One more than an agent holds, so that some tasks remain for the last agent. */
  private static final int TASKS_PER_AGENT = PLACES + 1;

  /**
   * Agents that join at the same time. The next one starts when one of them is fully busy. With a
   * fixed rate, the result would show whether this machine can run all agents' clients at once.
   */
  private static final int JOINING = 25;

  private static final long TIMEOUT_SECONDS = 60;
  private static final WaitTimes STARVED =
      new WaitTimes(Double.POSITIVE_INFINITY, Double.POSITIVE_INFINITY);

  private TaskIntakeBenchmark() {}

  /**
   * The result, as the process reports it. Both times are infinite if an agent gets too few tasks.
   *
   * @param longestSeconds the longest wait of an agent for its first task
   * @param allSeconds the time until all slots of all agents have work
   */
  record WaitTimes(double longestSeconds, double allSeconds) {}

  /** The arguments are the addresses of Kafka and the number of agents. */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    KafkaSettings kafka = KafkaSettings.of(arguments[0]);
    int agents = Integer.parseInt(arguments[1]);
    ShareGroup group = new ShareGroup(kafka, REGION);
    group.awaitAccess(reason -> {});
    publish(kafka, TASKS_PER_AGENT * agents);
    WaitTimes waits = join(group, agents);
    // Ends without closing the consumers, because they would need a minute to leave the group one
    // after the other.
    ChildProcess.finish(waits);
  }

  private static WaitTimes join(ShareGroup group, int agents) throws InterruptedException {
    CountDownLatch never = new CountDownLatch(1);
    AtomicLong longest = new AtomicLong();
    Semaphore joining = new Semaphore(JOINING);
    long first = System.nanoTime();
    for (int agent = 0; agent < agents; agent++) {
      if (!joining.tryAcquire(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        return STARVED;
      }
      long start = System.nanoTime();
      FakeWorkers places =
          new FakeWorkers(
              () -> longest.accumulateAndGet(System.nanoTime() - start, Math::max),
              joining::release);
      KafkaHealth health = new KafkaHealth(new SimpleMeterRegistry(), SystemRuntime.INSTANCE);
      new Thread(
              new TaskFetcher(
                  group,
                  SystemRuntime.INSTANCE,
                  places,
                  never,
                  health,
                  new IdleState(Duration.ofDays(1))),
              "task-fetcher")
          .start();
    }
    return joining.tryAcquire(JOINING, TIMEOUT_SECONDS, TimeUnit.SECONDS)
        ? new WaitTimes(longest.get() / 1e9, (System.nanoTime() - first) / 1e9)
        : STARVED;
  }

  /**
   * Takes tasks, and never ends them. Has no threads for them: 15,000 threads in one process would
   * use most of the processor time. Confined to the fetcher's thread.
   */
  private static final class FakeWorkers implements TaskFetcher.Workers {
    private final Runnable firstTask;
    private final Runnable lastTask;
    private int taken;

    FakeWorkers(Runnable firstTask, Runnable lastTask) {
      this.firstTask = firstTask;
      this.lastTask = lastTask;
    }

    @Override
    public int tasksPerFetch() {
      return 1;
    }

    @Override
    public boolean awaitSlot(Duration timeout) throws InterruptedException {
      if (taken < PLACES) {
        return true;
      }
      TimeUnit.NANOSECONDS.sleep(timeout.toNanos());
      return false;
    }

    @Override
    public AcknowledgeType start(ConsumerRecord<String, byte[]> record) {
      if (taken == 0) {
        firstTask.run();
      }
      taken++;
      if (taken == PLACES) {
        lastTask.run();
      }
      return AcknowledgeType.ACCEPT;
    }
  }

  private static void publish(KafkaSettings kafka, int tasks) {
    IdSource ids = new RandomIdSource();
    JsonMessageCodec<TaskMessage> codec = JsonMessageCodec.of(TaskMessage.class);
    try (KafkaProducer<String, byte[]> producer = new KafkaProducer<>(kafka.roundRobinProducer())) {
      for (int i = 0; i < tasks; i++) {
        TaskHeader head =
            new TaskHeader(
                new TaskId(TaskId.PREFIX + ids.next()),
                1,
                new CopyJobId(CopyJobId.PREFIX + ids.next()),
                REGION);
        TaskMessage task = new TaskMessage.DeleteSnapshots(head, List.of(), List.of());
        var _ =
            producer.send(
                new ProducerRecord<>(
                    Topics.DEFAULT.copyTasks(REGION), head.taskId().value(), codec.encode(task)));
      }
    }
  }
}
