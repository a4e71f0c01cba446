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
  private static final Path PACKAGE_CONFIG_DIRECTORY = Path.of("/etc/sealift");

  private LocalRegionFinder() {}

  /**
   * Picks the local region: the only element of {@code usableRegions} if there is just one,
   * otherwise the region of the agent on this machine.
   */
  public static Optional<String> among(List<String> usableRegions, ApiClient client) {
    if (usableRegions.size() == 1) {
      return Optional.of(usableRegions.get(0));
    }
    try {
      List<X509Certificate> trustedCertificates = client.settings().trustedCertificates();
      return ofAgent(PACKAGE_CONFIG_DIRECTORY, trustedCertificates).filter(usableRegions::contains);
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /**
   * Returns the region of this machine's agent, if the agent trusts the same CA as the login.
   * Another cluster may use the same region name.
   */
  static Optional<String> ofAgent(Path configDirectory, List<X509Certificate> trustedCertificates) {
    Path authorities = configDirectory.resolve("tls/agent/ca.pem");
    try (Reader reader =
        Files.newBufferedReader(configDirectory.resolve("region-agent.properties"))) {
      Properties properties = new Properties();
      properties.load(reader);
      return Files.isRegularFile(authorities)
              && !Collections.disjoint(Pem.certificates(authorities), trustedCertificates)
          ? Optional.ofNullable(properties.getProperty("agent.region")).map(String::strip)
          : Optional.empty();
    } catch (IOException | IllegalArgumentException e) {
      // The machine has no agent, or this user cannot read its settings.
      return Optional.empty();
    }
  }
}
