/**
 * The context that all decisions of a batch share: the batch's changes and events, the limits, the
 * time and the agents.
 */
@NullMarked
package io.sealift.coordinator.decision.batch;

import org.jspecify.annotations.NullMarked;
