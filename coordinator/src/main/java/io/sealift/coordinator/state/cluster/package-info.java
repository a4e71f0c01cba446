/**
 * The cluster state (the entities and their indexes), and the queries on it. The code here makes no
 * decisions, reads no clock and does no I/O.
 */
@NullMarked
package io.sealift.coordinator.state.cluster;

import org.jspecify.annotations.NullMarked;
