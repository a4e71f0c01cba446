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
record LimitingChannelBuilder(ChannelBuilder delegate, BrokerConnectionLimiter limiter)
    implements ChannelBuilder {
  static void install(KafkaRaftServer server, BrokerConnectionLimiter limiter) {
    try {
      var broker = (BrokerServer) ((Option<?>) field(server, "broker").get(server)).get();
      limiter.useAclLookup(user -> hasAcls(broker, user));
      for (var acceptor : broker.socketServer().dataPlaneAcceptors().values()) {
        for (int i = 0; i < acceptor.processors().length(); i++) {
          install(acceptor.processors().apply(i).selector(), limiter);
        }
      }
    } catch (ReflectiveOperationException e) {
      throw new KafkaException("cannot limit the connections of this version of Kafka", e);
    }
  }

  private static void install(Selector selector, BrokerConnectionLimiter limiter)
      throws ReflectiveOperationException {
    var requests =
        new LinkedHashMap<String, NetworkReceive>() {
          @Override
          public NetworkReceive put(String id, NetworkReceive request) {
            var channel =
                Objects.requireNonNullElse(selector.channel(id), selector.closingChannel(id));
            limiter.checkRequest(channel, request.payload().duplicate());
            return super.put(id, request);
          }
        };
    field(selector, "completedReceives").set(selector, requests);
    Field builder = field(selector, "channelBuilder");
    builder.set(
        selector, new LimitingChannelBuilder((ChannelBuilder) builder.get(selector), limiter));
    // Drop the connections that were accepted before the limiter was installed. Their clients
    // reconnect.
    var nioSelector = (java.nio.channels.Selector) field(selector, "nioSelector").get(selector);
    nioSelector.keys().forEach(BrokerConnectionLimiter::shutDown);
  }

  private static Field field(Object owner, String name) throws NoSuchFieldException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }

  private static boolean hasAcls(BrokerServer broker, String user) {
    var acls = broker.metadataCache().currentImage().acls().acls().values();
    return acls.stream().anyMatch(acl -> acl.principal().equals("User:" + user));
  }

  @Override
  public KafkaChannel buildChannel(
      String id,
      SelectionKey key,
      int maxBytes,
      MemoryPool pool,
      ChannelMetadataRegistry metadataRegistry) {
    return delegate.buildChannel(id, key, maxBytes, limiter.register(key), metadataRegistry);
  }

  @Override
  public void configure(Map<String, ?> settings) {}

  @Override
  public void close() {
    delegate.close();
  }
}
