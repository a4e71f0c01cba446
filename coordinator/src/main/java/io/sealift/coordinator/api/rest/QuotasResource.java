package io.sealift.coordinator.api.rest;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.http.Response;
import io.sealift.coordinator.http.RestCall;
import io.sealift.coordinator.http.Routes;
import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.AccountApi;
import io.sealift.protocol.api.AccountApi.QuotaRequest;
import io.sealift.protocol.api.AccountApi.StorageUsage;
import io.sealift.protocol.api.AccountApi.UsageListJson;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The REST endpoints for storage usage ({@code /v1/usage}) and account quotas. */
public final class QuotasResource {

  /**
   * The query parameters of a request for usage.
   *
   * @param account the account to show. By default, administrators see all accounts, and other
   *     callers see their own
   */
  private record UsageQuery(Optional<AccountId> account, Optional<RegionId> region) {}

  public void addTo(Routes routes) {
    routes
        .get(AccountApi.LIST_USAGE, this::listUsage, UsageQuery.class)
        .change(AccountApi.SET_QUOTA, this::setQuota)
        .change(AccountApi.REMOVE_QUOTA, this::removeQuota);
  }

  /** Returns stored bytes and quotas, for each account and region with data or a quota. */
  private Response listUsage(RestCall call) {
    UsageQuery query = call.query(UsageQuery.class);
    Optional<AccountId> account =
        query
            .account()
            .or(() -> call.isAdministrator() ? Optional.empty() : Optional.of(call.account()));
    call.requireAccessTo(account);
    return Response.ok(
        new UsageListJson(
            call.read(state -> state.usage().all()).stream()
                .filter(row -> account.map(row.accountId()::equals).orElse(true))
                .filter(row -> query.region().map(row.region()::equals).orElse(true))
                .toList()));
  }

  /**
   * Limits the bytes that an account stores in a region. A quota below the usage deletes no image.
   */
  private CompletionStage<Response> setQuota(RestCall call) {
    call.requireAdministrator();
    long bytes = call.body(QuotaRequest.class).quotaBytes();
    call.audit().addValue("quota", bytes);
    AccountId account = call.id("accountId", AccountId::new);
    RegionId region = call.id("region", RegionId::new);
    return call.send(
        new Command.SetQuota(account, region, Optional.of(bytes)),
        subject -> Response.ok(usage(call, account, region)));
  }

  private StorageUsage usage(RestCall call, AccountId account, RegionId region) {
    return call.read(state -> state.usage().of(account, region));
  }

  /** Removes a quota, if there is one. */
  private CompletionStage<Response> removeQuota(RestCall call) {
    call.requireAdministrator();
    return call.send(
        new Command.SetQuota(
            call.id("accountId", AccountId::new),
            call.id("region", RegionId::new),
            Optional.empty()),
        subject -> Response.empty());
  }
}
