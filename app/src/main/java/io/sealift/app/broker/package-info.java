/**
 * Runs a Kafka broker in this process, and connects to a broker as its operator.
 *
 * <p>The broker is a single KRaft node, both broker and controller. Clients authenticate by mutual
 * TLS, and ACLs limit each role. This package adds what an unattended broker on a public port
 * needs: rate limits per site, a restart after a full disk, and a clock that resists steps.
 */
@NullMarked
package io.sealift.app.broker;

import org.jspecify.annotations.NullMarked;
