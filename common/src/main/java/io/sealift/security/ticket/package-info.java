/**
 * Signed, short-lived permissions for requests to agents, and the clocks for their expiry. Does not
 * transfer anything.
 */
@NullMarked
package io.sealift.security.ticket;

import org.jspecify.annotations.NullMarked;
