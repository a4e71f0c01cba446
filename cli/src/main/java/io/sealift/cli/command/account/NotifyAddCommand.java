package io.sealift.cli.command.account;

import io.sealift.cli.command.ClientCommand;
import io.sealift.client.ApiClient;
import io.sealift.protocol.api.AccountApi;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code notify add}: registers a webhook for messages about problems and releases. */
@Command(description = "Send messages about problems and releases to a URL, as for Slack.")
public final class NotifyAddCommand extends ClientCommand {
  @Parameters(paramLabel = "URL", description = "It is stored encrypted, and never shown again.")
  private String url = "";

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException {
    var added = client.call(AccountApi.ADD_WEBHOOK, new AccountApi.NewWebhook(url));
    printout.result(added);
    printout.line(added.webhookId());
  }
}
