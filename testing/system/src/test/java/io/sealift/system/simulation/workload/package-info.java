/**
 * Mixes features and faults by a seed, and checks the invariants. Fixed scenarios do not belong
 * here.
 */
@NullMarked
package io.sealift.system.simulation.workload;

import org.jspecify.annotations.NullMarked;
