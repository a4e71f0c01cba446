package io.sealift.site.broker;

import io.sealift.kafka.ShareGroupLimits;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

/** The settings of the embedded broker. It is a single node, both broker and controller. */
final class BrokerSettings {
  static final String CONTROLLER_LISTENER = "CONTROLLER";
  static final int NODE_ID = 1;
  static final String LOOPBACK = "127.0.0.1";

  private static final String MAX_MESSAGE_BYTES = Integer.toString(8 << 20);

  private BrokerSettings() {}

  /**
   * Returns the settings.
   *
   * @param host the name for clients. If it is not {@link #LOOPBACK}, the broker listens on all
   *     addresses of the machine. The controller never does, because only this process uses it.
   */
  static Map<String, String> of(
      Path logDirectory, String host, int brokerPort, int controllerPort) {
    String bound = host.equals(LOOPBACK) ? LOOPBACK : "0.0.0.0";
    Map<String, String> settings = new LinkedHashMap<>();
    settings.put("process.roles", "broker,controller");
    settings.put("node.id", Integer.toString(NODE_ID));
    settings.put("log.dirs", logDirectory.toString());
    settings.put(
        "listeners",
        "PLAINTEXT://%s:%d,%s://%s:%d"
            .formatted(bound, brokerPort, CONTROLLER_LISTENER, LOOPBACK, controllerPort));
    settings.put("advertised.listeners", "PLAINTEXT://" + host + ":" + brokerPort);
    settings.put("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT");
    settings.put("inter.broker.listener.name", "PLAINTEXT");
    settings.put("controller.listener.names", CONTROLLER_LISTENER);
    settings.put(
        "controller.quorum.voters", "%d@%s:%d".formatted(NODE_ID, LOOPBACK, controllerPort));
    settings.put("auto.create.topics.enable", "false");
    settings.put("num.partitions", "1");
    settings.put("default.replication.factor", "1");
    settings.put("min.insync.replicas", "1");
    // A single broker has no replicas. So everything that it acknowledges must be on disk,
    // including the state of transactions.
    settings.put("log.flush.interval.messages", "1");
    settings.put("message.max.bytes", MAX_MESSAGE_BYTES);
    settings.put("replica.fetch.max.bytes", MAX_MESSAGE_BYTES);
    internalTopics(settings);
    groups(settings);
    footprint(settings);
    return settings;
  }

  private static void internalTopics(Map<String, String> settings) {
    settings.put("offsets.topic.replication.factor", "1");
    settings.put("offsets.topic.num.partitions", "1");
    settings.put("transaction.state.log.replication.factor", "1");
    settings.put("transaction.state.log.min.isr", "1");
    settings.put("transaction.state.log.num.partitions", "1");
    // A transaction waits this long if the previous one is not complete yet. Kafka's default is 20.
    settings.put("add.partitions.to.txn.retry.backoff.ms", "2");
    settings.put("share.coordinator.state.topic.replication.factor", "1");
    settings.put("share.coordinator.state.topic.min.isr", "1");
    settings.put("share.coordinator.state.topic.num.partitions", "1");
  }

  /**
   * The lower limits are very low, so that a coordinator's own setting decides how soon its loss is
   * detected. For agents, the broker decides this.
   */
  private static void groups(Map<String, String> settings) {
    settings.put("group.initial.rebalance.delay.ms", "0");
    settings.put("group.min.session.timeout.ms", "1000");
    settings.put("group.consumer.min.session.timeout.ms", "1000");
    settings.put("group.consumer.min.heartbeat.interval.ms", "200");
    settings.put("group.share.delivery.count.limit", "5");
    // Three heartbeats. Their interval must stay at Kafka's 5 s: docs/decisions/0001.
    settings.put("group.share.min.session.timeout.ms", "15000");
    settings.put("group.share.session.timeout.ms", "15000");
    ShareGroupLimits.leastFor(EmbeddedKafka.MAX_REGIONS)
        .forEach((name, least) -> settings.put(name, least.toString()));
  }

  private static void footprint(Map<String, String> settings) {
    settings.put("num.network.threads", "2");
    settings.put("num.io.threads", "2");
    settings.put("background.threads", "2");
    settings.put("num.recovery.threads.per.data.dir", "1");
    settings.put("log.cleaner.threads", "1");
    settings.put("log.cleaner.dedupe.buffer.size", "4194304");
    settings.put("log.cleaner.io.buffer.size", "262144");
    settings.put("log.index.size.max.bytes", "1048576");
    settings.put("offsets.load.buffer.size", "1048576");
    settings.put("transaction.state.log.load.buffer.size", "1048576");
    settings.put("share.coordinator.load.buffer.size", "1048576");
    settings.put("queued.max.requests", "64");
    settings.put("socket.listen.backlog.size", "50");
    settings.put("controller.quorum.election.timeout.ms", "200");
    settings.put("controller.quorum.fetch.timeout.ms", "500");
    settings.put("broker.heartbeat.interval.ms", "500");
    // If the controller considers a broker dead while it starts, the broker may never serve its
    // groups again (decision 0001). A busy machine can be silent for seconds, so this timeout is
    // long. After a crash, the controller considers the broker alive during this time, and refuses
    // the restarted one.
    settings.put("broker.session.timeout.ms", "9000");
    settings.put("initial.broker.registration.timeout.ms", "60000");
  }
}
