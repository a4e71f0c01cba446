package io.sealift.cli.command.key;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.cli.argument.ObjectArgument;
import io.sealift.cli.argument.ObjectFinder;
import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.command.Operations;
import io.sealift.cli.terminal.Printout;
import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.protocol.StrictJson;
import java.io.IOException;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** A change of a customer key's state. */
@Command
public final class KeyAction extends ClientCommand {
  private static final String DAYS = "--days";

  private final String action;

  @Mixin private ObjectArgument key = new ObjectArgument();

  /** Creates a command for an action, as the API names it. */
  public KeyAction(Map<String, String> environment, String action) {
    super(environment);
    this.action = action;
  }

  @Override
  protected ExitCode run(ApiClient client, Printout printout)
      throws IOException, InterruptedException, CommandFailure {
    ObjectNode body = StrictJson.mapper().createObjectNode();
    boolean deletes = spec().optionsMap().containsKey(DAYS);
    if (deletes) {
      body.put("days", spec().findOption(DAYS).<Integer>getValue());
    }
    String keyId = key.id(client, ObjectFinder.Kind.KEY);
    String path = "/v1/keys/%s/%s".formatted(keyId, action);
    String result =
        Operations.await(this, client, client.postRepeatable(path, body), printout)
            .path("result")
            .asText();
    printout.result(
        StrictJson.mapper()
            .createObjectNode()
            .put("keyId", keyId)
            .put("action", action)
            .put("result", result));
    printout.line(result);
    if (deletes) {
      note(
          "warning: after the deletion, no disk that 'disk create' made under this key opens"
              + " again");
    }
    return ExitCode.DONE;
  }
}
