/**
 * Calls to a region's agents: for keys, for files in the exchange directory, and for the console's
 * uploads.
 */
@NullMarked
package io.sealift.coordinator.api.agent;

import org.jspecify.annotations.NullMarked;
