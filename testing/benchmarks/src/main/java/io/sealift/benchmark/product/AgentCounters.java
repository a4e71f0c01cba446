package io.sealift.benchmark.product;

import io.sealift.app.trial.TrialCluster;
import io.sealift.model.AgentId;
import java.io.IOException;
import java.net.URI;

/** The metrics of an agent at one moment. */
record AgentCounters(ScrapedMetrics page) {

  static AgentCounters read(TrialCluster cluster, AgentId agent) throws IOException {
    return new AgentCounters(
        ScrapedMetrics.read(URI.create(cluster.metricsUrl(agent)), cluster.login()));
  }

  /** The bytes that the agent has sent to users and servers. */
  double downloadedBytes() {
    return page.sum("sealift_bytes_total", "path=\"downloaded\"");
  }

  /** The requests for blocks that the agent has got from servers. */
  double readRequests() {
    return page.sum("sealift_agent_read_requests_total", "");
  }

  /** The calls to the key service for a data key. */
  double unwraps() {
    return page.sum("sealift_kms_calls_seconds_count", "operation=\"unwrap\"");
  }
}
