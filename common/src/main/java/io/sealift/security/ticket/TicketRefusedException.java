package io.sealift.security.ticket;

import io.sealift.model.release.NewerReleaseException;

/** A ticket that is refused: forged, expired, signed by an unknown key, or for something else. */
public final class TicketRefusedException extends Exception {
  /** Takes a one-line reason, which must not quote the ticket. */
  public TicketRefusedException(String reason) {
    super(reason);
  }

  /** Refuses a correctly signed ticket that needs a newer release. */
  TicketRefusedException(NewerReleaseException newer) {
    super("ticket " + newer.getMessage(), newer);
  }
}
