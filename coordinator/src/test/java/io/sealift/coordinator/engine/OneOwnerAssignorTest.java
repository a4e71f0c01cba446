package io.sealift.coordinator.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.net.kafka.Topics;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Assignment;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.GroupSubscription;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class OneOwnerAssignorTest {
  private static final String REPORTS = "sealift.reports.east";
  private static final TopicPartition REPORTS_0 = new TopicPartition(REPORTS, 0);
  private static final List<String> TOPICS =
      List.of(InputTopics.ownership(Topics.DEFAULT).topic(), REPORTS);
  private static final List<TopicPartition> ALL =
      List.of(InputTopics.ownership(Topics.DEFAULT), REPORTS_0);

  private final Map<String, Subscription> members = new HashMap<>();

  private void member(String id, int generation, List<TopicPartition> owned) {
    Subscription member = new Subscription(TOPICS, null, owned, generation, Optional.empty());
    member.setGroupInstanceId(Optional.of(id));
    members.put("member-of-" + id, member);
  }

  private List<TopicPartition> assigned(String id, String... existing) {
    Cluster cluster =
        new Cluster(
            "c",
            List.of(),
            List.of(existing).stream()
                .map(topic -> new PartitionInfo(topic, 0, Node.noNode(), new Node[0], new Node[0]))
                .toList(),
            Set.of(),
            Set.of());
    Map<String, Assignment> assignments =
        new OneOwnerAssignor().assign(cluster, new GroupSubscription(members)).groupAssignment();
    return Objects.requireNonNull(assignments.get("member-of-" + id)).partitions();
  }

  private List<TopicPartition> assigned(String id) {
    return assigned(id, TOPICS.toArray(String[]::new));
  }

  @Test
  void withoutAnOwnerTheFirstInTheAlphabetGetsAllInputs() {
    member("b", 3, List.of());
    member("a", 3, List.of());

    assertThat(assigned("a")).isEqualTo(ALL);
    assertThat(assigned("b")).isEmpty();
  }

  @Test
  void theOwnerKeepsAllInputsWhenOthersJoin() {
    member("a", -1, List.of());
    member("b", 3, ALL);

    assertThat(assigned("b")).isEqualTo(ALL);
    assertThat(assigned("a")).isEmpty();
  }

  @Test
  void anOwnerOfLongAgoGivesUpItsInputsFirst() {
    member("a", 2, ALL);
    member("b", 3, List.of(InputTopics.ownership(Topics.DEFAULT)));

    assertThat(assigned("a")).isEmpty();
    assertThat(assigned("b")).containsExactly(InputTopics.ownership(Topics.DEFAULT));
  }

  @Test
  void aTopicThatDoesNotExistIsNotAssigned() {
    member("a", 3, List.of());

    assertThat(assigned("a", REPORTS)).containsExactly(REPORTS_0);
  }
}
