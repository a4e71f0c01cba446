package io.sealift.agent.intake;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.JsonMessageCodec;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.runtime.telemetry.MetricNames;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads tasks from records, and rejects records that are not a task for this region. */
public final class TaskRecordDecoder {
  private static final Logger LOGGER = LoggerFactory.getLogger(TaskRecordDecoder.class);
  private final JsonMessageCodec<TaskMessage> codec = JsonMessageCodec.lenient(TaskMessage.class);

  private final RegionId region;
  private final Counter rejectedCounter;
  private final Timer waitTimer;
  private final InstantSource clock;

  public TaskRecordDecoder(RegionId region, MeterRegistry meters, InstantSource clock) {
    this.clock = clock;
    this.region = region;
    this.rejectedCounter = meters.counter(MetricNames.ATTEMPT_FAILURES, "code", "UNSUPPORTED");
    this.waitTimer = meters.timer(MetricNames.TASK_WAIT);
  }

  /**
   * Returns the record's task. If the record is malformed or for another region, it is logged and
   * counted, and the result is empty.
   */
  Optional<TaskMessage> read(ConsumerRecord<String, byte[]> record) {
    try {
      if (record.value() == null) {
        throw new MessageFormatException("task is empty");
      }
      TaskMessage task = codec.decode(record.value());
      if (!task.head().region().equals(region)) {
        throw new MessageFormatException("task is for another region");
      }
      // Clamp the task's queueing time at 0, as its timestamp is from another machine's clock.
      waitTimer.record(Math.max(0, clock.millis() - record.timestamp()), TimeUnit.MILLISECONDS);
      return Optional.of(task);
    } catch (MessageFormatException e) {
      rejectedCounter.increment();
      LOGGER
          .atWarn()
          .addKeyValue("partition", record.partition())
          .addKeyValue("offset", record.offset())
          .addKeyValue("reason", e.getMessage())
          .log("task rejected");
      return Optional.empty();
    }
  }
}
