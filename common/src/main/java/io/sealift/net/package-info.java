/**
 * Network clients, and the limits that protect servers.
 *
 * <ul>
 *   <li>{@code dial}: opens connections, and diagnoses network paths
 *   <li>{@code http}: HTTP clients
 *   <li>{@code kafka}: topics, access rules and Kafka's clients
 *   <li>{@code server}: connection limits and timeouts
 * </ul>
 */
@NullMarked
package io.sealift.net;

import org.jspecify.annotations.NullMarked;
