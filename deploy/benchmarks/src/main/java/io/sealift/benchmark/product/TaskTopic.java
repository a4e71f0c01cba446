package io.sealift.benchmark.product;

import io.sealift.copy.CopyJobId;
import io.sealift.copy.RandomIdSource;
import io.sealift.copy.TaskId;
import io.sealift.kafka.KafkaSettings;
import io.sealift.kafka.Topics;
import io.sealift.protocol.DirectiveMessage;
import io.sealift.protocol.JsonMessageCodec;
import io.sealift.protocol.MessageFormatException;
import io.sealift.protocol.ReportMessage;
import io.sealift.protocol.ReportMessage.AttemptFailed;
import io.sealift.protocol.ReportMessage.AttemptReport;
import io.sealift.protocol.TaskHead;
import io.sealift.protocol.TaskMessage;
import io.sealift.ticket.TicketSigner;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Sends tasks to the target region's agent, like a coordinator, and reads its reports. Confined to
 * one thread.
 */
public final class TaskTopic implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(10);
  private static final Duration POLL = Duration.ofMillis(100);

  private final JsonMessageCodec<TaskMessage> tasks = JsonMessageCodec.of(TaskMessage.class);
  private final JsonMessageCodec<ReportMessage> reports = JsonMessageCodec.of(ReportMessage.class);
  private final RandomIdSource ids = new RandomIdSource();
  private final TicketSigner signer = new TicketSigner(ids.next());
  private final KafkaProducer<String, byte[]> producer;
  private final KafkaConsumer<String, byte[]> consumer;

  /** Opens the topics, and announces the key for this object's tickets to the agents. */
  public TaskTopic(KafkaSettings kafka) throws IOException, InterruptedException {

    this.producer = new KafkaProducer<>(kafka.producer());
    this.consumer = new KafkaConsumer<>(kafka.consumer());
    TopicPartition progress = new TopicPartition(Topics.reports(BenchCluster.TARGET), 0);
    consumer.assign(List.of(progress));
    consumer.seekToEnd(List.of(progress));
    consumer.position(progress);
    DirectiveMessage.TicketKey key = signer.announcement();
    send(
        List.of(
            new ProducerRecord<>(
                Topics.DIRECTIVES,
                key.key(),
                JsonMessageCodec.of(DirectiveMessage.class).encode(key))));
  }

  private void send(List<ProducerRecord<String, byte[]>> records)
      throws IOException, InterruptedException {
    List<Future<RecordMetadata>> sent = records.stream().map(producer::send).toList();
    for (Future<RecordMetadata> each : sent) {
      try {
        each.get();
      } catch (ExecutionException e) {
        throw new IOException(e.getCause());
      }
    }
  }

  TicketSigner signer() {
    return signer;
  }

  CopyJobId newJob() {
    return new CopyJobId(CopyJobId.PREFIX + ids.next());
  }

  String newId() {
    return ids.next();
  }

  TaskHead head(CopyJobId job) {
    return new TaskHead(new TaskId(TaskId.PREFIX + ids.next()), 1, job, BenchCluster.TARGET);
  }

  /**
   * Sends the tasks and waits for their results. Returns the results in the order in which they
   * arrived.
   */
  <T extends AttemptReport> List<T> perform(List<? extends TaskMessage> wanted, Class<T> result)
      throws IOException, InterruptedException {
    Set<TaskId> open = new HashSet<>();
    List<ProducerRecord<String, byte[]>> records = new ArrayList<>();
    for (TaskMessage task : wanted) {
      TaskId id = task.head().taskId();
      open.add(id);
      records.add(
          new ProducerRecord<>(
              Topics.copyTasks(BenchCluster.TARGET), id.value(), tasks.encode(task)));
    }
    send(records);
    List<T> results = new ArrayList<>();
    Instant deadline = Instant.now().plus(TIMEOUT);
    while (!open.isEmpty()) {
      if (Instant.now().isAfter(deadline)) {
        throw new IOException("the agents did not report");
      }
      for (ConsumerRecord<String, byte[]> record : consumer.poll(POLL)) {
        if (read(record) instanceof AttemptReport report && open.remove(report.head().taskId())) {
          results.add(cast(report, result));
        }
      }
    }
    return results;
  }

  private ReportMessage read(ConsumerRecord<String, byte[]> record) throws IOException {
    try {
      return reports.decode(record.value());
    } catch (MessageFormatException e) {
      throw new IOException(e);
    }
  }

  private static <T extends AttemptReport> T cast(AttemptReport report, Class<T> wanted)
      throws IOException {
    if (wanted.isInstance(report)) {
      return wanted.cast(report);
    }
    throw new IOException(
        report instanceof AttemptFailed failed
            ? "an attempt failed: " + failed.reason()
            : "unexpected report: " + report);
  }

  @Override
  public void close() {
    producer.close();
    consumer.close();
  }
}
