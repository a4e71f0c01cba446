package io.sealift.cli.command.version;

import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.command.DryRunOption;
import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.protocol.api.VersionApi;
import io.sealift.protocol.api.VersionApi.ShareChange;
import io.sealift.protocol.api.VersionApi.ShareDrop;
import io.sealift.protocol.api.VersionApi.SharesChanged;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code image unshare}: the owner withdraws a share, or its receiver drops it. */
@Command(
    name = "unshare",
    description = {
      "Stop sharing an image, or drop one that is shared with you.",
      "Running exports and copies of these accounts end. Finished ones stay.",
      "To drop a share, give OWNER/NAME and no account."
    })
public final class ImageUnshareCommand extends ClientCommand {
  @Mixin private ShareArguments share = new ShareArguments();

  @Mixin private DryRunOption dryRun = new DryRunOption();

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    if (share.accounts().isEmpty()) {
      String image = share.reference(client);
      if (dryRun.preview(client, commandOutput, VersionApi.DROP_SHARE, new ShareDrop(image))) {
        return;
      }

      commandOutput.result(
          client.call(VersionApi.DROP_SHARE, new ShareDrop(image)), warnOfLaggingSites());
      commandOutput.line(image + " is no longer shared with you");
    } else {
      ShareChange change =
          new ShareChange(share.reference(client), Optional.empty(), Optional.of(share.accounts()));
      if (dryRun.preview(client, commandOutput, VersionApi.CHANGE_SHARES, change)) {
        return;
      }
      SharesChanged response = client.call(VersionApi.CHANGE_SHARES, change);
      commandOutput.result(response, warnOfLaggingSites());
      commandOutput.line(
          "%s is not shared with %s"
              .formatted(response.image(), String.join(", ", share.accounts())));
    }
  }

  private Map<String, Object> warnOfLaggingSites() throws InterruptedException {
    return siteSync()
        .warnOfLaggingSites(region -> true, "still honours the share if it has the image");
  }
}
