/** The resources of a running attempt: its context, slot, buffers, connections and metrics. */
@NullMarked
package io.sealift.agent.attempt;

import org.jspecify.annotations.NullMarked;
