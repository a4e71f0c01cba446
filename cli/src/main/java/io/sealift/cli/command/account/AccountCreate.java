package io.sealift.cli.command.account;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.terminal.Printout;
import io.sealift.client.ApiClient;
import io.sealift.client.ClientSettings;
import io.sealift.client.report.ExitCode;
import io.sealift.protocol.StrictJson;
import java.io.IOException;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code account create}: creates an account and its first access key. */
@Command(
    name = "create",
    description =
        "Create an account. The secret of its access key is shown only once. Administrators only.")
public final class AccountCreate extends ClientCommand {
  /** The rights of an account. */
  enum Role {
    ADMINISTRATOR,
    OPERATOR,
    VIEWER
  }

  @Parameters(paramLabel = "ACCOUNT", description = "The account's id.")
  private String accountId = "";

  @Option(
      names = "--role",
      defaultValue = "OPERATOR",
      paramLabel = "ROLE",
      description =
          "administrator, operator or viewer (may not change anything); operator by default.")
  private Role role = Role.OPERATOR;

  /** Creates a command that finds its cluster in this environment. */
  public AccountCreate(Map<String, String> environment) {
    super(environment);
  }

  @Override
  protected ExitCode run(ApiClient client, Printout printout)
      throws IOException, InterruptedException {
    ObjectNode body =
        StrictJson.mapper().createObjectNode().put("accountId", accountId).put("role", role.name());
    show(client.post("/v1/accounts", body), printout);
    return ExitCode.DONE;
  }

  /** Prints a new access key as environment variables. */
  static void show(JsonNode made, Printout printout) {
    printout.result(made);
    printout.line(ClientSettings.ACCESS_KEY_ID + "=" + made.path("accessKeyId").asText());
    printout.line(ClientSettings.ACCESS_KEY_SECRET + "=" + made.path("accessKeySecret").asText());
  }
}
