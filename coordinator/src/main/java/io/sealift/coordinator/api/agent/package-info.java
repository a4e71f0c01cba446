/** Calls to a region's agents: for keys, and for the console's uploads. */
@NullMarked
package io.sealift.coordinator.api.agent;

import org.jspecify.annotations.NullMarked;
