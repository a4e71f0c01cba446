package io.sealift.cli.command.account;

import io.sealift.api.AccountApi;
import io.sealift.api.ApiRoute;
import io.sealift.api.Empty;
import io.sealift.cli.argument.PathSteps;
import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.command.SiteBarrier;
import io.sealift.cli.terminal.Printout;
import io.sealift.client.ApiClient;
import io.sealift.client.RestFailure;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.copy.RegionId;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Enables, disables or deletes an access key. */
@Command
public final class AccessKeyAction extends ClientCommand {
  private final ApiRoute<Empty, Empty> route;

  @Parameters(index = "0", paramLabel = "ACCOUNT", description = "The account's id.")
  private String accountId = "";

  @Parameters(index = "1", paramLabel = "KEY", description = "The access key's id.")
  private String accessKeyId = "";

  public AccessKeyAction(ApiRoute<Empty, Empty> route) {
    this.route = route;
  }

  @Override
  protected ExitCode run(ApiClient client, Printout printout)
      throws IOException, InterruptedException, CommandFailure {
    ApiRoute<Empty, Empty> action =
        route.of(PathSteps.require("ACCOUNT", accountId), PathSteps.require("KEY", accessKeyId));
    Map<String, Object> behind = Map.of();
    if (route.equals(AccountApi.ENABLE_ACCESS_KEY)) {
      client.call(action);
      sites().await();
    } else {
      List<RegionId> scope = scope(client);
      client.call(action);
      behind = sitesBehind(sites(), scope, accessKeyId);
    }
    printout.result(Map.of("accessKeyId", accessKeyId), behind);
    printout.line(accessKeyId);
    return ExitCode.DONE;
  }

  /** Empty for all regions. After a deletion, it would be too late to ask. */
  private List<RegionId> scope(ApiClient client) throws IOException, InterruptedException {
    try {
      return AccountList.accounts(client, Optional.of(accountId)).get(0).accessKeys().stream()
          .filter(key -> key.accessKeyId().equals(accessKeyId))
          .flatMap(key -> key.scope().stream())
          .flatMap(scope -> scope.regions().stream())
          .toList();
    } catch (RestFailure | CommandFailure e) {
      // The action itself gets the better refusal.
      return List.of();
    }
  }

  static Map<String, Object> sitesBehind(SiteBarrier sites, List<RegionId> scope, String key)
      throws InterruptedException {
    return sites.behind(
        region -> scope.isEmpty() || scope.contains(region), "may still accept access key " + key);
  }
}
