package io.sealift.cli.command.account;

import io.sealift.cli.argument.UrlPathIdValidator;
import io.sealift.cli.command.ClientCommand;
import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.protocol.api.ApiRoute;
import io.sealift.protocol.api.Empty;
import java.io.IOException;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * {@code notify test} and {@code notify remove}: send a test message to a webhook, or remove the
 * webhook.
 */
@Command
public final class NotifyTestOrRemoveCommand extends ClientCommand {
  private final ApiRoute<Empty, Empty> route;
  private final UnaryOperator<String> successMessage;

  @Parameters(paramLabel = "ID", description = "The id from notify list.")
  private String id = "";

  public NotifyTestOrRemoveCommand(
      ApiRoute<Empty, Empty> route, UnaryOperator<String> successMessage) {
    this.route = route;
    this.successMessage = successMessage;
  }

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    commandOutput.result(client.call(route.of(UrlPathIdValidator.require("ID", id))));
    commandOutput.line(successMessage.apply(id));
  }
}
