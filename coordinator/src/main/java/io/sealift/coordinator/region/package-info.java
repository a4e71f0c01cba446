/** Keeps Kafka's topics and access rules in line with the journal's regions. */
@NullMarked
package io.sealift.coordinator.region;

import org.jspecify.annotations.NullMarked;
