package io.sealift.cli.command.version;

import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.protocol.api.VersionApi;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code image withdraw}: withdraws versions one after the other, and stops at a refusal. */
@Command(description = "Withdraw versions. Only their numbers still reach them.")
public final class VersionWithdrawCommand extends VersionStateCommand {
  @Parameters(index = "1..*", paramLabel = "VERSION", description = "More versions.")
  private List<String> extraVersions = new ArrayList<>();

  public VersionWithdrawCommand() {
    super(VersionApi.WITHDRAW_VERSION, "withdrawn");
  }

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    if (commandOutput.asJson() && !extraVersions.isEmpty()) {
      throw CommandFailure.usage("with --json, withdraw one version at a time");
    }
    super.run(client);
    for (String version : extraVersions) {
      change(client, version);
    }
  }
}
