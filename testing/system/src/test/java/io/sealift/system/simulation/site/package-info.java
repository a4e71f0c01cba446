/** Real agents in the simulation, with a task queue and a Vault in memory. */
@NullMarked
package io.sealift.system.simulation.site;

import org.jspecify.annotations.NullMarked;
