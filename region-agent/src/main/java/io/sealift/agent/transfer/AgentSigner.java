package io.sealift.agent.transfer;

import io.sealift.model.AgentId;
import io.sealift.protocol.ticket.TicketVerifier;
import io.sealift.security.signature.Ed25519;
import java.security.KeyPair;
import java.util.Base64;

/**
 * Signs an agent's calls with a key pair that exists only while its process runs. A signature is
 * valid for a minute. Signer and verifier measure this time by the clock of the coordinator that
 * issued the ticket. Safe for use by many threads.
 */
public final class AgentSigner {
  private static final long VALID_SECONDS = 60;
  private final AgentId agentId;
  private final TicketVerifier tickets;
  private final KeyPair keyPair = Ed25519.newKeyPair();

  public AgentSigner(AgentId agentId, TicketVerifier tickets) {
    this.agentId = agentId;
    this.tickets = tickets;
  }

  /** The public key, which the agent registers so that others can verify its signatures. */
  public String publicKey() {
    return Ed25519.encode(keyPair.getPublic());
  }

  /** Returns the value of the {@link SignedRequestFields#HEADER} header for one call. */
  public String header(SignedRequestFields fields) {
    long expires = tickets.signerTimeOf(fields.ticket()).getEpochSecond() + VALID_SECONDS;
    return "%s.%d.%s".formatted(agentId, expires, sign(fields.signingInput(agentId, expires)));
  }

  String sign(byte[] text) {
    return Base64.getUrlEncoder()
        .withoutPadding()
        .encodeToString(Ed25519.sign(keyPair.getPrivate(), text));
  }
}
