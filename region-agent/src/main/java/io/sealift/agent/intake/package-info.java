/**
 * The agent's connection to Kafka: receives tasks, directives and registrations, and sends reports.
 * A region's agents are competing consumers of a work queue, which is a Kafka share group
 * (KIP-932). A task may be delivered more than once. This package does not know how to work on a
 * task.
 */
@NullMarked
package io.sealift.agent.intake;

import org.jspecify.annotations.NullMarked;
