package io.sealift.cli.command.account;

import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.terminal.DisplayText;
import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.QuantityFormat;
import io.sealift.protocol.api.AccessScopeJson;
import io.sealift.protocol.api.AccountApi;
import io.sealift.protocol.api.AccountApi.AccessKeyJson;
import io.sealift.protocol.api.AccountApi.AccountJson;
import io.sealift.protocol.api.Remedy;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code account list}: accounts, and their access keys with scope, expiry and last use. */
@Command(
    name = "list",
    aliases = "ls",
    description =
        "List accounts, and their access keys with scope, expiry and last use. Administrators"
            + " only.")
public final class AccountListCommand extends ClientCommand {
  @Parameters(paramLabel = "ACCOUNT", arity = "0..1", description = "Only this account.")
  private @Nullable String accountId;

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    List<AccountJson> accounts = accounts(client, Optional.ofNullable(accountId));
    Instant now = Instant.now();
    List<List<String>> accountRows = new ArrayList<>();
    List<List<String>> keyRows = new ArrayList<>();
    for (AccountJson account : accounts) {
      String id = account.accountId().value();
      accountRows.add(
          List.of(
              id,
              DisplayText.constant(account.role()),
              QuantityFormat.age(account.createdAt(), now)));
      account.accessKeys().forEach(key -> keyRows.add(row(id, key, now)));
    }
    commandOutput.result(Map.of("accounts", accounts));
    commandOutput.table(List.of("ACCOUNT", "ROLE", "CREATED"), accountRows);
    commandOutput.line("");
    commandOutput.table(
        List.of("ACCOUNT", "ACCESS KEY", "SCOPE", "EXPIRES", "LAST USE", "DESCRIPTION"), keyRows);
  }

  private static List<String> row(String account, AccessKeyJson key, Instant now) {
    return List.of(
        account,
        key.accessKeyId(),
        key.scope().map(AccessScopeJson::describe).orElse("all rights")
            + (key.kafka() ? ", with Kafka" : "")
            + (key.enabled() ? "" : " (disabled)"),
        key.expiresAt().map(at -> DisplayText.expiry(at, now)).orElse("never"),
        key.lastUsedAt().map(at -> lastUse(at, now)).orElse("never"),
        key.description().orElse("-"));
  }

  /** Formats an access key's last use, which the cluster records at most once an hour. */
  private static String lastUse(Instant at, Instant now) {
    return Duration.between(at, now).toHours() < 1 ? "last hour" : QuantityFormat.age(at, now);
  }

  /**
   * Lists all accounts, or only the given one.
   *
   * @throws CommandFailure with {@code NOT_FOUND} if the given account does not exist
   */
  public static List<AccountJson> accounts(ApiClient client, Optional<String> accountId)
      throws IOException, InterruptedException, CommandFailure {
    List<AccountJson> accounts =
        client.call(AccountApi.LIST_ACCOUNTS).accounts().stream()
            .filter(account -> accountId.map(account.accountId().value()::equals).orElse(true))
            .toList();
    if (accounts.isEmpty() && accountId.isPresent()) {
      throw CommandFailure.notFound("no account \"%s\"".formatted(accountId.get()))
          .with(Remedy.of("to see all", "account list"));
    }
    return accounts;
  }
}
