package io.sealift.cli.command.image;

import io.sealift.client.ApiClient;
import io.sealift.model.AccountId;
import io.sealift.protocol.api.AccountApi;
import java.io.IOException;
import java.net.URI;
import java.util.function.Consumer;

/**
 * The cluster and the account that an import or export uses. They are printed, so that the user
 * notices a wrong login.
 */
record ClusterAndAccount(URI endpoint, AccountId accountId) {
  /**
   * Fetches the caller's account, and prints it with the cluster's address.
   *
   * @param source where the cluster's address was configured, such as {@code context berlin}
   */
  static ClusterAndAccount announce(ApiClient client, String source, Consumer<String> messages)
      throws IOException, InterruptedException {
    AccountId account =
        client.withTimeout(ApiClient.JOB_TIMEOUT).call(AccountApi.GET_SESSION).accountId();
    ClusterAndAccount cluster = new ClusterAndAccount(client.endpoint(), account);
    messages.accept(cluster.line(source));
    return cluster;
  }

  String line(String source) {
    return "Cluster %s (%s), account %s".formatted(endpoint, source, accountId);
  }
}
