package io.sealift.cli.command.account;

import io.sealift.cli.command.ClientCommand;
import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.protocol.api.AccountApi;
import io.sealift.protocol.api.AccountApi.NewAccessKey;
import io.sealift.protocol.api.AccountApi.NewAccount;
import io.sealift.protocol.api.AccountRole;
import java.io.IOException;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code account create}: creates an account and its first access key. */
@Command(
    name = "create",
    description =
        "Create an account. The login with its access key is shown only once. Administrators only.")
public final class AccountCreateCommand extends ClientCommand {
  @Parameters(paramLabel = "ACCOUNT", description = "The account's id.")
  private String accountId = "";

  @Option(
      names = "--role",
      defaultValue = "OPERATOR",
      paramLabel = "ROLE",
      description =
          "administrator, operator or viewer (may not change anything); operator by default.")
  private AccountRole role = AccountRole.OPERATOR;

  @Mixin private LoginPrinter loginPrinter = new LoginPrinter();

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    loginPrinter.requireWritable();
    NewAccessKey newKey =
        client.call(AccountApi.CREATE_ACCOUNT, new NewAccount(accountId, Optional.of(role)));
    commandOutput.result(
        newKey,
        loginPrinter.print(
            newKey, /* hasScope= */ false, client.settings(), commandOutput, messages()));
    siteSync().await();
  }
}
