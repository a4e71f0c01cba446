package io.sealift.system.simulation.network;

import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.sealift.net.server.ConnectionGuard;
import io.sealift.net.server.KnownClientAddresses;
import io.sealift.security.tls.TlsCertificate;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.GoAway;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpSettings;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.net.impl.ConnectionBase;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.SSLSession;

/**
 * The server's end of a connection. Agents cast it to reach its channel, so it needs Vert.x's base
 * class.
 */
final class ServerConnection extends ConnectionBase implements HttpConnection {
  private static final SocketAddress ADDRESS =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);

  private final Optional<TlsCertificate> client;
  private final Runnable reset;

  ServerConnection(ContextInternal context, Optional<TlsCertificate> client, Runnable reset) {
    super(context, guardedChannel());
    this.client = client;
    this.reset = reset;
  }

  private static ChannelHandlerContext guardedChannel() {
    var channel =
        new EmbeddedChannel() {
          @Override
          protected SocketAddress localAddress0() {
            return ADDRESS;
          }

          @Override
          protected SocketAddress remoteAddress0() {
            return ADDRESS;
          }
        };
    channel.config().setAllocator(new UnpooledByteBufAllocator(false, true));
    // The guard's deadlines use the real clock, so they must never pass.
    Duration never = Duration.ofDays(1);
    boolean _ =
        new ConnectionGuard(
                new ConnectionGuard.Limits(1, never, never),
                KnownClientAddresses.inMemory(),
                () -> 0)
            .admit(channel);
    channel.pipeline().removeFirst();
    return channel.pipeline().addLast(new ChannelInboundHandlerAdapter()).lastContext();
  }

  /** Passes a part of a streamed body to the agent's reader. */
  void receive(byte[] bytes) {
    channel.pipeline().fireChannelRead(new DefaultHttpContent(Unpooled.wrappedBuffer(bytes)));
  }

  void closedByClient() {
    channel.pipeline().fireChannelInactive();
  }

  @Override
  public SSLSession sslSession() {
    return new PartialFake<>(SSLSession.class)
        .on("getPeerCertificates", call -> new Certificate[] {client.orElseThrow().certificate()})
        .build();
  }

  @Override
  public Future<Void> close() {
    reset.run();
    return Future.succeededFuture();
  }

  @Override
  public HttpVersion protocolVersion() {
    return HttpVersion.HTTP_1_1;
  }

  @Override
  public synchronized ServerConnection closeHandler(Handler<Void> handler) {
    throw new UnsupportedOperationException();
  }

  @Override
  public synchronized ServerConnection exceptionHandler(Handler<Throwable> handler) {
    throw new UnsupportedOperationException();
  }

  @Override
  @Deprecated
  public HttpConnection goAway(long code, int stream, Buffer data) {
    throw new UnsupportedOperationException();
  }

  @Override
  public HttpConnection goAwayHandler(Handler<GoAway> handler) {
    throw new UnsupportedOperationException();
  }

  @Override
  public HttpConnection shutdownHandler(Handler<Void> handler) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Future<Void> shutdown(Duration timeout) {
    throw new UnsupportedOperationException();
  }

  @Override
  public HttpSettings settings() {
    throw new UnsupportedOperationException();
  }

  @Override
  public Future<Void> updateSettings(HttpSettings settings) {
    throw new UnsupportedOperationException();
  }

  @Override
  public HttpSettings remoteSettings() {
    throw new UnsupportedOperationException();
  }

  @Override
  public HttpConnection remoteSettingsHandler(Handler<HttpSettings> handler) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Future<Buffer> ping(Buffer data) {
    throw new UnsupportedOperationException();
  }

  @Override
  public HttpConnection pingHandler(Handler<Buffer> handler) {
    throw new UnsupportedOperationException();
  }
}
