package io.sealift.net.tunnel;

import io.sealift.net.dial.HttpProxy;
import java.util.Optional;

/**
 * How a tunnel has reached the head office.
 *
 * @param localAddress this machine's IP address on that path
 * @param endsTlsEarly whether a proxy has ended the outer TLS
 */
public record TunnelPath(String localAddress, Optional<HttpProxy> proxy, boolean endsTlsEarly) {}
