/**
 * The messages that roles exchange over Kafka and the agents' ports, and their JSON codec. Does not
 * use Kafka's clients.
 *
 * <p>Each topic carries one sealed family of records. The engine sends <em>tasks</em>, which one
 * agent of a region takes, and <em>directives</em>, which all agents follow. Agents send
 * <em>reports</em> and registrations. Delivery is at least once, so reports carry totals, and
 * repeating one does no harm. A record's JSON field {@code type} is derived from its class name, so
 * renaming the record changes the protocol.
 */
@NullMarked
package io.sealift.protocol.message;

import org.jspecify.annotations.NullMarked;
