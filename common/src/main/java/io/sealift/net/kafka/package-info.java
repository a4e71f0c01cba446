/**
 * Topics, their access rules, and the handling of Kafka's clients. Of all messages, it interprets
 * only the registrations of agents.
 */
@NullMarked
package io.sealift.net.kafka;

import org.jspecify.annotations.NullMarked;
