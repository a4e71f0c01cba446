/**
 * HTTP clients: {@code BlockConnection} for agents' block ports, and {@code HttpCall}, an adapter
 * for OkHttp, for all other requests. Both get their connections from the dialer.
 */
@NullMarked
package io.sealift.net.http;

import org.jspecify.annotations.NullMarked;
