package io.sealift.cli.command;

import io.sealift.cli.terminal.CommandOutput;
import io.sealift.client.ApiClient;
import io.sealift.protocol.api.ApiRoute;
import io.sealift.protocol.api.ConsequenceList;
import java.io.IOException;
import picocli.CommandLine.Option;

/**
 * The option {@code --dry-run} of a command whose request can change what hosts boot, or a right.
 */
public final class DryRunOption {
  @Option(names = "--dry-run", description = "Only list the consequences, and change nothing.")
  private boolean isSet;

  public boolean isSet() {
    return isSet;
  }

  /**
   * With the option, prints the consequences of the request as the command's result.
   *
   * @return true if the command must end without sending the request
   */
  public <Q> boolean preview(
      ApiClient client, CommandOutput output, ApiRoute<Q, ?> route, Q request)
      throws IOException, InterruptedException {
    if (isSet) {
      ConsequenceList list = client.dryRun(route, request);
      output.addConsequences(list.consequences());
      output.result(list);
      output.endDryRun();
    }
    return isSet;
  }
}
