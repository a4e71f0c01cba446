/**
 * Gets a source snapshot's data key and manifest from its region over HTTPS, and caches them. A
 * grant seals the key for one agent with HPKE. The package {@code server} decides which agent may
 * have it.
 */
@NullMarked
package io.sealift.agent.grant;

import org.jspecify.annotations.NullMarked;
