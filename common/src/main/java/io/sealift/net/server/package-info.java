/**
 * Admission control for servers: limits connections and TLS handshakes, shares capacity fairly
 * among clients, and closes slow connections (Slowloris). It is the only package of this module
 * that uses Vert.x.
 */
@NullMarked
package io.sealift.net.server;

import org.jspecify.annotations.NullMarked;
