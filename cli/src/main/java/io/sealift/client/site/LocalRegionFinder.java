package io.sealift.client.site;

import io.sealift.client.ApiClient;
import io.sealift.security.tls.Pem;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Properties;

/** Determines which region this machine belongs to, without contacting a coordinator. */
public final class LocalRegionFinder {
  private static final Path PACKAGE_SETTINGS = Path.of("/etc/sealift");

  private LocalRegionFinder() {}

  /**
   * Picks the local region: the only element of {@code usable} if there is just one, otherwise the
   * region of the agent on this machine.
   */
  public static Optional<String> among(List<String> usable, ApiClient client) {
    if (usable.size() == 1) {
      return Optional.of(usable.get(0));
    }
    try {
      List<X509Certificate> trusted = client.settings().trusted();
      return ofAgent(PACKAGE_SETTINGS, trusted).filter(usable::contains);
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /**
   * Returns the region of this machine's agent, if the agent trusts the same CA as the login.
   * Another cluster may use the same region name.
   */
  static Optional<String> ofAgent(Path settings, List<X509Certificate> trusted) {
    Path authorities = settings.resolve("tls/agent/ca.pem");
    try (Reader text = Files.newBufferedReader(settings.resolve("region-agent.properties"))) {
      Properties agent = new Properties();
      agent.load(text);
      return Files.isRegularFile(authorities)
              && !Collections.disjoint(Pem.certificates(authorities), trusted)
          ? Optional.ofNullable(agent.getProperty("agent.region")).map(String::strip)
          : Optional.empty();
    } catch (IOException | IllegalArgumentException e) {
      // The machine has no agent, or this user cannot read its settings.
      return Optional.empty();
    }
  }
}
