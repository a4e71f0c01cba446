package io.sealift.cli.command.account;

import io.sealift.cli.command.ClientCommand;
import io.sealift.client.ApiClient;
import io.sealift.protocol.api.AccountApi;
import io.sealift.protocol.api.WebhookFormat;
import java.io.IOException;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code notify add}: registers a webhook for messages about problems and releases. */
@Command(description = "Send messages about problems and releases to a chat's URL.")
public final class NotifyAddCommand extends ClientCommand {
  @Parameters(
      paramLabel = "URL",
      description = "May contain USER:PASSWORD@. It is stored encrypted, and never shown again.")
  private String url = "";

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      description =
          "One of slack, teams, discord, google, telegram, ntfy, gotify, dingtalk, wecom, feishu"
              + " or json. Default: chosen by the URL.")
  private Optional<WebhookFormat> format = Optional.empty();

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException {
    var webhook = client.call(AccountApi.ADD_WEBHOOK, new AccountApi.NewWebhook(url, format));
    commandOutput.result(webhook);
    commandOutput.line(webhook.webhookId());
    if (format.isEmpty()
        && webhook
            .format()
            .filter(detectedFormat -> detectedFormat == WebhookFormat.JSON)
            .isPresent()) {
      printNote("this URL gets JSON that Mattermost and Slack read; other chats may need --format");
    }
  }
}
