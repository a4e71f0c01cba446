package io.sealift.model.release;

import java.util.Optional;

/**
 * Decides which programs work together: only those whose protocols are equal. A protocol has the
 * number of the release in which it last changed.
 *
 * @param number as a program has claimed it, so it must never grant anything
 */
public record ProtocolVersion(ReleaseNumber number) {
  /** The protocol between coordinators, agents and the command line. */
  public static final ProtocolVersion CURRENT = of("0.4.0");

  /**
   * The protocol between a host and its site's agent: the hosts' API and read sessions. A change
   * pauses the VMs on linked disks, because an upgrade does not restart {@code sealift-serve}.
   */
  public static final ProtocolVersion OF_HOSTS = of("0.1.0");

  /** The protocol with its site of a host that names none. */
  public static final ProtocolVersion FIRST_OF_HOSTS = of("0.1.0");

  /** Stands for all other programs that name no protocol. */
  public static final ProtocolVersion UNNAMED = of("0.3.0");

  private static ProtocolVersion of(String number) {
    return new ProtocolVersion(new ReleaseNumber(number));
  }

  /** Parses a protocol's number. Empty if the text has another form. */
  public static Optional<ProtocolVersion> parse(String text) {
    return ReleaseNumber.parse(text).map(ProtocolVersion::new);
  }

  /** Returns the mismatch between this program's protocol and that of a peer, if they differ. */
  public Optional<Mismatch> mismatchWith(ProtocolVersion peer, Optional<ReleaseNumber> release) {
    return equals(peer)
        ? Optional.empty()
        : Optional.of(new Mismatch(peer, release, peer.number.isNewerThan(number)));
  }

  @Override
  public String toString() {
    return number.text();
  }

  /**
   * A peer with another protocol than this program.
   *
   * @param release the peer's release, if it is known
   */
  public record Mismatch(
      ProtocolVersion protocol, Optional<ReleaseNumber> release, boolean isPeerNewer) {
    public Mismatch withRelease(Optional<ReleaseNumber> peerRelease) {
      return new Mismatch(protocol, peerRelease, isPeerNewer);
    }

    /** Says which of the two sides must install which release. The arguments are their names. */
    public String advice(String self, String peer) {
      ReleaseNumber own = ProgramRelease.CURRENT.version();
      String text = "%s has %s, which does not work with %s; upgrade it to Sealift %s";
      return isPeerNewer
          ? text.formatted(self, "Sealift " + own, peer, release.orElse(protocol.number))
          : text.formatted(
              peer, release.map("Sealift %s"::formatted).orElse("an older Sealift"), self, own);
    }
  }
}
