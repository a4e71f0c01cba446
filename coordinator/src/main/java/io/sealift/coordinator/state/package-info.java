/**
 * The entities in the journal. The package {@code index} derives indexes from them, and {@code
 * cluster} joins both into the cluster state. An entity knows neither package.
 *
 * <p>The journal is a compacted changelog, and {@code ClusterState} is its materialized view, like
 * a table in Kafka Streams. Each record holds one whole, immutable {@link Entity} under its key.
 * The last record of a key wins, and a tombstone deletes it. Every coordinator replays the same
 * records, and so gets the same state. The secondary indexes in {@code index} are derived during
 * the replay. An entity's class name is its type in the journal's JSON, unless it has a {@code
 * JsonTypeName}. The code here makes no decisions, reads no clock and does no I/O.
 */
@NullMarked
package io.sealift.coordinator.state;

import org.jspecify.annotations.NullMarked;
