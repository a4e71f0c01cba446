/**
 * One class for each kind of task, and the runner that chooses it. Knows neither Kafka nor HTTP.
 */
@NullMarked
package io.sealift.agent.task;

import org.jspecify.annotations.NullMarked;
