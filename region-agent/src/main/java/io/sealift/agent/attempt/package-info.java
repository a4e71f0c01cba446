/**
 * What a running attempt has beside its task: its context, its slot, its buffers and its metrics.
 */
@NullMarked
package io.sealift.agent.attempt;

import org.jspecify.annotations.NullMarked;
