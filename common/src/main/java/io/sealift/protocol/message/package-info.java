/**
 * The messages that roles exchange over Kafka and the agents' ports, and their JSON codec. Each
 * topic has one sealed family. Does not use Kafka's clients.
 */
@NullMarked
package io.sealift.protocol.message;

import org.jspecify.annotations.NullMarked;
