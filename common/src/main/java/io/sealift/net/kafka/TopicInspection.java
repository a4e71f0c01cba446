package io.sealift.net.kafka;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/**
 * How existing topics differ from their descriptions. Immutable.
 *
 * @param problems the settings that could lose or reorder records
 * @param warnings one line for each optional setting that some topics lack, with what is lost
 */
record TopicInspection(List<String> problems, List<String> warnings) {
  /**
   * Reads the partitions and settings of the topics.
   *
   * @throws KafkaException if a topic is unknown, or Kafka refuses or does not answer
   */
  static TopicInspection of(Admin admin, Topics topics, List<TopicDescription> expected)
      throws InterruptedException {
    List<String> names = expected.stream().map(TopicDescription::name).toList();
    var descriptions = AdminFutures.await(admin.describeTopics(names).allTopicNames());
    Map<ConfigResource, Config> configs =
        AdminFutures.await(
            admin.describeConfigs(names.stream().map(TopicInspection::resource).toList()).all());
    List<String> problems = new ArrayList<>();
    Map<String, List<String>> topicsByLackingSetting = new TreeMap<>();
    for (TopicDescription topic : expected) {
      Config config = configs.get(resource(topic.name()));
      var description = descriptions.get(topic.name());
      if (config != null && description != null) {
        problems.addAll(
            topic.problems(topics, description.partitions().size(), AdminFutures.settings(config)));
        topic.config().keySet().stream()
            .filter(property -> !isSet(config.get(property)))
            .forEach(property ->
                topicsByLackingSetting
                    .computeIfAbsent(property, key -> new ArrayList<>())
                    .add(topic.name()));
      }
    }
    List<String> warnings = new ArrayList<>();
    topicsByLackingSetting.forEach((property, lacking) ->
        TopicDescription.lossWithout(property)
            .ifPresent(loss ->
                warnings.add(
                    "%s is not set on %s%s, so %s"
                        .formatted(
                            property,
                            lacking.get(0),
                            lacking.size() == 1 ? "" : " and %d more".formatted(lacking.size() - 1),
                            loss))));
    return new TopicInspection(problems, warnings);
  }

  private static ConfigResource resource(String topic) {
    return new ConfigResource(ConfigResource.Type.TOPIC, topic);
  }

  private static boolean isSet(@Nullable ConfigEntry entry) {
    return entry != null && entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG;
  }
}
