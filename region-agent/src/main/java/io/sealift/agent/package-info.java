/**
 * A region agent is a worker that the coordinator controls through Kafka, much as a control plane
 * controls a kubelet. It runs tasks, owns its region's store and keys, and exchanges blocks
 * directly with other agents and hosts. Hosts can still read when Kafka is unreachable.
 *
 * <p>This package only starts the agent and connects its parts. Everything that can be tested alone
 * belongs in another package.
 */
@NullMarked
package io.sealift.agent;

import org.jspecify.annotations.NullMarked;
