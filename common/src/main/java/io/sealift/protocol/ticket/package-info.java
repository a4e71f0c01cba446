/**
 * Signed, short-lived permissions for requests to agents, and the clocks for their expiry. Does not
 * transfer anything.
 *
 * <p>A ticket is a capability, similar to a JSON Web Token (RFC 7519). A coordinator signs it with
 * Ed25519, and an agent verifies it without calling the coordinator. Expiry is judged by the
 * signer's announced time, because an agent's clock may be wrong. Withdrawn rights act as a
 * revocation list.
 */
@NullMarked
package io.sealift.protocol.ticket;

import org.jspecify.annotations.NullMarked;
