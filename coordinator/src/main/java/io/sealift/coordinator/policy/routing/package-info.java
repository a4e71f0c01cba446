/**
 * Decides which region fetches from which, by hubs and by the results of link probes. Opens no
 * connection.
 */
@NullMarked
package io.sealift.coordinator.policy.routing;

import org.jspecify.annotations.NullMarked;
