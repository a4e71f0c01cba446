/**
 * The promises of a region's store, which keeps sealed snapshots. Does not look into their files,
 * and does not know where they are.
 */
@NullMarked
package io.sealift.agent.store;

import org.jspecify.annotations.NullMarked;
