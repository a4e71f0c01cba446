/**
 * The topics and access rules that regions and producers have in Kafka. The engine decides which
 * regions and producers exist; this package makes Kafka match.
 */
@NullMarked
package io.sealift.coordinator.access;

import org.jspecify.annotations.NullMarked;
