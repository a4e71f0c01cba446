/**
 * The cluster state, which joins the entities with their indexes, and the views that need both. The
 * code here makes no decisions, reads no clock and does no I/O.
 */
@NullMarked
package io.sealift.coordinator.state.cluster;

import org.jspecify.annotations.NullMarked;
