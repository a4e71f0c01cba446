/**
 * The client's side of the head office's single port: each TCP connection travels in its own
 * WebSocket.
 *
 * <p>The server sends a challenge, the caller answers with a signed {@link
 * io.sealift.net.tunnel.TunnelRequest}, and the server with a {@link
 * io.sealift.net.tunnel.TunnelAnswer}. Binary messages follow. A proxy may end the outer TLS, so
 * the protocols inside keep their own encryption and authentication.
 */
@NullMarked
package io.sealift.net.tunnel;

import org.jspecify.annotations.NullMarked;
