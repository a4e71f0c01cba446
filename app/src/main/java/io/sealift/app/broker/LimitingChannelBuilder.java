package io.sealift.app.broker;

import java.lang.reflect.Field;
import java.nio.channels.SelectionKey;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import kafka.server.BrokerServer;
import kafka.server.KafkaRaftServer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.memory.MemoryPool;
import org.apache.kafka.common.network.ChannelBuilder;
import org.apache.kafka.common.network.ChannelMetadataRegistry;
import org.apache.kafka.common.network.KafkaChannel;
import org.apache.kafka.common.network.NetworkReceive;
import org.apache.kafka.common.network.Selector;
import scala.Option;

/**
 * Puts a {@link BrokerConnectionLimiter} between a running broker and its connections. It uses
 * reflection on Kafka's private fields, because the plug-in APIs cannot close an idle connection.
 * If a Kafka upgrade removes one of those fields, the broker fails to start.
 */
record LimitingChannelBuilder(ChannelBuilder original, BrokerConnectionLimiter guard)
    implements ChannelBuilder {
  static void install(KafkaRaftServer server, BrokerConnectionLimiter guard) {
    try {
      var broker = (BrokerServer) ((Option<?>) field(server, "broker").get(server)).get();
      guard.useAclLookup(user -> hasRules(broker, user));
      for (var acceptor : broker.socketServer().dataPlaneAcceptors().values()) {
        for (int i = 0; i < acceptor.processors().length(); i++) {
          install(acceptor.processors().apply(i).selector(), guard);
        }
      }
    } catch (ReflectiveOperationException e) {
      throw new KafkaException("cannot limit the connections of this version of Kafka", e);
    }
  }

  private static void install(Selector thread, BrokerConnectionLimiter guard)
      throws ReflectiveOperationException {
    var requests =
        new LinkedHashMap<String, NetworkReceive>() {
          @Override
          public NetworkReceive put(String id, NetworkReceive request) {
            var channel = Objects.requireNonNullElse(thread.channel(id), thread.closingChannel(id));
            guard.received(channel, request.payload().duplicate());
            return super.put(id, request);
          }
        };
    field(thread, "completedReceives").set(thread, requests);
    Field builder = field(thread, "channelBuilder");
    builder.set(thread, new LimitingChannelBuilder((ChannelBuilder) builder.get(thread), guard));
    // Drop the connections that were accepted before the limiter was installed. Their clients
    // reconnect.
    var sockets = (java.nio.channels.Selector) field(thread, "nioSelector").get(thread);
    sockets.keys().forEach(BrokerConnectionLimiter::shutDown);
  }

  private static Field field(Object owner, String name) throws NoSuchFieldException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }

  private static boolean hasRules(BrokerServer broker, String user) {
    var rules = broker.metadataCache().currentImage().acls().acls().values();
    return rules.stream().anyMatch(rule -> rule.principal().equals("User:" + user));
  }

  @Override
  public KafkaChannel buildChannel(
      String id, SelectionKey key, int maxBytes, MemoryPool pool, ChannelMetadataRegistry data) {
    return original.buildChannel(id, key, maxBytes, guard.opened(key), data);
  }

  @Override
  public void configure(Map<String, ?> settings) {}

  @Override
  public void close() {
    original.close();
  }
}
