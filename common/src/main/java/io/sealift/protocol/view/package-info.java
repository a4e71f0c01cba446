/**
 * A site's view of the cluster: all that its agents need to serve its hosts without a coordinator.
 * Also the API between hosts and agents. Sends and stores nothing.
 *
 * <p>A view is a materialized view of the journal, which is replicated to one region through a
 * compacted topic. It is split into pages, and a head record commits one consistent set of them.
 * Coordinators sign each image entry, so an agent can withhold an entry from its hosts, but cannot
 * forge one.
 */
@NullMarked
package io.sealift.protocol.view;

import org.jspecify.annotations.NullMarked;
