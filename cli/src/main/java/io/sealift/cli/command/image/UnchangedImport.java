package io.sealift.cli.command.image;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.cli.command.JobWatcher;
import io.sealift.cli.command.StartedCopy;
import io.sealift.client.ApiClient;
import io.sealift.client.ApiJson;
import io.sealift.client.ImageNames;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.protocol.CopyRequest;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Ends an import that equals the newest version.
 *
 * @param printId takes the result, and prints the id of its image
 * @param notes takes lines for people
 */
record UnchangedImport(
    ApiClient client, Consumer<JsonNode> printId, Follower follower, Consumer<String> notes) {
  /** Shows a copy to the user, and returns its ended job. */
  @FunctionalInterface
  interface Follower {
    JsonNode follow(StartedCopy copy) throws IOException, InterruptedException, CommandFailure;
  }

  /** If the region lacks the version, it gets a copy. That also refuses another key. */
  ObjectNode finish(ObjectNode request, NewestVersion.IsSame same)
      throws IOException, InterruptedException, CommandFailure {
    JsonNode image = same.image();
    ObjectNode result =
        image.<ObjectNode>deepCopy().retain("imageId", "jobId", "family", "version", "label");
    if (!image.path("region").equals(request.path("region"))
        || (request.has("encrypt") && !NewestVersion.hasKey(image, request))) {
      ObjectNode copy =
          image
              .<ObjectNode>deepCopy()
              .retain("region", "imageId")
              .put("requestToken", "cli-" + UUID.randomUUID());
      copy.putArray("targets").add(request.deepCopy().retain("region", "encrypt", "keyId"));
      StartedCopy started =
          StartedCopy.joining(
              client, ApiJson.decode(copy, CopyRequest.class), image.path("family").asText());
      ExitCode end = JobWatcher.exitCode(follower.follow(started));
      if (end != ExitCode.DONE) {
        throw new CommandFailure(
            end,
            "%s has this content, but could not be copied from region %s"
                .formatted(ImageNames.version(image), image.path("region").asText()));
      }
      result.put("imageId", started.targets().get(0).imageId().orElseThrow().value());
      if (!started.changesNothing()) {
        notes.accept(
            "copied %s from region %s"
                .formatted(ImageNames.version(image), image.path("region").asText()));
      }
    }
    List<String> ignored =
        Stream.of("label", "description", "tags")
            .filter(field -> request.has(field) && !request.path(field).equals(image.path(field)))
            .filter(field -> !request.path(field).isObject() || !request.path(field).isEmpty())
            .toList();
    boolean isWithdrawn = same.version().path("state").asText().equals("WITHDRAWN");
    printId.accept(result);
    notes.accept(
        "%s is up to date%s%s"
            .formatted(
                ImageNames.version(image),
                ignored.isEmpty()
                    ? ""
                    : ", and does not get the new " + String.join(" and ", ignored),
                isWithdrawn
                    ? ", but it is withdrawn; to use it again: sealift image release "
                        + ImageNames.version(image)
                    : ""));
    return result
        .put("region", request.path("region").asText())
        .put("sentBytes", 0)
        .put("upToDate", true)
        .put("withdrawn", isWithdrawn);
  }
}
