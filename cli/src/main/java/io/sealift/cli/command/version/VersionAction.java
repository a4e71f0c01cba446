package io.sealift.cli.command.version;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.cli.argument.ObjectFinder;
import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.terminal.Printout;
import io.sealift.client.ApiClient;
import io.sealift.client.ImageNames;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.protocol.StrictJson;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * {@code rollback}, {@code withdraw}, {@code release}, {@code pin} or {@code unpin} of a version.
 * No byte moves.
 */
@Command
public final class VersionAction extends ClientCommand {

  private final String action;
  private final String outcome;

  @Parameters(
      paramLabel = "VERSION",
      description = "The version, as web:7, or the id of one of its images.")
  private String version = "";

  /**
   * Creates a command for an action, as the API names it.
   *
   * @param outcome the state of the version afterwards, for people
   */
  public VersionAction(Map<String, String> environment, String action, String outcome) {
    super(environment);
    this.action = action;
    this.outcome = outcome;
  }

  @Override
  protected ExitCode run(ApiClient client, Printout printout)
      throws IOException, InterruptedException, CommandFailure {
    JsonNode image =
        new ObjectFinder(client).find(ObjectFinder.Kind.IMAGE, version, Optional.empty());
    // The request names a fixed version, so that a repeated one cannot roll back twice.
    String reference =
        action.equals("rollback")
            ? image.path("imageId").asText()
            : Families.reference(client, version);
    boolean force = spec().commandLine().getParseResult().hasMatchedOption("--force");
    JsonNode family =
        client.postRepeatable(
            "/v1/versions/" + action,
            StrictJson.mapper().createObjectNode().put("image", reference).put("force", force));
    printout.result(((ObjectNode) family).set("version", image.path("version")));
    printout.line(
        "%s is %s; %s".formatted(ImageNames.version(image), outcome, FamilyTable.latest(family)));
    for (JsonNode passed : family.path("versions")) {
      int number = passed.path("version").asInt();
      if (outcome.equals("withdrawn")
          && passed.path("state").asText().equals("SKIPPED")
          && number > family.path("latest").asInt()
          && number < image.path("version").asInt()) {
        note(
            "%1$s:%2$d is skipped, because it was not complete; to use it later: sealift image release %1$s:%2$d"
                .formatted(family.path("name").asText(), number));
      }
    }
    if (outcome.equals("withdrawn") && !family.has("rule") && family.has("latest")) {
      List<String> lacking = new ArrayList<>(regions(family, image.path("version")));
      lacking.removeAll(regions(family, family.path("latest")));
      if (!lacking.isEmpty()) {
        note(
            "the latest is not in %1$s; to copy it: sealift image copy %2$s --to %1$s"
                .formatted(String.join(",", lacking), family.path("name").asText()));
      }
    }
    return ExitCode.DONE;
  }

  private static List<String> regions(JsonNode family, JsonNode number) {
    return family
        .path("versions")
        .valueStream()
        .filter(version -> version.path("version").equals(number))
        .flatMap(version -> version.findValuesAsText("region").stream())
        .toList();
  }
}
