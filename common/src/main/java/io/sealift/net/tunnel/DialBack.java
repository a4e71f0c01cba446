package io.sealift.net.tunnel;

import io.sealift.model.RegionId;
import io.sealift.net.dial.LoopbackSockets;
import io.sealift.net.dial.PortKind;
import io.sealift.net.server.FairShareLimiter;
import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.view.SiteMessage;
import io.sealift.runtime.schedule.SystemRuntime;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets other sites read from an agent that has no open port. When a coordinator asks, it opens a
 * tunnel, and connects that to one of the agent's two ports. Requests then pass the same checks and
 * limits as direct ones. Thread-safe.
 */
public final class DialBack {
  private static final Logger LOGGER = LoggerFactory.getLogger(DialBack.class);
  private static final int MAX_TUNNELS = 384;

  private final TunnelClient tunnelClient;
  private final FairShareLimiter<RegionId> tunnelLimiter = new FairShareLimiter<>(MAX_TUNNELS);

  public DialBack(TunnelClient tunnelClient) {
    this.tunnelClient = tunnelClient;
  }

  /**
   * Dials back in the background, unless the caller has its share of tunnels already.
   *
   * @param listener the address at which the agent has bound the wanted port
   */
  public void handle(SiteMessage.TunnelWanted request, Endpoint listener) {
    if (tunnelLimiter.tryAcquire(request.caller())) {
      SystemRuntime.INSTANCE.start("tunnel", () -> relay(request, listener));
    }
  }

  private void relay(SiteMessage.TunnelWanted request, Endpoint listener) {
    String sourceAddress =
        LoopbackSockets.addressOf(LoopbackSockets.CallerKind.SITE, request.caller().value());
    try (SocketChannel local = LoopbackSockets.connect(listener, sourceAddress)) {
      PortKind kind = request.blockPort() ? PortKind.BLOCK : PortKind.CONTROL;
      tunnelClient.connect(TunnelTarget.ofCall(request.callId(), kind)).relay(local);
    } catch (IOException e) {
      LOGGER.atInfo().addKeyValue("reason", e.getMessage()).log("cannot dial back");
    } finally {
      tunnelLimiter.release(request.caller());
    }
  }
}
