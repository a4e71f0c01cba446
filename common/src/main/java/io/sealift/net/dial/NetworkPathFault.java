package io.sealift.net.dial;

/**
 * Why a port of Sealift cannot be used from this machine.
 *
 * @param finding the part of the error message after {@code cannot reach ADDRESS: }; any text from
 *     the remote side is quoted
 */
public record NetworkPathFault(Cause cause, String finding) {

  /** The causes, ordered by how far the connection got before it failed. */
  public enum Cause {
    UNKNOWN_NAME("add it to DNS or /etc/hosts"),
    NO_ANSWER("check the link, and open this port for this machine"),
    REFUSED("start the service, or open its port for this machine"),
    OTHER_MACHINE("check the address, the port forwarding, and any guest login or TLS inspection"),
    ONLY_OTHER_IP_VERSION("run 'sealift join URL' again, or put that address into /etc/hosts"),
    PROXY("after a change of the proxy, repeat 'sealift join URL' with HTTPS_PROXY"),
    NO_WEBSOCKETS(
        "let each proxy on the way pass WebSockets to /v1/tunnel, without a login or a challenge"),
    TUNNEL_FAILED("run 'sealift status' at the head office"),
    SILENT("check that the service runs and is not overloaded"),
    NOT_ADMITTED(
        "if the site was removed or replaced, or the cluster has a new authority, join again"),
    CERTIFICATE_DATES("check this machine's clock, or renew the certificate"),
    LARGE_PACKETS_LOST("lower the MTU of this machine, or turn on MSS clamping in the router");

    private final String remedy;

    Cause(String remedy) {
      this.remedy = remedy;
    }
  }

  public String remedy() {
    return cause.remedy;
  }

  /**
   * Whether the fault would look like a server outage to an ordinary client, although its cause is
   * in the network: another machine answers, only the other IP version works, or large packets are
   * lost.
   */
  public boolean isHidden() {
    return cause == Cause.OTHER_MACHINE
        || cause == Cause.ONLY_OTHER_IP_VERSION
        || cause == Cause.LARGE_PACKETS_LOST;
  }

  /**
   * Whether the TCP connection was accepted, possibly by the right server, but no response came.
   */
  public boolean isUnanswered() {
    return cause == Cause.SILENT || cause == Cause.NOT_ADMITTED;
  }

  /** Returns a description of the fault and how to fix it. */
  @Override
  public String toString() {
    return finding + "; " + remedy();
  }

  public static NetworkPathFault otherMachine(String evidence) {
    return new NetworkPathFault(
        Cause.OTHER_MACHINE, "another machine or program answers there (%s)".formatted(evidence));
  }
}
