package io.sealift.cli.command.image;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.cli.argument.ObjectArgument;
import io.sealift.cli.argument.ObjectFinder;
import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.command.Operations;
import io.sealift.cli.terminal.Printout;
import io.sealift.client.ApiClient;
import io.sealift.client.ImageNames;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.protocol.StrictJson;
import java.io.IOException;
import java.util.List;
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
    JsonNode found = image.find(client, ObjectFinder.Kind.IMAGE);
    String imageId = found.path("imageId").asText();
    noteVersion(found);
    if (found.path("status").asText().equals("UNREACHABLE")) {
      note(found.path("statusReason").asText());
    }
    JsonNode operation =
        Operations.ended(
            this,
            client,
            client.post(
                "/v1/images/%s/verify".formatted(imageId), StrictJson.mapper().createObjectNode()),
            printout);
    boolean verified = Operations.succeeded(operation);
    ObjectNode result =
        StrictJson.mapper().createObjectNode().put("imageId", imageId).put("verified", verified);
    for (String field : List.of("result", "failure")) {
      if (operation.hasNonNull(field)) {
        result.set(field, operation.get(field));
      }
    }
    printout.result(result);
    if (!verified) {
      throw Operations.failure(operation);
    }
    printout.line(
        "OK: all blocks of %s verified (%s in %s)"
            .formatted(imageId, ImageNames.version(found), found.path("region").asText()));
    return ExitCode.DONE;
  }
}
