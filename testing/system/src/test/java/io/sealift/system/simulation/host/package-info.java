/** Hosts that run the real pass of {@code image follow} on a hypervisor in memory. */
@NullMarked
package io.sealift.system.simulation.host;

import org.jspecify.annotations.NullMarked;
