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
    ImageFound lookup = image.image(client);
    printVersionNotice(lookup);
    // Without --region, prefer the copy in this machine's region. Falling back to another region's
    // copy is harmless, because verification transfers no blocks.
    List<ImageJson> copies = image.region().isPresent() ? List.of() : lookup.copies();
    Optional<String> localRegion =
        LocalRegionFinder.among(
            copies.stream().map(copy -> copy.region().value()).toList(), client);
    ImageJson target =
        copies.stream()
            .filter(copy -> localRegion.equals(Optional.of(copy.region().value())))
            .findFirst()
            .orElse(lookup.image());
    if (target.status() == ImageStatus.UNREACHABLE) {
      target.statusReason().ifPresent(this::printNote);
    }
    OperationJson operation =
        new OperationWaiter(this, client)
            .awaitEnd(client.call(ImageApi.VERIFY_IMAGE.of(target.imageId())));
    boolean verified = OperationWaiter.succeeded(operation);
    commandOutput.result(
        new Result(target.imageId(), verified, operation.result(), operation.failure()));
    String name = ImageNames.version(target) + " in " + target.region();
    if (!verified) {
      throw operation
          .failure()
          .map(reason -> CommandFailure.failed(name + ": " + reason))
          .orElse(OperationWaiter.failure(operation));
    }
    commandOutput.line("OK: all blocks of %s verified (%s)".formatted(target.imageId(), name));
  }

  private record Result(
      ImageId imageId, boolean verified, Optional<String> result, Optional<String> failure) {}
}
