/**
 * The topics and access rules that regions and producers have in Kafka. The engine decides who
 * exists.
 */
@NullMarked
package io.sealift.coordinator.access;

import org.jspecify.annotations.NullMarked;
