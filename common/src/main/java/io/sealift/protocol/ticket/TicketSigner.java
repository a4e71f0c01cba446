package io.sealift.protocol.ticket;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.sealift.model.release.ProgramRelease;
import io.sealift.protocol.message.DirectiveMessage;
import io.sealift.protocol.message.JsonMessageCodec;
import io.sealift.security.signature.Ed25519;
import java.nio.charset.StandardCharsets;
import java.security.KeyPair;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Base64;
import java.util.Optional;

/**
 * Signs tickets with a key pair that exists only while the process runs. The text of a ticket is
 * {@code keyId.payload.signature}. Payload and signature are unpadded URL-safe base64, and the
 * signature covers {@code keyId.payload}. Safe for use by many threads.
 */
public final class TicketSigner {
  /**
   * The size of the cache of signed tickets: enough for the targets that 30 regions copy at once.
   * Each entry takes about 1 KiB.
   */
  private static final int MAX_CACHED_TICKETS = 32_768;

  private static final Base64.Encoder BASE64 = Base64.getUrlEncoder().withoutPadding();
  private final JsonMessageCodec<TransferTicket> codec = JsonMessageCodec.of(TransferTicket.class);
  private final String coordinatorId;
  private final String keyId;
  private final KeyPair keyPair;
  private final InstantSource clock;

  // Caches signed tickets, because signing is the slowest part of creating a task, and the tasks of
  // one snapshot contain the same tickets.
  private final Cache<TransferTicket, String> signedTickets =
      Caffeine.newBuilder().executor(Runnable::run).maximumSize(MAX_CACHED_TICKETS).build();

  /**
   * Creates a signer with a new key pair, which replaces this coordinator's previous one.
   *
   * @param clock decides when the signer's tickets expire
   */
  public TicketSigner(String coordinatorId, InstantSource clock) {
    this.coordinatorId = coordinatorId;
    this.keyPair = Ed25519.newKeyPair();
    this.keyId = Ed25519.keyIdOf(keyPair.getPublic());
    this.clock = clock;
    // Warm up: the first signature takes half a second, which must not delay a standby's takeover.
    var _ = Ed25519.sign(keyPair.getPrivate(), new byte[0]);
  }

  /**
   * Returns the message that tells agents this signer's public key and current time. Agents accept
   * its tickets only after receiving it. The caller must publish it regularly.
   */
  public DirectiveMessage.TicketKey announcement() {
    String key = Ed25519.encode(keyPair.getPublic());
    return new DirectiveMessage.TicketKey(
        coordinatorId,
        key,
        clock.instant(),
        Optional.empty(),
        Optional.empty(),
        ProgramRelease.CURRENT.version());
  }

  /** The current time, for the expiry of this signer's tickets. */
  public Instant now() {
    return clock.instant();
  }

  /** Returns the signed ticket as URL-safe text. The result is always the same for a ticket. */
  public String sign(TransferTicket ticket) {
    return signedTickets.get(ticket, this::signUncached);
  }

  private String signUncached(TransferTicket ticket) {
    String signedText = keyId + "." + BASE64.encodeToString(codec.encode(ticket));
    byte[] signature =
        Ed25519.sign(keyPair.getPrivate(), signedText.getBytes(StandardCharsets.US_ASCII));
    return signedText + "." + BASE64.encodeToString(signature);
  }
}
