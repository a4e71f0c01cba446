package io.sealift.cli.command.account;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.terminal.Printout;
import io.sealift.cli.terminal.Wording;
import io.sealift.client.ApiClient;
import io.sealift.client.report.Amounts;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.protocol.StrictJson;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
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
public final class AccountList extends ClientCommand {
  @Parameters(paramLabel = "ACCOUNT", arity = "0..1", description = "Only this account.")
  private @Nullable String accountId;

  /** Creates a command that finds its cluster in this environment. */
  public AccountList(Map<String, String> environment) {
    super(environment);
  }

  @Override
  protected ExitCode run(ApiClient client, Printout printout)
      throws IOException, InterruptedException, CommandFailure {
    List<JsonNode> accounts = accounts(client, Optional.ofNullable(accountId));
    ObjectNode result = StrictJson.mapper().createObjectNode();
    result.putArray("accounts").addAll(accounts);
    printout.result(result);
    Instant now = Instant.now();
    printout.table(
        List.of("ACCOUNT", "ROLE", "CREATED"),
        accounts.stream()
            .map(
                account ->
                    List.of(
                        account.path("accountId").asText(),
                        Wording.constant(account.path("role").asText()),
                        Amounts.age(Instant.parse(account.path("createdAt").asText()), now)))
            .toList());
    printout.line("");
    print(keys(accounts), now, printout);
    return ExitCode.DONE;
  }

  private static void print(List<ObjectNode> keys, Instant now, Printout printout) {
    printout.table(
        List.of("ACCOUNT", "ACCESS KEY", "SCOPE", "EXPIRES", "LAST USE", "DESCRIPTION"),
        keys.stream()
            .map(
                key ->
                    List.of(
                        key.path("accountId").asText(),
                        key.path("accessKeyId").asText(),
                        Wording.scope(key.path("scope"))
                            + (key.path("enabled").asBoolean() ? "" : " (disabled)"),
                        key.has("expiresAt") ? Wording.expiry(key.get("expiresAt"), now) : "never",
                        key.has("lastUsedAt")
                            ? lastUse(Instant.parse(key.get("lastUsedAt").asText()), now)
                            : "never",
                        key.path("description").asText("-")))
            .toList());
  }

  /** The cluster records one use in an hour. */
  private static String lastUse(Instant at, Instant now) {
    return Duration.between(at, now).toHours() < 1 ? "last hour" : Amounts.age(at, now);
  }

  static List<JsonNode> accounts(ApiClient client, Optional<String> accountId)
      throws IOException, InterruptedException, CommandFailure {
    List<JsonNode> accounts =
        client
            .get("/v1/accounts", Map.of())
            .path("accounts")
            .valueStream()
            .filter(
                account -> accountId.map(account.path("accountId").asText()::equals).orElse(true))
            .toList();
    if (accounts.isEmpty() && accountId.isPresent()) {
      throw new CommandFailure(
          ExitCode.NOT_FOUND,
          "no account \"%s\"; to see all, run sealift account list".formatted(accountId.get()));
    }
    return accounts;
  }

  /** Each key gets its account's id. */
  static List<ObjectNode> keys(List<JsonNode> accounts) {
    return accounts.stream()
        .flatMap(
            account ->
                account
                    .path("accessKeys")
                    .valueStream()
                    .map(
                        key ->
                            key.<ObjectNode>deepCopy()
                                .put("accountId", account.path("accountId").asText())))
        .toList();
  }
}
