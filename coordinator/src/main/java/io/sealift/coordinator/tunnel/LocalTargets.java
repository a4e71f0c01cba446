package io.sealift.coordinator.tunnel;

import io.sealift.model.QualifiedAgentId;
import io.sealift.protocol.message.Endpoint;
import java.util.Optional;

/**
 * The ports of this machine to which tunnels may lead. They come from its settings, and never from
 * a request or a registration.
 *
 * @param kafkaPort the broker's port on 127.0.0.1, if the cluster uses this machine's broker
 */
public record LocalTargets(Optional<Integer> kafkaPort, Optional<Agent> agent) {
  public static final LocalTargets NONE = new LocalTargets(Optional.empty(), Optional.empty());

  /** The head office's agent, with the addresses that it binds. */
  public record Agent(QualifiedAgentId id, Endpoint control, Endpoint block) {}
}
