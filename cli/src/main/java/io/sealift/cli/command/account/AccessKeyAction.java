package io.sealift.cli.command.account;

import io.sealift.api.ApiRoute;
import io.sealift.api.Empty;
import io.sealift.cli.argument.PathSteps;
import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.terminal.Printout;
import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import java.io.IOException;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Enables, disables or deletes an access key. */
@Command
public final class AccessKeyAction extends ClientCommand {
  private final ApiRoute<Empty, Empty> route;

  @Parameters(index = "0", paramLabel = "ACCOUNT", description = "The account's id.")
  private String accountId = "";

  @Parameters(index = "1", paramLabel = "KEY", description = "The access key's id.")
  private String accessKeyId = "";

  public AccessKeyAction(ApiRoute<Empty, Empty> route) {
    this.route = route;
  }

  @Override
  protected ExitCode run(ApiClient client, Printout printout)
      throws IOException, InterruptedException, CommandFailure {
    client.call(
        route.of(PathSteps.require("ACCOUNT", accountId), PathSteps.require("KEY", accessKeyId)));
    printout.result(Map.of("accessKeyId", accessKeyId));
    printout.line(accessKeyId);
    return ExitCode.DONE;
  }
}
