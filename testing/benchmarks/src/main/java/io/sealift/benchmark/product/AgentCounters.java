package io.sealift.benchmark.product;

import io.sealift.app.trial.TrialCluster;
import io.sealift.model.AgentId;
import io.sealift.security.tls.TrustedAuthorities;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import javax.net.ssl.HttpsURLConnection;

/**
 * The metrics of an agent at one moment.
 *
 * @param page in the text format of Prometheus
 */
record AgentCounters(String page) {
  static AgentCounters read(TrialCluster cluster, AgentId agent) throws IOException {
    URI address = URI.create(cluster.metrics(agent));
    HttpsURLConnection connection = (HttpsURLConnection) address.toURL().openConnection();
    connection.setSSLSocketFactory(
        TrustedAuthorities.context(cluster.login().authorities().orElseThrow()).getSocketFactory());
    // An agent's certificate names its region, and no address.
    connection.setHostnameVerifier((host, session) -> host.equals(address.getHost()));
    try (InputStream page = connection.getInputStream()) {
      return new AgentCounters(new String(page.readAllBytes(), StandardCharsets.UTF_8));
    }
  }

  /** The bytes that the agent has sent to users and servers. */
  double downloadedBytes() {
    return sum("sealift_bytes_total", "path=\"downloaded\"");
  }

  /** The requests for blocks that the agent has got from servers. */
  double readRequests() {
    return sum("sealift_agent_read_requests_total", "");
  }

  /** The calls to the key service for a data key. */
  double unwraps() {
    return sum("sealift_kms_calls_seconds_count", "operation=\"unwrap\"");
  }

  private double sum(String metric, String label) {
    return page.lines()
        .filter(line -> line.startsWith(metric + "{") && line.contains(label))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
        .sum();
  }
}
