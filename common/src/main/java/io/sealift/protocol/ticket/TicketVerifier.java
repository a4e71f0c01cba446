package io.sealift.protocol.ticket;

import io.sealift.model.AccessRight;
import io.sealift.protocol.message.DirectiveMessage;
import io.sealift.runtime.json.ForwardCompatibleJson;
import io.sealift.security.signature.Ed25519;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.PublicKey;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Accepts a ticket if its signer is known, it has not expired, and none of its rights was
 * withdrawn. The clock of the coordinator that signed the ticket decides whether it has expired,
 * because this machine's clock may be wrong by hours. The coordinator's announcements contain its
 * time. Safe for use by many threads.
 */
public final class TicketVerifier {
  private static final int MAX_TICKET_CHARACTERS = 8192;

  /**
   * The longest validity that is accepted. No coordinator signs a ticket that is valid for longer,
   * but an attacker might.
   */
  public static final Duration MAX_VALIDITY = Duration.ofHours(1);

  /**
   * The largest accepted difference between a coordinator's clock and this machine's. It prevents
   * overflows in time arithmetic, yet tolerates a clock that was reset to 1970.
   */
  private static final Duration MAX_CLOCK_OFFSET = Duration.ofDays(365 * 200);

  /** A signer's key, and how far its clock is ahead of this machine's clock. */
  private record TrustedKey(String keyId, PublicKey key, Duration clockOffset) {}

  private final Map<String, TrustedKey> keysByCoordinator = new ConcurrentHashMap<>();
  private final Set<AccessRight> withdrawnRights = ConcurrentHashMap.newKeySet();
  private final InstantSource clock;
  private volatile Runnable useListener = () -> {};

  /**
   * Creates a verifier that refuses all tickets until {@link #trust} is called.
   *
   * @param clock a monotonic clock, because each signer's time is kept as an offset from it
   */
  public TicketVerifier(InstantSource clock) {
    this.clock = clock;
  }

  /**
   * Trusts tickets of this key from now on. The coordinator's previous key is no longer trusted.
   *
   * @param age how long ago the key was announced
   * @throws IllegalArgumentException if the key is not valid, or the announced time is more than
   *     200 years from this machine's clock
   */
  public void trust(DirectiveMessage.TicketKey announcement, Duration age) {
    Duration clockOffset = Duration.between(clock.instant(), announcement.at()).plus(age);
    if (clockOffset.abs().compareTo(MAX_CLOCK_OFFSET) > 0) {
      throw new IllegalArgumentException("at: is more than 200 years from this machine's clock");
    }
    PublicKey key = Ed25519.decode(announcement.publicKey());
    keysByCoordinator.put(
        announcement.coordinatorId(), new TrustedKey(Ed25519.keyIdOf(key), key, clockOffset));
  }

  /**
   * Stops trusting the tickets of a coordinator, because it has stopped or its key was withdrawn.
   */
  public void removeCoordinator(String coordinatorId) {
    keysByCoordinator.remove(coordinatorId);
  }

  /** Sets a callback that runs whenever a transfer starts or continues with a valid ticket. */
  public void onUse(Runnable listener) {
    useListener = listener;
  }

  public void withdraw(AccessRight right) {
    withdrawnRights.add(right);
  }

  public void restore(AccessRight right) {
    withdrawnRights.remove(right);
  }

  /**
   * Whether the signing key id at the start of the ticket is that of a trusted coordinator. Does
   * not check the signature.
   */
  public boolean knowsSignerOf(String ticket) {
    return findSigner(ticket).isPresent();
  }

  private Optional<TrustedKey> findSigner(String ticket) {
    String keyId = ticket.split("\\.", 2)[0];
    return keysByCoordinator.values().stream().filter(key -> key.keyId().equals(keyId)).findFirst();
  }

  /**
   * Returns the current time of the ticket's signer. If the signer is unknown, returns this
   * machine's time.
   */
  public Instant signerTimeOf(String ticket) {
    return clock
        .instant()
        .plus(findSigner(ticket).map(TrustedKey::clockOffset).orElse(Duration.ZERO));
  }

  /**
   * Verifies a ticket and returns its content. The caller must still compare region, snapshot and
   * segment with the request.
   *
   * @throws TicketRefusedException if the ticket is malformed, was not signed by a trusted key, has
   *     expired, or needs a withdrawn right
   */
  public TransferTicket verify(String text) throws TicketRefusedException {
    if (text.length() > MAX_TICKET_CHARACTERS) {
      throw new TicketRefusedException("ticket is too long");
    }
    String[] parts = text.split("\\.", -1);
    if (parts.length != 3) {
      throw new TicketRefusedException("ticket is malformed");
    }
    TrustedKey trustedKey = requireSigner(text);
    byte[] signedBytes = (parts[0] + "." + parts[1]).getBytes(StandardCharsets.US_ASCII);
    if (!Ed25519.verifies(trustedKey.key(), signedBytes, decode(parts[2]))) {
      throw new TicketRefusedException("ticket's signature does not match");
    }
    TransferTicket ticket;
    try {
      ticket = ForwardCompatibleJson.read(decode(parts[1]), TransferTicket.class);
    } catch (IOException e) {
      throw new TicketRefusedException("ticket is malformed");
    }
    Instant now = clock.instant().plus(trustedKey.clockOffset());
    if (now.isAfter(ticket.expires())) {
      throw new TicketRefusedException("ticket has expired");
    }
    if (ticket.expires().isAfter(now.plus(MAX_VALIDITY))) {
      throw new TicketRefusedException("ticket is valid for longer than allowed");
    }
    requireNotWithdrawn(text, ticket);
    return ticket;
  }

  /**
   * Must be called repeatedly while a transfer runs with an accepted ticket. A transfer that
   * started in time may continue after the ticket has expired.
   *
   * @throws TicketRefusedException if the signer's key or one of the rights was withdrawn
   */
  public void requireNotWithdrawn(String text, TransferTicket ticket)
      throws TicketRefusedException {
    requireSigner(text);
    for (AccessRight right : ticket.rights()) {
      if (withdrawnRights.contains(right)) {
        throw new TicketRefusedException("ticket needs %s, which was withdrawn".formatted(right));
      }
    }
    useListener.run();
  }

  private TrustedKey requireSigner(String ticket) throws TicketRefusedException {
    return findSigner(ticket)
        .orElseThrow(() -> new TicketRefusedException("ticket is signed by an unknown key"));
  }

  private static byte[] decode(String text) throws TicketRefusedException {
    try {
      byte[] bytes = Base64.getUrlDecoder().decode(text);
      // The decoder ignores the unused bits of the last character, but a ticket must have only one
      // spelling.
      if (!Base64.getUrlEncoder().withoutPadding().encodeToString(bytes).equals(text)) {
        throw new TicketRefusedException("ticket is malformed");
      }
      return bytes;
    } catch (IllegalArgumentException e) {
      throw new TicketRefusedException("ticket is malformed");
    }
  }
}
