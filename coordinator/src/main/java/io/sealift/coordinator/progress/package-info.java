/**
 * Calculates the progress of targets and tracks which agents are alive, from the agents' messages.
 * Only {@code ProgressReportConsumer} reads Kafka. The APIs use the results. The engine decides
 * without them.
 */
@NullMarked
package io.sealift.coordinator.progress;

import org.jspecify.annotations.NullMarked;
