package io.sealift.cli.command.account;

import io.sealift.api.AccountApi;
import io.sealift.api.AccountApi.NewAccessKey;
import io.sealift.api.AccountApi.NewAccount;
import io.sealift.api.AccountRole;
import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.terminal.Printout;
import io.sealift.client.ApiClient;
import io.sealift.client.ClientSettings;
import java.io.IOException;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code account create}: creates an account and its first access key. */
@Command(
    name = "create",
    description =
        "Create an account. The secret of its access key is shown only once. Administrators only.")
public final class AccountCreate extends ClientCommand {
  @Parameters(paramLabel = "ACCOUNT", description = "The account's id.")
  private String accountId = "";

  @Option(
      names = "--role",
      defaultValue = "OPERATOR",
      paramLabel = "ROLE",
      description =
          "administrator, operator or viewer (may not change anything); operator by default.")
  private AccountRole role = AccountRole.OPERATOR;

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException {
    show(
        client.call(AccountApi.CREATE_ACCOUNT, new NewAccount(accountId, Optional.of(role))),
        printout);
    sites().await();
  }

  /** Prints a new access key as environment variables. */
  static void show(NewAccessKey made, Printout printout) {
    printout.result(made);
    printVariables(made, printout);
  }

  static void printVariables(NewAccessKey made, Printout printout) {

    printout.line(ClientSettings.ACCESS_KEY_ID + "=" + made.accessKeyId());
    printout.line(ClientSettings.ACCESS_KEY_SECRET + "=" + made.accessKeySecret());
  }
}
