/**
 * The entities in the journal. The package {@code index} derives indexes from them, and {@code
 * cluster} joins both into the cluster state. An entity knows neither package. The code here makes
 * no decisions, reads no clock and does no I/O.
 */
@NullMarked
package io.sealift.coordinator.state;

import org.jspecify.annotations.NullMarked;
