package io.sealift.net.kafka;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.TopicExistsException;

/**
 * Asks Kafka which settings of new topics it accepts, without creating anything. Older brokers lack
 * some settings, and managed offers forbid others.
 */
record TopicValidator(Admin admin, short replicationFactor) {
  /**
   * Returns the topics without the optional settings that Kafka refuses.
   *
   * @throws KafkaException if Kafka refuses a topic even without them
   */
  List<TopicDescription> accepted(List<TopicDescription> topics) throws InterruptedException {
    Map<String, KafkaFuture<Void>> results = validate(topics);
    // All regions have the same settings, so most answers can be reused.
    Map<Map<String, String>, Set<String>> refusedByConfig = new HashMap<>();
    List<TopicDescription> accepted = new ArrayList<>();
    for (TopicDescription topic : topics) {
      if (refusal(results, topic).isPresent() && !refusedByConfig.containsKey(topic.config())) {
        refusedByConfig.put(topic.config(), refusedSettings(topic));
      }
      Set<String> refused = refusedByConfig.getOrDefault(topic.config(), Set.of());
      accepted.add(topic.retaining(property -> !refused.contains(property)));
    }
    return accepted;
  }

  private Set<String> refusedSettings(TopicDescription topic) throws InterruptedException {
    Optional<KafkaException> refusal =
        refusal(topic.retaining(property -> !TopicDescription.isOptional(property)));
    if (refusal.isPresent()) {
      throw new InvalidConfigurationException(
          "Kafka refuses a necessary setting of topic %s: %s"
              .formatted(topic.name(), refusal.get().getMessage()));
    }
    Set<String> refused = new HashSet<>();
    for (String optional : topic.config().keySet()) {
      if (TopicDescription.isOptional(optional)
          && refusal(
                  topic.retaining(property ->
                      property.equals(optional) || !TopicDescription.isOptional(property)))
              .isPresent()) {
        refused.add(optional);
      }
    }
    return refused;
  }

  private Map<String, KafkaFuture<Void>> validate(List<TopicDescription> topics) {
    return admin
        .createTopics(
            topics.stream().map(topic -> topic.toNewTopic(replicationFactor)).toList(),
            new CreateTopicsOptions().validateOnly(true))
        .values();
  }

  private Optional<KafkaException> refusal(TopicDescription topic) throws InterruptedException {
    return refusal(validate(List.of(topic)), topic);
  }

  private Optional<KafkaException> refusal(
      Map<String, KafkaFuture<Void>> results, TopicDescription topic) throws InterruptedException {
    try {
      AdminFutures.await(Objects.requireNonNull(results.get(topic.name())));
      return Optional.empty();
    } catch (TopicExistsException e) {
      return Optional.empty(); // Another process has just created it.
    } catch (TopicAuthorizationException e) {
      throw new TopicAuthorizationException(
          "this user may not create topic %s; check the prefix, or give the output of 'sealift init kafka --dry-run' to the team that runs Kafka"
              .formatted(topic.name()));
    } catch (InvalidReplicationFactorException e) {
      throw new InvalidReplicationFactorException(
          "Kafka has fewer brokers than the replication factor %d; lower it"
              .formatted(replicationFactor),
          e);
    } catch (InvalidConfigurationException | PolicyViolationException | InvalidRequestException e) {
      // Kafka's classes for failed logins and missing rights extend InvalidConfigurationException.
      if (e instanceof AuthenticationException || e instanceof AuthorizationException) {
        throw e;
      }
      return Optional.of(e);
    }
  }
}
