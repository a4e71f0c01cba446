package io.sealift.cli.command.version;

import io.sealift.cli.argument.ResourceResolver;
import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.command.DryRunOption;
import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.protocol.api.ImageName;
import io.sealift.protocol.api.VersionApi;
import io.sealift.protocol.api.VersionApi.ShareChange;
import io.sealift.protocol.api.VersionApi.SharesChanged;
import java.io.IOException;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code image share}: lets other accounts read a name, a version or an image. */
@Command(
    name = "share",
    description = {
      "Let other accounts list, export and copy an image.",
      "A share also covers later copies, and without a number later versions.",
      "'image list' shows your shares."
    })
public final class ImageShareCommand extends ClientCommand {
  @Mixin private ShareArguments share = new ShareArguments();

  @Mixin private DryRunOption dryRun = new DryRunOption();

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    if (share.accounts().isEmpty()) {
      throw CommandFailure.usage(
          "name an account, as in: image share web partner; 'image list' shows your shares");
    }
    ShareChange change =
        new ShareChange(share.reference(client), Optional.of(share.accounts()), Optional.empty());
    if (dryRun.preview(client, commandOutput, VersionApi.CHANGE_SHARES, change)) {
      return;
    }
    SharesChanged response = client.call(VersionApi.CHANGE_SHARES, change);
    String image = response.image();
    String extent =
        ImageName.hasVersion(image) ? "in all regions" : "all versions, also future ones";
    boolean isSingle = ResourceResolver.Kind.IMAGE.isFullId(image);
    siteSync().await();
    commandOutput.result(response);
    commandOutput.line(
        "%s is shared with %s (%s)"
            .formatted(
                image, String.join(", ", share.accounts()), isSingle ? "only this image" : extent));
  }
}
