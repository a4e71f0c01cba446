/**
 * Calculates the progress of targets and tracks which agents are alive, from the agents' messages.
 * Only {@code ProgressFeed} does I/O. The APIs use the results. The engine decides without them, in
 * {@code job}.
 */
@NullMarked
package io.sealift.coordinator.progress;

import org.jspecify.annotations.NullMarked;
