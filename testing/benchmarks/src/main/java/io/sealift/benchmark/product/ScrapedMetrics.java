package io.sealift.benchmark.product;

import io.sealift.client.ClientSettings;
import io.sealift.security.tls.TrustedAuthorities;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import javax.net.ssl.HttpsURLConnection;

/**
 * The metrics of a role at one moment.
 *
 * @param text in the text format of Prometheus
 */
public record ScrapedMetrics(String text) {

  /** Reads the page over HTTPS, and trusts the authorities of this login. */
  public static ScrapedMetrics read(URI address, ClientSettings login) throws IOException {
    HttpsURLConnection connection = (HttpsURLConnection) address.toURL().openConnection();
    connection.setSSLSocketFactory(
        TrustedAuthorities.context(login.authorities().orElseThrow()).getSocketFactory());
    // An agent's certificate names its region, and no address.
    connection.setHostnameVerifier((host, session) -> host.equals(address.getHost()));
    try (InputStream page = connection.getInputStream()) {
      return new ScrapedMetrics(new String(page.readAllBytes(), StandardCharsets.UTF_8));
    }
  }

  /** Adds up the series of a metric whose line contains the text {@code label}. */
  public double sum(String metric, String label) {
    return text.lines()
        .filter(line -> line.startsWith(metric + "{") || line.startsWith(metric + " "))
        .filter(line -> line.contains(label))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
        .sum();
  }
}
