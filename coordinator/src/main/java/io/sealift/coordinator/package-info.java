/**
 * Starts the coordinator: reads its settings, and creates and connects its parts.
 *
 * <p>The coordinators replicate one state through a log, as in event sourcing with a single leader.
 * The owner of the {@code engine} decides, and writes the results to the journal in Kafka. Every
 * coordinator replays the journal into a view ({@code query}), and serves the {@code api} from it,
 * so any of them can take over.
 */
@NullMarked
package io.sealift.coordinator;

import org.jspecify.annotations.NullMarked;
