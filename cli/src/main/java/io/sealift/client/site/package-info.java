/**
 * Lets a host read images from its site without a coordinator or a correct clock.
 *
 * <p>The host caches the agents' addresses and public keys, much like SSH's {@code known_hosts},
 * and proves its access key by challenge and response. An agent is like an untrusted package
 * mirror: it passes on image descriptions that a coordinator has signed, and the host verifies
 * them.
 */
@NullMarked
package io.sealift.client.site;

import org.jspecify.annotations.NullMarked;
