package io.sealift.protocol.ticket;

/**
 * Thrown if a ticket is forged, has expired, is signed by an unknown key, or does not cover the
 * request.
 */
public final class TicketRefusedException extends Exception {
  /** Creates the exception with a one-line reason, which must not quote the ticket. */
  public TicketRefusedException(String reason) {
    super(reason);
  }
}
