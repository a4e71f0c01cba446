package io.sealift.system.attack;

import static java.util.Collections.nCopies;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.model.RegionId;
import io.sealift.net.kafka.Topics;
import java.io.IOException;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** Requests to Kafka that no honest client sends. */
final class HostileRequests {
  private HostileRequests() {}

  static ProduceRequestData produce(
      String name, int partitions, String compression, SimpleRecord... records) {
    var batch = MemoryRecords.withRecords(Compression.of(compression).build(), records);
    var topic = new TopicProduceData().setName(name);
    topic
        .partitionData()
        .addAll(
            nCopies(partitions, new ProduceRequestData.PartitionProduceData().setRecords(batch)));
    var request = new ProduceRequestData().setAcks((short) 1);
    request.topicData().add(topic);
    return request;
  }

  static FetchRequestData fetchOfAnInventedTopic() {
    var topic = new FetchRequestData.FetchTopic().setTopicId(Uuid.randomUuid());
    topic.partitions().add(new FetchRequestData.FetchPartition());
    return new FetchRequestData().setSessionEpoch(0).setTopics(List.of(topic));
  }

  static void joinAndLeave(KafkaWire wire) throws IOException {
    RegionId region = new RegionId("joiner");
    var member =
        new ShareGroupHeartbeatRequestData()
            .setGroupId(Topics.DEFAULT.agentGroup(region))
            .setMemberId(Uuid.randomUuid().toString())
            .setRackId("r".repeat(3800))
            .setSubscribedTopicNames(List.of(Topics.DEFAULT.copyTasks(region)));
    assertThat(wire.ask(member, 1).errorCounts()).containsOnlyKeys(Errors.NONE);
    wire.ask(member.setMemberEpoch(-1).setRackId(null), 1);
  }

  static void writeAsANewProducer(KafkaWire wire) throws IOException {
    var records =
        MemoryRecords.withIdempotentRecords(
            Compression.NONE, System.nanoTime(), (short) 0, 0, new SimpleRecord(new byte[0]));
    var topic = new TopicProduceData().setName(Topics.DEFAULT.reports(new RegionId("writer")));
    topic.partitionData().add(new PartitionProduceData().setRecords(records));
    var request = new ProduceRequestData().setAcks((short) 1).setTimeoutMs(30_000);
    request.topicData().add(topic);
    assertThat(wire.ask(request, 9).errorCounts()).containsOnlyKeys(Errors.NONE);
  }
}
