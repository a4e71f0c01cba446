/**
 * Opens connections, and diagnoses why a port cannot be reached.
 *
 * <p>A server has several routes: its addresses, each directly or through an HTTP proxy. The dialer
 * races them with Happy Eyeballs (RFC 8305). With TLS, a route wins only after its handshake,
 * because a private address may lead to another machine. Application protocols and the choice of
 * trusted certificates do not belong here.
 */
@NullMarked
package io.sealift.net.dial;

import org.jspecify.annotations.NullMarked;
