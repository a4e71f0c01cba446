package io.sealift.coordinator.tunnel;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Ticker;
import io.micrometer.core.instrument.MeterRegistry;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.sealift.net.dial.LoopbackSockets;
import io.sealift.net.dial.PortKind;
import io.sealift.net.http.ClientWebSocket;
import io.sealift.net.server.ConnectionGuard;
import io.sealift.net.server.TcpSocketTuning;
import io.sealift.net.tunnel.TunnelRequest;
import io.sealift.net.tunnel.TunnelTarget;
import io.sealift.runtime.json.ForwardCompatibleJson;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves {@link TunnelRequest#PATH}. It connects to a target only after the caller is admitted.
 * Until then, and for the anonymous tunnel to the API, the connection has a stranger's limits from
 * {@link ConnectionGuard}. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // Listeners handle each outcome.
public final class TunnelServer {
  private static final Logger LOGGER = LoggerFactory.getLogger(TunnelServer.class);
  private static final long DIAL_BACK_TIMEOUT_SECONDS = 12;

  /** Allows for two dead brokers within the 15 seconds that a caller waits. */
  private static final int CONNECT_TIMEOUT_MILLIS = 5_000;

  private static final int MAX_ORIGINS = 10_000;

  private record Call(String region, String id) {}

  private record WaitingTunnel(WebSocketEnd end, TunnelGrant.Purpose purpose) {}

  private final TunnelAdmission admission;
  private final TunnelLimits limits;
  private final RelayRateLimiter relayLimiter = new RelayRateLimiter(Ticker.systemTicker());
  private final Map<Call, WaitingTunnel> awaitingDialBack = new ConcurrentHashMap<>();

  // The real address behind the source address of each tunnel to the API.
  private final Cache<String, String> origins =
      Caffeine.newBuilder().maximumSize(MAX_ORIGINS).executor(Runnable::run).build();

  public TunnelServer(TunnelAdmission admission, MeterRegistry meters) {
    this.admission = admission;
    this.limits = new TunnelLimits(meters);
  }

  public boolean serves(HttpServerRequest request) {
    return TunnelRequest.PATH.equals(request.uri());
  }

  /** Returns the IP address of a request's sender, even if the request came through a tunnel. */
  public String originOf(HttpServerRequest request) {
    String peer = ConnectionGuard.connectionOf(request).address().getHostAddress();
    return origins.asMap().getOrDefault(peer, peer);
  }

  /** Handles a request for a tunnel. Call it on the request's event loop. */
  public void handle(HttpServerRequest request) {
    var caller = new WebSocketEnd(ConnectionGuard.connectionOf(request));
    InetAddress peer = caller.connection.address();
    // A nested tunnel would get a new address with a new budget. An Origin means that a web page
    // calls.
    if (!isUpgrade(request)
        || LoopbackSockets.isCallerAddress(peer)
        || request.headers().contains("Origin")) {
      request
          .response()
          .setStatusCode(400)
          .putHeader("Connection", "close")
          .end("This path needs a WebSocket from Sealift.\n");
      caller.connection.closeSoon();
      return;
    }
    Context context = Vertx.currentContext();
    String challenge = UUID.randomUUID().toString();
    caller.connection.awaitBody();
    caller.request.thenAccept(text -> admit(context, caller, text, challenge, peer));
    caller.upgrade(request, challenge);
  }

  private static boolean isUpgrade(HttpServerRequest request) {
    return request.method().name().equals("GET")
        && "websocket".equalsIgnoreCase(request.getHeader("Upgrade"))
        && "13".equals(request.getHeader("Sec-WebSocket-Version"))
        && String.valueOf(request.getHeader("Sec-WebSocket-Key")).matches("[A-Za-z0-9+/]{22}==");
  }

  private void admit(
      Context context, WebSocketEnd caller, String text, String challenge, InetAddress peer) {
    TunnelRequest request;
    try {
      request =
          ForwardCompatibleJson.read(text.getBytes(StandardCharsets.UTF_8), TunnelRequest.class);
    } catch (IOException e) {
      caller.refuse("the request is malformed", false);
      return;
    }
    caller.connection.requestReceived();
    if (request.target().equals(TunnelTarget.API)) {
      caller.startTimers(request.heartbeats(), () -> {});
      connectToApi(caller, peer);
      return;
    }
    context
        .executeBlocking(
            () -> updateRelayRate(admission.admit(request, challenge, peer.getHostAddress())),
            false)
        .onSuccess(grant -> open(context, caller, request, grant))
        .onFailure(failure -> refuse(caller, failure));
  }

  /** Reads the current send limit if the tunnel depends on it, and returns the grant. May block. */
  private TunnelGrant updateRelayRate(TunnelGrant grant) {
    if (grant.destination() instanceof TunnelGrant.CalledAgent agent
        && agent.purpose() == TunnelGrant.Purpose.RELAY) {
      relayLimiter.setLimit(admission.relayRate());
    }
    return grant;
  }

  private static void refuse(WebSocketEnd caller, Throwable failure) {
    if (failure instanceof TunnelRefusedException refusal) {
      caller.refuse(String.valueOf(refusal.getMessage()), refusal.isDenial());
    } else {
      LOGGER.atWarn().addKeyValue("reason", failure.toString()).log("cannot check a tunnel");
      caller.refuse("the coordinator cannot check the request; see its log", false);
    }
  }

  private void connectToApi(WebSocketEnd caller, InetAddress peer) {
    String sourceAddress =
        LoopbackSockets.addressOf(LoopbackSockets.CallerKind.STRANGER, caller.connection.client());
    origins.put(sourceAddress, peer.getHostAddress());
    var apiAddress = (InetSocketAddress) caller.channel.localAddress();
    connect(
        caller,
        List.of(
            apiAddress.getAddress() instanceof Inet4Address
                ? apiAddress
                : LoopbackSockets.loopbackAddress(apiAddress.getPort())),
        sourceAddress,
        "API");
  }

  private void open(
      Context context, WebSocketEnd caller, TunnelRequest request, TunnelGrant grant) {
    Consumer<Runnable> detachAndRun =
        next ->
            caller.detach(
                grant.caller(),
                limits.frameLimiterFor(grant),
                () -> {
                  caller.startTimers(request.heartbeats(), () -> recheck(context, caller, grant));
                  next.run();
                });
    if (grant.destination() instanceof TunnelGrant.WaitingCall waitingCall) {
      // An answer needs no slot, because the waiting tunnel has one.
      WaitingTunnel waiting =
          awaitingDialBack.remove(new Call(grant.caller(), waitingCall.callId()));
      if (waiting == null) {
        caller.refuse("nobody waits for this tunnel", false);
      } else {
        if (waiting.purpose() == TunnelGrant.Purpose.RELAY) {
          caller.limitRate(relayLimiter);
        }
        caller.channel.closeFuture().addListener(closed -> waiting.end().finish());
        detachAndRun.accept(() -> caller.join(waiting.end()));
      }
      return;
    }
    boolean isKafka = request.target().port() == PortKind.KAFKA;
    Optional<Runnable> release = limits.acquire(grant, isKafka);
    if (release.isEmpty()) {
      caller.refuse(grant.caller() + " opens too many tunnels", false);
      return;
    }
    caller.channel.closeFuture().addListener(closed -> release.get().run());
    if (isKafka) {
      TcpSocketTuning.leaveKeepAliveToPeer(caller.channel);
    }
    detachAndRun.accept(
        grant.destination() instanceof TunnelGrant.Listener listener
            ? () ->
                connect(
                    caller,
                    listener.addresses(),
                    grant.sourceAddress(),
                    isKafka ? "Kafka" : "agent")
            : () ->
                requestDialBack(context, caller, (TunnelGrant.CalledAgent) grant.destination()));
  }

  private void recheck(Context context, WebSocketEnd caller, TunnelGrant grant) {
    context
        .executeBlocking(() -> updateRelayRate(grant).isValid().getAsBoolean(), false)
        .onSuccess(isValid -> {
          if (!isValid) {
            caller.abort();
          }
        });
  }

  private void requestDialBack(
      Context context, WebSocketEnd caller, TunnelGrant.CalledAgent agent) {
    Call call = new Call(agent.region().value(), UUID.randomUUID().toString());
    if (agent.purpose() == TunnelGrant.Purpose.PROBE) {
      caller.limitTo(TunnelLimits.MAX_PROBE_BYTES);
    }
    awaitingDialBack.put(call, new WaitingTunnel(caller, agent.purpose()));
    caller
        .channel
        .eventLoop()
        .schedule(
            () -> {
              if (awaitingDialBack.remove(call) != null) {
                caller.refuse(agent.region() + " does not dial back", false);
              }
            },
            DIAL_BACK_TIMEOUT_SECONDS,
            TimeUnit.SECONDS);
    context.executeBlocking(Executors.callable(() -> agent.call().accept(call.id())), false);
  }

  /** Joins the caller to the first of the addresses that accepts a connection. */
  private static void connect(
      WebSocketEnd caller,
      List<InetSocketAddress> addresses,
      String sourceAddress,
      String targetName) {
    if (addresses.isEmpty()) {
      caller.refuse("the head office's %s is not running".formatted(targetName), false);
      return;
    }
    InetSocketAddress address = addresses.get(0);
    ChannelFuture connecting =
        new Bootstrap()
            .group(caller.channel.eventLoop())
            .channel(caller.channel.getClass())
            .handler(new ChannelInboundHandlerAdapter())
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
            .option(ChannelOption.AUTO_READ, false)
            // Keep reading after a failed write: an agent may refuse an upload before its end.
            .option(ChannelOption.AUTO_CLOSE, false)
            .option(ChannelOption.SO_RCVBUF, LoopbackSockets.BUFFER_BYTES)
            .option(ChannelOption.SO_SNDBUF, LoopbackSockets.BUFFER_BYTES)
            .option(
                ChannelOption.RECVBUF_ALLOCATOR,
                new FixedRecvByteBufAllocator(ClientWebSocket.MAX_MESSAGE_BYTES))
            .connect(address, LoopbackSockets.sourceFor(address, sourceAddress));
    connecting.addListener(connectResult -> {
      if (connectResult.isSuccess()) {
        RelayEnd target = new RelayEnd(connecting.channel());
        target.channel.pipeline().addLast(target);
        caller.join(target);
      } else {
        connect(caller, addresses.subList(1, addresses.size()), sourceAddress, targetName);
      }
    });
  }
}
