package io.sealift.cli.command.image;

import io.sealift.cli.argument.ResourceArgument;
import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.command.OperationWaiter;
import io.sealift.client.ApiClient;
import io.sealift.client.ImageNames;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.site.LocalRegionFinder;
import io.sealift.model.ImageId;
import io.sealift.protocol.api.ImageApi;
import io.sealift.protocol.api.ImageJson;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.OperationJson;
import io.sealift.protocol.api.VersionApi.ImageFound;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code image verify}: an agent decrypts every block of an image. */
@Command(
    name = "verify",
    description = "Decrypt and check every block of an image. An agent of its region does it.")
public final class ImageVerifyCommand extends ClientCommand {
  @Mixin private ResourceArgument image = new ResourceArgument();

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    ImageFound named = image.image(client);
    noteVersion(named);
    // Without --region, prefer the copy in this machine's region. Falling back to another region's
    // copy is harmless, because verification transfers no blocks.
    List<ImageJson> copies = image.region().isPresent() ? List.of() : named.copies();
    Optional<String> own =
        LocalRegionFinder.among(
            copies.stream().map(copy -> copy.region().value()).toList(), client);
    ImageJson found =
        copies.stream()
            .filter(copy -> own.equals(Optional.of(copy.region().value())))
            .findFirst()
            .orElse(named.image());
    if (found.status().is(ImageStatus.UNREACHABLE)) {
      found.statusReason().ifPresent(this::note);
    }
    OperationJson operation =
        new OperationWaiter(this, client)
            .awaitEnd(client.call(ImageApi.VERIFY_IMAGE.of(found.imageId())));
    boolean verified = OperationWaiter.succeeded(operation);
    printout.result(new Result(found.imageId(), verified, operation.result(), operation.failure()));
    String name = ImageNames.version(found) + " in " + found.region();
    if (!verified) {
      throw operation
          .failure()
          .map(reason -> CommandFailure.failed(name + ": " + reason))
          .orElse(OperationWaiter.failure(operation));
    }
    printout.line("OK: all blocks of %s verified (%s)".formatted(found.imageId(), name));
  }

  private record Result(
      ImageId imageId, boolean verified, Optional<String> result, Optional<String> failure) {}
}
