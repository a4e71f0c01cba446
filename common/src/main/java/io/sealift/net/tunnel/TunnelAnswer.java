package io.sealift.net.tunnel;

import java.util.Optional;

/**
 * The server's answer to a {@link TunnelRequest}.
 *
 * @param problem empty if the tunnel is open
 * @param denied whether the caller's credentials are the problem
 */
public record TunnelAnswer(Optional<String> problem, boolean denied) {}
