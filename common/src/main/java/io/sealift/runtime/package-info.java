/**
 * What every Sealift process needs from its machine.
 *
 * <ul>
 *   <li>{@code config}: settings from a file and the environment
 *   <li>{@code file}: durable writes, temporary files and free space
 *   <li>{@code privilege}: safe work as root
 *   <li>{@code schedule}: background work, retries and backoff
 *   <li>{@code telemetry}: metrics, log format and traces
 * </ul>
 */
@NullMarked
package io.sealift.runtime;

import org.jspecify.annotations.NullMarked;
