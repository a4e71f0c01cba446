/** The state of the cluster as gauges for Prometheus. */
@NullMarked
package io.sealift.coordinator.gauge;

import org.jspecify.annotations.NullMarked;
