package io.sealift.agent.intake;

import io.sealift.copy.IdFormat;
import io.sealift.copy.RegionId;
import io.sealift.kafka.RecordAge;
import io.sealift.kafka.RecordHandler;
import io.sealift.protocol.AgentRegistry;
import io.sealift.protocol.DirectiveMessage;
import java.time.InstantSource;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * Tells the registry of agents which regions were removed, and passes every directive on. Confined
 * to its reader's thread.
 *
 * @param steady the clock of the registry
 */
public record RemovalListener(
    AgentRegistry agents, InstantSource steady, RecordAge age, RecordHandler next)
    implements RecordHandler {
  @Override
  public void readingFrom(Map<TopicPartition, Long> ends) {
    age.readingFrom(ends);
    next.readingFrom(ends);
  }

  @Override
  public void recordsLost(String topic) {
    age.recreated(topic);
    next.recordsLost(topic);
  }

  @Override
  public void handle(ConsumerRecord<String, byte[]> record) {
    String key = String.valueOf(record.key());
    if (key.matches(DirectiveMessage.RegionRemoved.KIND + IdFormat.NAME)) {
      RegionId region = new RegionId(key.substring(DirectiveMessage.RegionRemoved.KIND.length()));
      if (record.value() == null) {
        agents.added(region, steady.instant().minus(age.of(record)));
      } else {
        agents.removed(region);
      }
    }
    next.handle(record);
  }
}
