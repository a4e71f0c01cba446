package io.sealift.cli.command.account;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.cli.argument.PathSteps;
import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.terminal.Printout;
import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.protocol.StrictJson;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/**
 * {@code account key-rotate}: creates an access key, shows it, and disables the old one. The old
 * one is not deleted, so that it can be enabled again for a forgotten client.
 */
@Command(
    name = "key-rotate",
    description =
        "Replace an access key: create a new one with the same scope, and disable the old one. The"
            + " new secret is shown only once. Administrators only.")
public final class AccessKeyRotate extends ClientCommand {
  @Parameters(index = "0", paramLabel = "ACCOUNT", description = "The account's id.")
  private String accountId = "";

  @Parameters(index = "1", paramLabel = "KEY", description = "The old access key's id.")
  private String accessKeyId = "";

  @Mixin private ExpiryOption expiry = new ExpiryOption();

  /** Creates a command that finds its cluster in this environment. */
  public AccessKeyRotate(Map<String, String> environment) {
    super(environment);
  }

  @Override
  protected ExitCode run(ApiClient client, Printout printout)
      throws IOException, InterruptedException, CommandFailure {
    String keys = "/v1/accounts/%s/keys".formatted(PathSteps.require("ACCOUNT", accountId));
    String old = keys + "/" + PathSteps.require("KEY", accessKeyId);
    AccountCreate.show(client.post(keys, successor(client)), printout);
    client.postRepeatable(old + "/disable", StrictJson.mapper().createObjectNode());
    return ExitCode.DONE;
  }

  /** The request for a key with the same scope and description. */
  private ObjectNode successor(ApiClient client)
      throws IOException, InterruptedException, CommandFailure {
    ObjectNode old =
        AccountList.keys(AccountList.accounts(client, Optional.of(accountId))).stream()
            .filter(key -> key.path("accessKeyId").asText().equals(accessKeyId))
            .findFirst()
            .orElseThrow(
                () ->
                    new CommandFailure(
                        ExitCode.NOT_FOUND,
                        "the account %s has no access key %s".formatted(accountId, accessKeyId)));
    if (!old.path("enabled").asBoolean()) {
      note(
          "warning: %s was already disabled; if you replaced it before, delete that key"
              .formatted(accessKeyId));
    }
    ObjectNode request = old.deepCopy().retain("description");
    old.path("scope").forEachEntry(request::set);
    request.removeIf(value -> value.isArray() && value.isEmpty());
    if (!expiry.addTo(request) && old.has("expiresAt")) {
      throw new CommandFailure(
          ExitCode.USAGE, "the old key has an expiry; give one for the new key, as --expires 90d");
    }
    return request;
  }
}
