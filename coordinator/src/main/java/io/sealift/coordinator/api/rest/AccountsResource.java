package io.sealift.coordinator.api.rest;

import io.sealift.coordinator.account.AccessKeyMint;
import io.sealift.coordinator.api.http.Call;
import io.sealift.coordinator.api.http.Commands;
import io.sealift.coordinator.api.http.Response;
import io.sealift.coordinator.api.http.RouteHandler;
import io.sealift.coordinator.api.http.Routes;
import io.sealift.coordinator.command.AccountCommand.AddAccessKey;
import io.sealift.coordinator.command.AccountCommand.ChangeAccessKey;
import io.sealift.coordinator.command.AccountCommand.CreateAccount;
import io.sealift.coordinator.command.AccountCommand.KeyChange;
import io.sealift.coordinator.command.AccountCommand.NewKey;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Account.Role;
import io.sealift.coordinator.view.ClusterView;
import io.sealift.copy.AccountId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** {@code /v1/accounts}, for administrators. A secret is returned only when it is created. */
public record AccountsResource(ClusterView view, Commands commands, AccessKeyMint mint) {
  private static final String ACCOUNT = "accountId";
  private static final String KEY = "accessKeyId";

  private record AccountsJson(List<AccountJson> accounts) {}

  private record AccountJson(
      AccountId accountId, Role role, Instant createdAt, List<AccessKeyJson> accessKeys) {}

  private record AccessKeyJson(String accessKeyId, boolean enabled) {}

  /**
   * @param accountId 1 to 40 lower-case letters, digits or inner hyphens
   * @param role by default, OPERATOR
   */
  private record NewAccount(String accountId, Optional<Role> role) {}

  /**
   * @param accessKeySecret returned only in this response
   */
  private record NewAccessKey(String accountId, String accessKeyId, String accessKeySecret) {
    @Override
    public String toString() {
      return "NewAccessKey[" + accessKeyId + "]";
    }
  }

  public void addTo(Routes routes) {
    routes
        .get("/v1/accounts", this::listAccounts)
        .post("/v1/accounts", this::createAccount)
        .post("/v1/accounts/:accountId/keys", this::createAccessKey)
        .post("/v1/accounts/:accountId/keys/:accessKeyId/enable", changeAccessKey(KeyChange.ENABLE))
        .post(
            "/v1/accounts/:accountId/keys/:accessKeyId/disable", changeAccessKey(KeyChange.DISABLE))
        .delete("/v1/accounts/:accountId/keys/:accessKeyId", changeAccessKey(KeyChange.DELETE));
  }

  private Response listAccounts(Call call) {
    call.requireAdministrator();
    return Response.ok(
        new AccountsJson(
            view.read(
                state ->
                    state.all(Account.class, Account.KIND).stream()
                        .map(AccountsResource::json)
                        .toList())));
  }

  private static AccountJson json(Account account) {
    return new AccountJson(
        account.accountId(),
        account.role(),
        account.createdAt(),
        account.accessKeys().stream()
            .map(key -> new AccessKeyJson(key.id(), key.enabled()))
            .toList());
  }

  /** Creates an account with its first access key. */
  private CompletionStage<Response> createAccount(Call call) {
    call.requireAdministrator();
    NewAccount body = call.body(NewAccount.class);
    AccessKeyMint.Minted minted = mint.mint();
    return commands.send(
        call,
        new CreateAccount(
            body.accountId(),
            body.role().orElse(Role.OPERATOR),
            new NewKey(minted.key().id(), minted.sealedSecret())),
        account -> Response.ok(shown(account, minted)));
  }

  private static NewAccessKey shown(String account, AccessKeyMint.Minted minted) {
    return new NewAccessKey(account, minted.key().id(), minted.key().secret());
  }

  private CompletionStage<Response> createAccessKey(Call call) {
    call.requireAdministrator();
    call.requireNoBody();
    String account = call.id(ACCOUNT, text -> text);
    AccessKeyMint.Minted minted = mint.mint();
    return commands.send(
        call,
        new AddAccessKey(account, new NewKey(minted.key().id(), minted.sealedSecret())),
        key -> Response.ok(shown(account, minted)));
  }

  private RouteHandler changeAccessKey(KeyChange change) {
    return call -> {
      call.requireAdministrator();
      call.requireNoBody();
      return commands.send(
          call,
          new ChangeAccessKey(call.id(ACCOUNT, text -> text), call.id(KEY, text -> text), change),
          key -> Response.empty());
    };
  }
}
