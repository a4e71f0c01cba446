/**
 * The contract of a region's store, which keeps sealed snapshots. Data files are immutable, and
 * each attempt writes under a unique name. One atomically written manifest then commits the
 * snapshot by naming its files, as in Apache Iceberg. A sweep collects the unreferenced files. This
 * package treats the files as opaque, and is independent of the storage backend.
 */
@NullMarked
package io.sealift.agent.store;

import org.jspecify.annotations.NullMarked;
