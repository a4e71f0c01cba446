/**
 * The data that Sealift's processes exchange, and its JSON form.
 *
 * <ul>
 *   <li>{@code api}: the REST API between clients and coordinators
 *   <li>{@code message}: the messages on Kafka and at the agents' ports
 *   <li>{@code view}: the state that a site keeps to work alone, and its API for hosts
 * </ul>
 */
@NullMarked
package io.sealift.protocol;

import org.jspecify.annotations.NullMarked;
