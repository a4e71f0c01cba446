package io.sealift.cli.command.key;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.cli.argument.Regions;
import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.command.Operations;
import io.sealift.cli.terminal.Printout;
import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.protocol.StrictJson;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code key create}: a customer key in a region's key service. */
@Command(name = "create", description = "Create a key of your own in a region.")
public final class KeyCreate extends ClientCommand {
  @Parameters(
      arity = "0..1",
      paramLabel = "NAME",
      description =
          "Its name in that region, as in --to south=NAME. If you have this key, nothing changes.")
  private @Nullable String name;

  @Option(
      names = {"-r", "--region"},
      paramLabel = "REGION",
      description = "Region of the key; not needed if there is only one.")
  private @Nullable String region;

  @Option(
      names = "--description",
      defaultValue = "",
      paramLabel = "TEXT",
      description = "Description.")
  private String description = "";

  /** Creates a command that finds its cluster in this environment. */
  public KeyCreate(Map<String, String> environment) {
    super(environment);
  }

  @Override
  protected ExitCode run(ApiClient client, Printout printout)
      throws IOException, InterruptedException, CommandFailure {
    String chosen = Regions.choose(client, Optional.ofNullable(region));
    ObjectNode body = StrictJson.mapper().createObjectNode().put("region", chosen);
    if (!description.isEmpty()) {
      body.put("description", description);
    }
    Optional<String> known = known(client, chosen);
    String keyId =
        known.isPresent()
            ? known.get()
            : create(client, name == null ? body : body.put("name", name), printout);
    known.ifPresent(id -> note("region %s has your key %s already".formatted(chosen, name)));
    printout.result(
        StrictJson.mapper()
            .createObjectNode()
            .put("keyId", keyId)
            .put("name", name == null ? keyId : name)
            .put("region", chosen)
            .put("created", known.isEmpty()));
    printout.line(keyId);
    return ExitCode.DONE;
  }

  /** The user's key of this name. One that cannot be used is not what the user asks for. */
  private Optional<String> known(ApiClient client, String chosen)
      throws IOException, InterruptedException {
    return name == null
        ? Optional.empty()
        : client
            .get("/v1/keys", Map.of("region", chosen))
            .path("keys")
            .valueStream()
            .filter(
                key ->
                    key.path("state").asText().equals("ENABLED")
                        && key.path("aliases")
                            .valueStream()
                            .anyMatch(alias -> alias.asText().equals("alias/" + name)))
            .map(key -> key.path("keyId").asText())
            .findFirst();
  }

  private String create(ApiClient client, ObjectNode body, Printout printout)
      throws IOException, InterruptedException, CommandFailure {
    JsonNode accepted = client.post("/v1/keys", body);
    Operations.await(this, client, accepted, printout);
    return accepted.path("keyId").asText();
  }
}
