/**
 * A site's view of the cluster: all that its agents need to serve its hosts without a coordinator.
 * Also what hosts and agents say to each other. Sends and stores nothing.
 */
@NullMarked
package io.sealift.protocol.view;

import org.jspecify.annotations.NullMarked;
