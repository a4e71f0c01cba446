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
   * @param call sends it the id of the call; may block
   */
  public record CalledAgent(RegionId region, Purpose purpose, Consumer<String> call)
      implements Destination {}

  /** Why an agent is called, which decides the limits of the tunnel. */
  public enum Purpose {
    /** No copy needs the tunnel, so it may carry only a handshake. */
    PROBE,
    /** A transfer from or to the head office. The sending agent keeps its own send limit. */
    TRANSFER,
    /** A copy between two remote sites, which also uses the head office's uplink. */
    RELAY
  }

  /** The tunnel that waits for this agent to dial back. */
  public record WaitingCall(String callId) implements Destination {}

  String sourceAddress() {
    return LoopbackSockets.addressOf(kind, caller);
  }
}
