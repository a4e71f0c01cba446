package io.sealift.system.simulation.office;

import io.sealift.model.RegionId;
import io.sealift.net.kafka.AccountKafkaAccess;
import io.sealift.net.kafka.ClusterProvisioner;
import io.sealift.net.kafka.KafkaAdministration;
import io.sealift.net.kafka.Topics;
import io.sealift.system.simulation.runtime.MemoryBroker;
import io.sealift.system.simulation.runtime.SimulatedProcess;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * The list of the agents' principals that Kafka admits. It is a topic, so that it is lost and
 * copied together with the broker's other files. Accounts' producers are not modelled.
 */
public record MemoryAcls(MemoryBroker broker, SimulatedProcess process)
    implements KafkaAdministration {
  public static final String TOPIC = "__acls";

  public static List<String> admitted(MemoryBroker broker) {
    broker.compact(TOPIC);
    return broker.read(TOPIC, 0).stream()
        .filter(rule -> rule.value() != null)
        .map(ConsumerRecord::key)
        .toList();
  }

  @Override
  public List<String> agentPrincipals() throws IOException {
    requireReachable();
    return admitted(broker);
  }

  @Override
  public ClusterProvisioner.Outcome provision(
      Collection<RegionId> regions, Map<RegionId, String> agents, short replicationFactor)
      throws IOException {
    List<String> present = agentPrincipals();
    List<String> added =
        agents.values().stream().filter(user -> !present.contains(user)).sorted().toList();
    added.forEach(user -> broker.append(new ProducerRecord<>(TOPIC, user, new byte[0])));
    return new ClusterProvisioner.Outcome(List.of(), added, List.of(), List.of());
  }

  @Override
  public void provision(AccountKafkaAccess access, short replicationFactor) {}

  @Override
  public List<String> revoke(Predicate<String> isRevoked) throws IOException {
    List<String> revoked = agentPrincipals().stream().filter(isRevoked).toList();
    revoked.forEach(user -> broker.append(new ProducerRecord<>(TOPIC, user, null)));
    return revoked;
  }

  @Override
  public List<String> deleteTopics(Collection<RegionId> gone) throws IOException {
    requireReachable();
    List<String> topics =
        gone.stream()
            .flatMap(id ->
                Stream.of(
                    Topics.DEFAULT.copyTasks(id),
                    Topics.DEFAULT.views(id),
                    Topics.DEFAULT.reports(id),
                    Topics.DEFAULT.agents(id)))
            .filter(topic -> broker.end(topic) > 0)
            .toList();
    topics.forEach(broker::recreate);
    return topics;
  }

  private void requireReachable() throws IOException {
    process.requireAlive();
    if (!broker.isReachableFrom(process)) {
      throw new IOException("Kafka does not answer");
    }
  }
}
