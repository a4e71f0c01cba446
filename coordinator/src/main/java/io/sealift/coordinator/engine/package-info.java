/**
 * Runs the engine: reads inputs from Kafka, appends decisions to the journal and publishes their
 * effects. The decisions themselves are made in the package {@code decision}.
 *
 * <p>The model is a replicated state machine with a single leader, as in Kafka's own KRaft
 * controller. The journal, a compacted topic, is the log. It holds the resulting entities, not the
 * inputs, and every coordinator follows it as a hot standby. A consumer group elects the leader,
 * called the <em>owner</em>. Kafka's transactional id fences earlier owners, and each record
 * carries its writer's <em>generation</em>, which Raft calls a term. One Kafka transaction (KIP-98)
 * commits a batch's records, events, directives and input offsets, as in the transactional outbox
 * pattern. Tasks are sent after the commit, at least once.
 *
 * <p>Start with {@link DecisionEngine} for the thread, and {@link EngineOwnerSession} for one
 * batch.
 */
@NullMarked
package io.sealift.coordinator.engine;

import org.jspecify.annotations.NullMarked;
