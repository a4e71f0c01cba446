package io.sealift.coordinator.decision.batch;

import io.sealift.model.IdSource;
import io.sealift.security.signature.TextVerifier;
import java.time.Instant;

/**
 * Everything that a decision may read or change. It includes the time and the source of ids, so
 * that a simulation can repeat each decision. Confined to the engine's thread.
 *
 * @param verifier verifies signatures made by this cluster's coordinators
 * @param now the time of day, which users see. Waits and deadlines use {@link BatchChanges#time}
 */
public record DecisionContext(
    BatchChanges changes,
    EnginePolicy policy,
    AgentRoster roster,
    TaskLiveness liveness,
    IdSource ids,
    TextVerifier verifier,
    Instant now) {}
