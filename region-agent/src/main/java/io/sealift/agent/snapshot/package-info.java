/**
 * Snapshots with their data keys: reads and authenticates committed ones, and seals blocks into
 * unfinished ones. Does not use the network.
 */
@NullMarked
package io.sealift.agent.snapshot;

import org.jspecify.annotations.NullMarked;
