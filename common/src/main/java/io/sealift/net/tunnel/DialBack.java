package io.sealift.net.tunnel;

import io.sealift.model.RegionId;
import io.sealift.net.dial.LoopbackSockets;
import io.sealift.net.dial.PortKind;
import io.sealift.net.server.FairShareLimiter;
import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.view.ViewMessage;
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

  private final TunnelClient headOffice;
  private final FairShareLimiter<RegionId> tunnels = new FairShareLimiter<>(MAX_TUNNELS);

  public DialBack(TunnelClient headOffice) {
    this.headOffice = headOffice;
  }

  /**
   * Dials back in the background, unless the caller has its share of tunnels already.
   *
   * @param listener the address at which the agent has bound the wanted port
   */
  public void answer(ViewMessage.TunnelWanted call, Endpoint listener) {
    if (tunnels.tryAcquire(call.caller())) {
      SystemRuntime.INSTANCE.start("tunnel", () -> relay(call, listener));
    }
  }

  private void relay(ViewMessage.TunnelWanted call, Endpoint listener) {
    String source =
        LoopbackSockets.addressOf(LoopbackSockets.CallerKind.SITE, call.caller().value());
    try (SocketChannel local = LoopbackSockets.connect(listener, source)) {
      PortKind kind = call.blockPort() ? PortKind.BLOCK : PortKind.CONTROL;
      headOffice.connect(TunnelTarget.ofCall(call.callId(), kind)).relay(local);
    } catch (IOException e) {
      LOGGER.atInfo().addKeyValue("reason", e.getMessage()).log("cannot dial back");
    } finally {
      tunnels.release(call.caller());
    }
  }
}
