package io.sealift.cli.command.catalog;

import io.sealift.cli.argument.ResourceArgument;
import io.sealift.cli.argument.ResourceResolver;
import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.terminal.ResourceDetailFormatter;
import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.client.site.SiteRequestRouter;
import io.sealift.protocol.api.KeyApi;
import io.sealift.protocol.api.KeyJson;
import io.sealift.protocol.api.SnapshotJson;
import io.sealift.protocol.api.VersionApi.ImageFound;
import java.io.IOException;
import java.time.Instant;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code show}: prints the details of one image, snapshot or key. */
@Command(name = "show")
public final class ResourceShowCommand extends ClientCommand {
  private final ResourceResolver.Kind kind;

  @Mixin private ResourceArgument argument = new ResourceArgument();

  public ResourceShowCommand(ResourceResolver.Kind kind) {
    this.kind = kind;
  }

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    SiteRequestRouter.HeadOfficeCall<Record, CommandFailure> headOfficeCall = () -> find(client);
    Record resource =
        kind == ResourceResolver.Kind.IMAGE && hints().account().isEmpty()
            ? siteRouter(client)
                .askHeadOfficeFirst(
                    argument.region(), site -> site.show(argument.name()), headOfficeCall)
            : headOfficeCall.ask();
    ResourceDetailFormatter details;
    if (resource instanceof ImageFound image) {
      commandOutput.result(image.image(), Map.of("notice", image.notice()));
      details = ResourceDetailFormatter.of(image);
    } else {
      commandOutput.result(resource);
      details =
          resource instanceof KeyJson key
              ? ResourceDetailFormatter.of(key)
              : ResourceDetailFormatter.of((SnapshotJson) resource);
    }
    details.lines(Instant.now()).forEach(commandOutput::line);
  }

  /**
   * Looks up the object in the caller's account. If that fails and an administrator has asked for
   * {@code OWNER/NAME}, retries as the account OWNER. With this order, a shared image looks the
   * same to administrators as to other users.
   */
  private Record find(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    try {
      Record found = argument.find(client, kind).answer();
      // A key's name is resolved through the list of keys, which has no VM disks.
      return found instanceof KeyJson key ? client.call(KeyApi.GET_KEY.of(key.keyId())) : found;
    } catch (CommandFailure e) {
      if (kind != ResourceResolver.Kind.IMAGE || e.exitCode() != ExitCode.NOT_FOUND) {
        throw e;
      }
      return argument.find(switchToOwnerAccount(client).orElseThrow(() -> e), kind).answer();
    }
  }
}
