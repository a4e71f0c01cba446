/**
 * Watches an agent's store, key ring and machine in the background, and runs its maintenance.
 * Sending the results belongs in {@code diagnosis} and {@code intake}.
 */
@NullMarked
package io.sealift.agent.monitor;

import org.jspecify.annotations.NullMarked;
