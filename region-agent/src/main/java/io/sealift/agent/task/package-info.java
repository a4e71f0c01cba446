/**
 * One class for each kind of task, and the runner that chooses it. As in MapReduce, a task may have
 * several attempts, even at the same time, and the engine accepts the result of one. So each task
 * must be safe to repeat. This package knows neither Kafka nor HTTP.
 */
@NullMarked
package io.sealift.agent.task;

import org.jspecify.annotations.NullMarked;
