package io.sealift.runtime.config;

import java.util.List;

/**
 * Refuses to serve a port without TLS where other machines can reach it, unless the operator allows
 * it.
 *
 * @param host setting for the address to listen on
 * @param certificate setting that enables TLS
 * @param clearText setting that allows the port to be served without TLS
 */
public record ExposedPortCheck(
    ConfigKey<String> host, ConfigKey<?> certificate, ConfigKey<Boolean> clearText)
    implements ConfigCheck {
  @Override
  public List<String> problems(ConfigValues values) {
    if (values.find(host).isEmpty()
        || Loopback.isLoopback(values.get(host))
        || values.find(certificate).isPresent()
        || values.find(clearText).orElse(false)) {
      return List.of();
    }
    return List.of(
        "%s: other machines can reach %s, so this port needs TLS: set %s, or %s = true"
            .formatted(host.name(), values.get(host), certificate.name(), clearText.name()));
  }
}
