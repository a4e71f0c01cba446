package io.sealift.agent.transfer;

import io.sealift.model.AgentId;
import io.sealift.model.IdFormat;
import io.sealift.model.QualifiedAgentId;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.protocol.message.AgentRegistry;
import io.sealift.protocol.ticket.TicketRefusedException;
import io.sealift.protocol.ticket.TicketVerifier;
import io.sealift.security.signature.Ed25519;
import java.time.InstantSource;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds out which registered agent made a call. Safe for use by many threads.
 *
 * @param clock the monotonic clock that the {@link AgentRegistry} uses
 */
public record AgentAuthenticator(
    AgentRegistry agents, TicketVerifier tickets, InstantSource clock) {
  // How far in the future a signature's expiry may be. Signatures last a minute; the rest allows
  // for agents that learn the coordinators' time late.
  private static final long MAX_VALID_SECONDS = 300;
  private static final Pattern SIGNATURE_PATTERN =
      Pattern.compile("(" + IdFormat.NAME + ")\\.(\\d{1,12})\\.([A-Za-z0-9_-]{1,128})");

  /**
   * Returns the registration of the agent that signed the call.
   *
   * @throws TicketRefusedException if the signature is missing, expired or wrong, or its agent is
   *     not registered in this region
   */
  public AgentRegistered authenticate(String header, SignedRequestFields fields, RegionId region)
      throws TicketRefusedException {
    Matcher matcher = SIGNATURE_PATTERN.matcher(header);
    if (!matcher.matches()) {
      throw new TicketRefusedException("agent signature is missing or malformed");
    }
    QualifiedAgentId caller = new QualifiedAgentId(region, new AgentId(matcher.group(1)));
    long expires = Long.parseLong(matcher.group(2));
    long now = tickets.signerTimeOf(fields.ticket()).getEpochSecond();
    if (expires < now || expires > now + MAX_VALID_SECONDS) {
      throw new TicketRefusedException("agent signature has expired");
    }
    AgentRegistered agent = requireRegistered(caller);
    byte[] signedBytes = fields.signingInput(caller.agentId(), expires);
    if (!isSignedBy(agent, signedBytes, matcher.group(3))) {
      throw new TicketRefusedException("agent signature does not match");
    }
    return agent;
  }

  /**
   * Returns the registration of an agent that was last seen within the maximum lifetime of a
   * ticket. So the key of an agent that stopped without deregistering is not accepted forever.
   */
  private AgentRegistered requireRegistered(QualifiedAgentId caller) throws TicketRefusedException {
    AgentRegistry.LastRegistration registration =
        agents
            .find(caller)
            .orElseThrow(() ->
                new TicketRefusedException(
                    "agent %s is not registered in region %s"
                        .formatted(caller.agentId(), caller.region())));
    if (!registration.isWithin(TicketVerifier.MAX_VALIDITY, clock.instant())) {
      throw new TicketRefusedException(
          "agent %s of region %s has not been heard for over %d minutes"
              .formatted(
                  caller.agentId(), caller.region(), TicketVerifier.MAX_VALIDITY.toMinutes()));
    }
    return registration.agent();
  }

  /** Whether the agent signed this text. False if its key or the signature is malformed. */
  static boolean isSignedBy(AgentRegistered agent, byte[] text, String signature) {
    try {
      return Ed25519.verifies(
          Ed25519.decode(agent.signingPublicKey()), text, Base64.getUrlDecoder().decode(signature));
    } catch (IllegalArgumentException e) {
      return false;
    }
  }
}
