/**
 * An operator's work in a simulated cluster: joining, replacing and restoring machines, and the
 * invariants of a recovery. The workload decides when this work happens.
 */
@NullMarked
package io.sealift.system.simulation.recovery;

import org.jspecify.annotations.NullMarked;
