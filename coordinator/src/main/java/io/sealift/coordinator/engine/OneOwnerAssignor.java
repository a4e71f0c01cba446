package io.sealift.coordinator.engine;

import io.sealift.net.kafka.Topics;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.Configurable;
import org.apache.kafka.common.TopicPartition;

/**
 * Assigns all inputs of the engine to one coordinator. The owner of the engine keeps them as long
 * as it stays in the consumer group, and keeps reading while other coordinators join or leave.
 * Without an owner, the first coordinator in the alphabet gets them. Kafka's client creates this
 * object.
 */
public final class OneOwnerAssignor implements ConsumerPartitionAssignor, Configurable {
  /** The consumer property with the prefix of the topics. */
  static final String PREFIX_PROPERTY = "sealift.topic.prefix";

  private Topics topics = Topics.DEFAULT;

  // If two members claim to be the owner, the one with the later assignment wins.
  private final Comparator<Subscription> ownerFirst =
      Comparator.comparingInt(this::ownedSince)
          .reversed()
          .thenComparing(member -> member.groupInstanceId().orElse(""));

  @Override
  public void configure(Map<String, ?> properties) {
    topics = new Topics(String.valueOf(properties.get(PREFIX_PROPERTY)));
  }

  private int ownedSince(Subscription member) {
    return member.ownedPartitions().contains(InputTopics.ownership(topics))
        ? member.generationId().orElse(0)
        : -1;
  }

  @Override
  public String name() {
    return "one-owner";
  }

  @Override
  public List<RebalanceProtocol> supportedProtocols() {
    return List.of(RebalanceProtocol.COOPERATIVE);
  }

  @Override
  public GroupAssignment assign(Cluster cluster, GroupSubscription group) {
    Map<String, Subscription> members = group.groupSubscription();
    Subscription owner = members.values().stream().min(ownerFirst).orElseThrow();
    // Leave out partitions that other members still own: Kafka requires their release first.
    Set<TopicPartition> ownedByOthers =
        members.values().stream()
            .filter(member -> !member.equals(owner))
            .map(Subscription::ownedPartitions)
            .flatMap(Collection::stream)
            .filter(partition -> !owner.ownedPartitions().contains(partition))
            .collect(Collectors.toSet());
    List<TopicPartition> inputs =
        owner.topics().stream()
            .filter(topic -> cluster.topics().contains(topic))
            .map(topic -> new TopicPartition(topic, 0))
            .filter(partition -> !ownedByOthers.contains(partition))
            .toList();
    Map<String, Assignment> assignments = new HashMap<>();
    members.forEach((id, member) ->
        assignments.put(id, new Assignment(member.equals(owner) ? inputs : List.of())));
    return new GroupAssignment(assignments);
  }
}
