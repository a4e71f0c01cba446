/**
 * Topics, their access rules (ACLs), and the handling of Kafka's clients.
 *
 * <p>Kafka is the cluster's only shared infrastructure, and carries small messages but no blocks.
 * Compacted topics hold state, which a reader rebuilds by reading them from the start. A region's
 * task topic is a work queue, which its agents read as a share group (KIP-932). Only a region's
 * agents may write its reports, so a record's topic proves its origin. Of all messages, this
 * package interprets only the registrations of agents.
 */
@NullMarked
package io.sealift.net.kafka;

import org.jspecify.annotations.NullMarked;
