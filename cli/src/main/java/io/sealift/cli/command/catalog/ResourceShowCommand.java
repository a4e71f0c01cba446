package io.sealift.cli.command.catalog;

import io.sealift.cli.argument.ResourceArgument;
import io.sealift.cli.argument.ResourceResolver;
import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.terminal.ResourceDetailFormatter;
import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.client.site.SiteRequestRouter;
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

  @Mixin private ResourceArgument object = new ResourceArgument();

  public ResourceShowCommand(ResourceResolver.Kind kind) {
    this.kind = kind;
  }

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    SiteRequestRouter.HeadOfficeCall<Record, CommandFailure> atOffice = () -> find(client);
    Record found =
        kind == ResourceResolver.Kind.IMAGE && program().account().isEmpty()
            ? hostSites(client)
                .askOfficeFirst(object.region(), site -> site.show(object.name()), atOffice)
            : atOffice.ask();
    ResourceDetailFormatter details;
    if (found instanceof ImageFound image) {
      printout.result(image.image(), Map.of("notice", image.notice()));
      details = ResourceDetailFormatter.of(image);
    } else {
      printout.result(found);
      details =
          found instanceof KeyJson key
              ? ResourceDetailFormatter.of(key)
              : ResourceDetailFormatter.of((SnapshotJson) found);
    }
    details.lines(Instant.now()).forEach(printout::line);
  }

  /**
   * Looks up the object in the caller's account. If that fails and an administrator has asked for
   * {@code OWNER/NAME}, retries as the account OWNER. With this order, a shared image looks the
   * same to administrators as to other users.
   */
  private Record find(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    try {
      return object.find(client, kind).answer();
    } catch (CommandFailure e) {
      if (kind != ResourceResolver.Kind.IMAGE || e.exitCode() != ExitCode.NOT_FOUND) {
        throw e;
      }
      return object.find(forNamedOwner(client).orElseThrow(() -> e), kind).answer();
    }
  }
}
