package io.sealift.coordinator.tunnel;

import io.sealift.model.RegionId;
import io.sealift.net.dial.LoopbackSockets;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The permission for one tunnel.
 *
 * @param caller a site's region, or the id of an access key
 * @param isValid whether the caller is still admitted; may block
 */
public record TunnelGrant(
    LoopbackSockets.CallerKind kind,
    String caller,
    Destination destination,
    BooleanSupplier isValid) {
  /** Where the tunnel leads. */
  public sealed interface Destination {}

  /**
   * A listener of the head office.
   *
   * @param addresses the tunnel leads to the first one that accepts a connection; may be empty
   */
  public record Listener(List<InetSocketAddress> addresses) implements Destination {}

  /**
   * An agent that must dial back.
   *
   * @param isProbe whether no copy needs the tunnel, so that it may carry only a handshake
   * @param call sends it the id of the call; may block
   */
  public record CalledAgent(RegionId region, boolean isProbe, Consumer<String> call)
      implements Destination {}

  /** The tunnel that waits for this agent to dial back. */
  public record WaitingCall(String callId) implements Destination {}

  String sourceAddress() {
    return LoopbackSockets.addressOf(kind, caller);
  }
}
