package io.sealift.cli.command.image;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.cli.command.JobWatcher;
import io.sealift.client.ApiClient;
import java.io.IOException;
import java.net.URI;
import java.util.Map;
import java.util.function.Consumer;

/** The cluster and the account of an import or an export, so that the user notices a wrong one. */
record UsedCluster(URI endpoint, String accountId) {
  /** Asks the coordinator for the account, and notes one line. */
  static UsedCluster announce(ApiClient client, String source, Consumer<String> notes)
      throws IOException, InterruptedException {
    String account =
        client
            .withTimeout(JobWatcher.TIMEOUT)
            .get("/v1/sessions/current", Map.of())
            .path("accountId")
            .asText();
    notes.accept("Cluster %s (%s), account %s".formatted(client.endpoint(), source, account));
    return new UsedCluster(client.endpoint(), account);
  }

  ObjectNode addTo(ObjectNode result) {
    return result.put("endpoint", endpoint.toString()).put("accountId", accountId);
  }
}
