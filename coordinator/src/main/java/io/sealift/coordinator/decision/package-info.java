/**
 * Decides which changes follow from a command, a report or the passing of time. Each subpackage
 * decides one subject.
 *
 * <p>This package is the transition function of a replicated state machine: {@link EngineDecider}
 * takes the cluster state and one input, and adds records, tasks and events to a batch, which the
 * engine then commits. As in deterministic simulation testing, all effects stay outside: this code
 * does no I/O and reads no clock. Times and random ids come from the {@code DecisionContext}.
 */
@NullMarked
package io.sealift.coordinator.decision;

import org.jspecify.annotations.NullMarked;
