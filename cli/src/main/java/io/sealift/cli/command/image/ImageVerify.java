package io.sealift.cli.command.image;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.api.ImageApi;
import io.sealift.api.OperationJson;
import io.sealift.cli.argument.ObjectArgument;
import io.sealift.cli.argument.ReadableImage;
import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.command.Operations;
import io.sealift.cli.terminal.Printout;
import io.sealift.client.ApiClient;
import io.sealift.client.ImageNames;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import java.io.IOException;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code image verify}: an agent decrypts every block of an image. */
@Command(
    name = "verify",
    description = "Decrypt and check every block of an image. An agent of its region does it.")
public final class ImageVerify extends ClientCommand {
  @Mixin private ObjectArgument image = new ObjectArgument();

  /** Creates a command that finds its cluster in this environment. */
  public ImageVerify(Map<String, String> environment) {
    super(environment);
  }

  @Override
  protected ExitCode run(ApiClient client, Printout printout)
      throws IOException, InterruptedException, CommandFailure {
    JsonNode found = ReadableImage.json(image.image(client));
    String imageId = found.path("imageId").asText();
    noteVersion(found);
    if (found.path("status").asText().equals("UNREACHABLE")) {
      note(found.path("statusReason").asText());
    }
    OperationJson operation =
        Operations.ended(this, client, client.call(ImageApi.VERIFY_IMAGE.of(imageId)), printout);
    boolean verified = Operations.succeeded(operation);
    printout.result(
        Map.of("imageId", imageId),
        Map.of("verified", verified),
        Map.of("result", operation.result()),
        Map.of("failure", operation.failure()));
    if (!verified) {
      throw Operations.failure(operation);
    }
    printout.line(
        "OK: all blocks of %s verified (%s in %s)"
            .formatted(imageId, ImageNames.version(found), found.path("region").asText()));
    return ExitCode.DONE;
  }
}
